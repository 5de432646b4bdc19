using System.Text.Json.Nodes;
using DynaCluster.Protocol;
using DynaCluster.Router.Recovery;

namespace DynaCluster.Tests.Router.Recovery;

public sealed class BackupOperationTests
{
    private const string Unavailable = "ContinuousBackupsUnavailableException";

    [Fact]
    public async Task HazardR01_CreateBackup_responds_only_after_the_time_is_fixed()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.Partitions.JobsStart = false;
        Task<DoorAnswer> call = bed.Host.CallAsync("CreateBackup", RecoveryBed.Backup);
        Job job = Assert.Single(bed.OpenJobs);
        bed.Host.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(call.IsCompleted);
        bed.Partitions.Advance(job, JobPhase.Running);
        Assert.Contains(
            """:"CREATING","BackupType":"USER","BackupCreationDateTime":1700000001.123""",
            (await bed.OutwaitAsync(call)).Text);
    }

    [Fact]
    public async Task A_backup_that_does_not_start_in_time_fails()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.Partitions.JobsStart = false;
        Task<DoorAnswer> call = bed.Host.CallAsync("CreateBackup", RecoveryBed.Backup);
        bed.Host.Time.Advance(CreateBackupOperation.BackupStartDuration);
        Assert.Equal(503, (await call).Status);
        Assert.Equal(JobPhase.Cleaning, Assert.Single(bed.OpenJobs).Phase);
    }

    [Theory]
    [InlineData(1, 200)]
    [InlineData(int.MaxValue, 500)]
    public async Task A_begin_with_an_unknown_outcome_is_repeated_with_the_same_id(int lost, int status)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.Partitions.OnJob = (request, apply) => apply(request) is { } response
            && (request.Begin is null || lost-- <= 0)
                ? response
                : new JobResponse { Error = new RequestError { Fate = RequestFate.Unknown } };
        Assert.Equal(status, (await bed.OutwaitAsync(bed.Host.CallAsync("CreateBackup", RecoveryBed.Backup))).Status);
        Assert.Single(bed.OpenJobs);
    }

    [Fact]
    public async Task A_request_waits_for_a_node_that_has_not_found_its_archive_yet()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.SetNode(archiveId: 0);
        Task<DoorAnswer> call = bed.Host.CallAsync("CreateBackup", RecoveryBed.Backup);
        bed.SetNode(archiveId: 7);
        Assert.Equal(200, (await bed.OutwaitAsync(call)).Status);
    }

    [Theory]
    [InlineData("CreateBackup", RecoveryBed.Backup)]
    [InlineData("UpdateContinuousBackups", RecoveryBed.Enable)]
    public async Task Without_an_archive_the_error_names_the_option(string operation, string json)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.SetNode(archiveId: 0);
        DoorAnswer answer = await WaitAsync(bed, operation, json);
        Assert.Equal(Unavailable, answer.Error);
        Assert.Contains("--archive", answer.Message);
    }

    [Fact]
    public async Task A_setting_without_an_archive_may_be_repeated_and_is_reported_as_disabled()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        bed.SetNode(archiveId: 0);
        bed.Partitions.Edit(
            static edit => edit.Store(new TableDefinition(edit.FindTable("tab")) { RecoveryPeriodDays = 35 }));
        Assert.Contains(
            """{"PointInTimeRecoveryStatus":"DISABLED"}""",
            (await WaitAsync(bed, "UpdateContinuousBackups", RecoveryBed.Enable)).Text);
    }

    [Theory]
    [InlineData("table/tab", "table/other")]
    [InlineData("us-east-1", "eu-west-1")]
    [InlineData(":000000000000:", ":111111111111:")]
    public async Task An_ARN_must_name_the_table_region_and_account(string right, string wrong)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        string arn = (await bed.BackUpAsync()).Replace(right, wrong, StringComparison.Ordinal);
        DoorAnswer answer = await bed.Host.CallAsync("DeleteBackup", $$"""{"BackupArn":"{{arn}}"}""");
        Assert.Equal(("BackupNotFoundException", $"Backup not found: {arn}"), (answer.Error, answer.Message));
    }

    [Fact]
    public async Task Backups_are_listed_by_page_and_by_time()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        List<string> arns = [];
        for (int i = 0; i < 5; i++)
        {
            arns.Add(await bed.BackUpAsync());
            bed.Host.Time.Advance(TimeSpan.FromSeconds(1));
        }

        JsonNode first = await bed.CallAsync("ListBackups", """{"Limit":3}""");
        JsonNode rest = await bed.CallAsync(
            "ListBackups", $$"""{"Limit":2,"ExclusiveStartBackupArn":"{{first["LastEvaluatedBackupArn"]}}"}""");
        JsonNode range = await bed.CallAsync(
            "ListBackups", """{"TimeRangeLowerBound":1700000001.123,"TimeRangeUpperBound":1700000003.123}""");
        Assert.Equal(arns, ArnsOf(first).Concat(ArnsOf(rest)));
        Assert.Null(rest["LastEvaluatedBackupArn"]);
        Assert.Equal(arns[1..3], ArnsOf(range));
    }

    private static IEnumerable<string> ArnsOf(JsonNode page)
        => page["BackupSummaries"]!.AsArray().Select(static backup => (string)backup!["BackupArn"]!);

    /// <summary>Sends a request that waits for the archive, and lets that time pass.</summary>
    private static Task<DoorAnswer> WaitAsync(RecoveryBed bed, string operation, string json)
    {
        Task<DoorAnswer> call = bed.Host.CallAsync(operation, json);
        bed.Host.Time.Advance(TimeSpan.FromSeconds(3));
        return call;
    }
}
