using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Jobs;

/// <summary>A bulk put on three nodes that have no archive: ./dev test backups.</summary>
[Trait("Suite", "backups")]
public sealed class BulkPutFaultTests
{
    private const string Table = "target";
    private const int Records = 40_000;
    private const int Existing = 300;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Every record has a condition that its own repetition would make false.</summary>
    [Fact(Explicit = true)]
    public async Task Its_counters_and_reports_are_exact_after_kill_9_a_pause_and_a_split()
    {
        using TemporaryFolder buckets = new();
        string bucket = Directory.CreateDirectory(Path.Join(buckets.Path, "bucket")).FullName;
        int[] all = [.. Enumerable.Range(0, Records)];
        await File.WriteAllLinesAsync(Path.Join(bucket, "input"), all.Select(RecordOf), Token);
        await using BackupCluster cluster = await BackupCluster.StartAsync(3, 2, "--buckets", buckets.Path);
        await cluster.Client.CreateAsync(Table, Existing, amount: 1);
        NodeSetup owner = cluster.Nodes.Places[2];
        using BackupClient starter = new(owner.Door.ToString(), owner.GrpcAddress);
        await Clients.WaitForActiveAsync(starter.Sdk, Table);
        string arn = (await starter.Sdk.StartBulkPutItemsAsync(RequestOf(), Token))
            .BulkOperationDescription.BulkOperationArn;
        BulkOperationDescription now = new() { ProcessedItemCount = 0 };
        Task UntilAsync(string expected, Func<bool> isSo) => Eventually.IsSoAsync(expected, async () =>
        {
            long? before = now.ProcessedItemCount;
            now = (await cluster.Client.Sdk.DescribeBulkOperationAsync(new() { BulkOperationArn = arn }, Token))
                .BulkOperationDescription;
            Assert.True(now.ProcessedItemCount >= before);
            return isSo();
        });

        await UntilAsync("it has a checkpoint", () => now.ProcessedItemCount > 0);
        await Eventually.IsSoAsync("it has written beyond that", async ()
            => (await cluster.Client.ReadAsync(Table)).Count > now.ProcessedItemCount);
        await cluster.Nodes.KillAsync(2);
        await UntilAsync("another node continues", () => now.ProcessedItemCount > Records / 4);
        cluster.Nodes.Start(2);
        await cluster.WaitUntilWholeAsync();
        using AdminClient admin = new(cluster.Nodes.Places[0].GrpcAddress);
        await admin.BeginTaskAsync(new() { Task = new() { Kind = ClusterTaskKind.Split, Group = 1 } }, Token);
        await Eventually.IsSoAsync("the group has split", async ()
            => (await admin.StatusAsync(Token)).Groups.Count > 3);
        long? seen = null;
        await UntilAsync("it has another checkpoint", () => now.ProcessedItemCount > (seen ??= now.ProcessedItemCount));
        Assert.Null(now.EndTime);
        cluster.Nodes.Pause(2);
        await UntilAsync("it has ended", () => now.EndTime is not null);
        cluster.Nodes.Continue(2);
        await cluster.WaitUntilWholeAsync();

        Assert.Equal(
            ("COMPLETED_WITH_ERRORS", Records, all.Count(IsInvalid)),
            (now.BulkOperationStatus.Value, now.ProcessedItemCount, now.FailedItemCount));
        Assert.Equal(all.Where(IsInvalid), BucketLines.Read(bucket, "/errors/").Indexes());
        Assert.Equal(
            all.Where(n => KeyOf(n) < Existing && !IsInvalid(n)),
            BucketLines.Read(bucket, "/condition-check-failures/").Indexes());
        Assert.Equal(
            all.Where(n => KeyOf(n) < Existing || !IsInvalid(n)).Select(n => $"{KeyOf(n)}")
                .Order(StringComparer.Ordinal),
            (await cluster.Client.ReadAsync(Table)).Keys);
    }

    [Fact(Explicit = true)]
    public async Task It_waits_while_its_node_runs_without_buckets()
    {
        using TemporaryFolder folder = new();
        string bucket = Directory.CreateDirectory(Path.Join(folder.Path, "buckets", "bucket")).FullName;
        await File.WriteAllLinesAsync(Path.Join(bucket, "input"), Enumerable.Range(0, 3000).Select(RecordOf), Token);
        string[] buckets = ["--buckets", Path.Join(folder.Path, "buckets")];
        string? arn = null;
        (string[] Options, string Expected)[] starts =
            [(buckets, "IN_PROGRESS"), ([], "has no buckets"), (buckets, "COMPLETED_WITH_ERRORS")];
        foreach ((string[] options, string expected) in starts)
        {
            await using ServerProcess server = await ServerProcess.StartAsync(
                Path.Join(folder.Path, "data"), ["--groups", "1", "--disk-reserve", "0", .. options]);
            using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
            if (arn is null)
            {
                await client.CreateAsync(Table, 1, amount: 1);
                arn = (await client.Sdk.StartBulkPutItemsAsync(RequestOf(), Token))
                    .BulkOperationDescription.BulkOperationArn;
                await Eventually.IsSoAsync(expected, async ()
                    => (await client.Sdk.DescribeBulkOperationAsync(new() { BulkOperationArn = arn }, Token))
                        .BulkOperationDescription.BulkOperationStatus == expected);
                continue; // on a busy machine, dyna takes longer to start than the job takes to end
            }

            string[] show = ["bulk-put", "show", arn, "--endpoint", server.Grpc];
            await Eventually.IsSoAsync(expected, async ()
                => (await LabCli.RunInAsync(folder.Path, show)).Output.Contains(expected, StringComparison.Ordinal));
        }
    }

    private static bool IsInvalid(int record) => record % 97 == 0;

    /// <summary>Spreads the existing items over the input. They are identical to their records.</summary>
    private static int KeyOf(int record) => record * 7919 % Records;

    private static string RecordOf(int n) => $$$"""
        {"Item":{"pk":{"{{{(IsInvalid(n) ? "N" : "S")}}}":"{{{KeyOf(n)}}}"},"amount":{"N":"1"}},
         "ConditionExpression":"attribute_not_exists(pk)"}
        """;

    /// <summary>The reports are below the prefix of the input.</summary>
    private static StartBulkPutItemsRequest RequestOf() => new()
    {
        TableName = Table,
        MaxWriteRequestUnits = 1024,
        InputS3Configuration = new() { S3Bucket = "bucket", InputFormat = "DYNAMODB_JSON" },
        OutputS3Configuration = new() { S3Bucket = "bucket", OutputType = ["ERROR", "CONDITION_CHECK_FAILURE"] },
    };
}
