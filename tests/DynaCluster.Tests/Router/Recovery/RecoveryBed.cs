using System.Text.Json.Nodes;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Router.Recovery;

/// <summary>A router with one storage node and the on-demand table "tab", which has the global index "ind".</summary>
internal sealed class RecoveryBed
{
    public const string TableArn = "arn:aws:dynamodb:us-east-1:000000000000:table/tab";
    public const string Enable =
        """{"TableName":"tab","PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true}}""";

    public const string Backup = """{"TableName":"tab","BackupName":"daily"}""";
    public const string IndexShape =
        """ "KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}""";

    private RecoveryBed(RouterHost host) => Host = host;

    public RouterHost Host { get; }

    public FakePartitions Partitions => Host.Partitions;

    public IReadOnlyList<Job> OpenJobs => Partitions.View.Current.Jobs;

    public static async Task<RecoveryBed> CreateAsync(RouterHost? host = null)
    {
        RecoveryBed bed = new(host ?? new RouterHost());
        bed.SetNode(archiveId: 7);
        await bed.CallAsync("CreateTable", $$"""
            {"TableName":"tab","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
             "AttributeDefinitions":[
               {"AttributeName":"k","AttributeType":"S"},{"AttributeName":"g","AttributeType":"S"}],
             "GlobalSecondaryIndexes":[{"IndexName":"ind",{{IndexShape}} }]}
            """);
        return bed;
    }

    public void SetNode(ulong archiveId) => Partitions.Edit(edit =>
    {
        edit.Store([new NodeDefinition { Id = 1, Storage = true, State = NodeState.Active }]);
        edit.Store(new RecoveryState
        {
            Reports = { new ArchiveReport { Node = 1, ArchiveId = archiveId, Problem = "it has none" } },
        });
    });

    /// <summary>The response of a request that must succeed.</summary>
    public async Task<JsonNode> CallAsync(string operation, string json)
    {
        DoorAnswer answer = await Host.CallAsync(operation, json);
        Assert.True(answer.Status == 200, answer.Text);
        return JsonNode.Parse(answer.Text)!;
    }

    /// <returns>The ARN of a new AVAILABLE backup.</returns>
    public async Task<string> BackUpAsync()
    {
        Task<JsonNode> created = CallAsync("CreateBackup", Backup);
        Partitions.Advance(OpenJobs[^1], JobPhase.Completed);
        return (string)(await created)["BackupDetails"]!["BackupArn"]!;
    }

    /// <summary>Advances the clock until a CreateBackup call stops waiting for its backup to complete.</summary>
    public async Task<DoorAnswer> OutwaitAsync(Task<DoorAnswer> call)
    {
        for (int round = 0; round < 1000 && !call.IsCompleted; round++)
        {
            await call.EndsWithinAsync(TimeSpan.FromMilliseconds(10), TimeProvider.System);
            Host.Time.Advance(OpenJobs is [{ Phase: JobPhase.Running }] ? TimeSpan.FromSeconds(0.25) : default);
        }

        Assert.True(call.IsCompleted, "CreateBackup did not respond.");
        return await call;
    }

    public Task<DoorAnswer> RestoreAsync(string arn, string overrides = "")
        => Host.CallAsync(
            "RestoreTableFromBackup", $$"""{"TargetTableName":"new","BackupArn":"{{arn}}"{{overrides}} }""");
}
