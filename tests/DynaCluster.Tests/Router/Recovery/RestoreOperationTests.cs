using System.Text.Json.Nodes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Imports;
using Google.Protobuf;

namespace DynaCluster.Tests.Router.Recovery;

public sealed class RestoreOperationTests
{
    private const string Units = """{"ReadCapacityUnits":3,"WriteCapacityUnits":4}""";
    private const string Provisioned =
        ""","BillingModeOverride":"PROVISIONED","ProvisionedThroughputOverride":""" + Units;
    private const string Indexes = ""","GlobalSecondaryIndexOverride":""";
    private const string Renamed = """{"IndexName":"renamed",""" + RecoveryBed.IndexShape;
    private const string NewArn = "arn:aws:dynamodb:us-east-1:000000000000:table/new";

    [Theory]
    [InlineData("", "ind 0")]
    [InlineData(Indexes + "[]", "")]
    [InlineData(Indexes + "[" + Renamed + "}]", "renamed 0")]
    [InlineData(Provisioned + Indexes + "[" + Renamed + ""","ProvisionedThroughput":""" + Units + "}]", "renamed 3")]
    public async Task Overrides_select_and_rename_indexes(string overrides, string expected)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        Assert.Equal(200, (await bed.RestoreAsync(await bed.BackUpAsync(), overrides)).Status);
        TableDefinition table = bed.Partitions.View.Current.Find("new")!.Definition;
        Assert.Equal(
            expected, string.Join(',', table.GlobalIndexes.Select(one => $"{one.Name} {one.ReadCapacityUnits}")));
    }

    [Theory]
    [InlineData(""","BillingModeOverride":"PROVISIONED" """, "Must override ProvisionedThroughput")]
    [InlineData(""","BillingModeOverride":"PAY_PER_REQUEST","ProvisionedThroughputOverride":""" + Units, "Cannot over")]
    [InlineData(Provisioned, "Must specify ProvisionedThroughput for index ind")]
    [InlineData(Indexes + "[" + Renamed + "}," + Renamed + "}]", "Index renamed does not match a secondary index")]
    [InlineData(Indexes + "[" + Renamed + ""","Projection":{"ProjectionType":"KEYS_ONLY"}}]""", "does not match")]
    [InlineData(""","LocalSecondaryIndexOverride":[""" + Renamed + "}]", "does not match")]
    [InlineData(""","SSESpecificationOverride":{"Enabled":true}""", "start every node with --master-key")]
    public async Task An_invalid_override_creates_no_table(string overrides, string message)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        Assert.Contains(message, (await bed.RestoreAsync(await bed.BackUpAsync(), overrides)).Message);
        Assert.Null(bed.Partitions.View.Current.Find("new"));
    }

    [Theory]
    [InlineData("UpdateTable", """{"TableName":"new","DeletionProtectionEnabled":true}""")]
    [InlineData("DescribeTimeToLive", """{"TableName":"new"}""")]
    [InlineData(
        "UpdateTimeToLive", """{"TableName":"new","TimeToLiveSpecification":{"Enabled":true,"AttributeName":"t"}}""")]
    [InlineData("ListTagsOfResource", $$"""{"ResourceArn":"{{NewArn}}"}""")]
    [InlineData("TagResource", $$"""{"ResourceArn":"{{NewArn}}","Tags":[{"Key":"a","Value":"b"}]}""")]
    public async Task A_table_that_is_being_restored_is_not_found(string operation, string json)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        string arn = await bed.BackUpAsync();
        await bed.RestoreAsync(arn);
        JsonNode table = (await bed.CallAsync("DescribeTable", """{"TableName":"new"}"""))["Table"]!;
        Assert.Equal(arn, (string?)table["RestoreSummary"]!["SourceBackupArn"]);
        Assert.Equal("ResourceNotFoundException", (await bed.Host.CallAsync(operation, json)).Error);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(1u)]
    public async Task HazardR31_A_client_cannot_load_rows_into_a_restore(uint job)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        Assert.Equal(200, (await bed.RestoreAsync(await bed.BackUpAsync())).Status);
        LoadRow row = new() { Json = ByteString.CopyFromUtf8("""{"k":{"S":"a"}}""") };
        ApiError? error = await new TableLoader(bed.Host.Context).LoadAsync(
            new LoadRequest { TableName = "new", Job = job, Rows = { row } }, new(), Rights.Unchecked("Load"),
            CancellationToken.None);
        Assert.Equal("ResourceNotFoundException", error?.Type);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(1u)]
    public async Task HazardR31_A_client_cannot_end_a_restore(uint job)
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        await bed.RestoreAsync(await bed.BackUpAsync());
        Outcome<ImportJob> noted = await new ImportJobs(bed.Host.Context).NoteAsync(
            new ImportNote { Job = job, Ends = true }, CancellationToken.None);
        Assert.Equal(ApiErrors.LoadEnded.Message, noted.Error?.Message);
        Assert.True(bed.Partitions.View.Current.Find("new")!.Definition.Loading);
    }

    [Fact]
    public async Task HazardR34_A_backup_cannot_be_deleted_until_its_restore_ends()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        string arn = await bed.BackUpAsync();
        string delete = $$"""{"BackupArn":"{{arn}}"}""";
        await bed.RestoreAsync(arn);
        Assert.Equal("BackupInUseException", (await bed.Host.CallAsync("DeleteBackup", delete)).Error);
        bed.Partitions.Advance(Assert.Single(bed.OpenJobs), JobPhase.Completed);
        Assert.Contains("DELETED", (await bed.Host.CallAsync("DeleteBackup", delete)).Text);
    }

    [Fact]
    public async Task HazardR27_An_inexact_time_is_rejected_with_the_nearest_exact_times()
    {
        RecoveryBed bed = await RecoveryBed.CreateAsync();
        await bed.CallAsync("UpdateContinuousBackups", RecoveryBed.Enable);
        bed.Host.Time.Advance(TimeSpan.FromMinutes(1));
        InexactInterval interval = new()
        {
            Low = HybridTime.Of(1_700_000_010_000),
            High = HybridTime.Of(1_700_000_020_000),
        };
        bed.Partitions.OnJournal = _ => new() { State = new() { Archived = new(), Inexact = { interval } } };
        DoorAnswer answer = await bed.Host.CallAsync(
            "RestoreTableToPointInTime",
            """{"SourceTableName":"tab","TargetTableName":"new","RestoreDateTime":1700000015}""");
        Assert.Contains("are 2023-11-14T22:13:30.000Z and 2023-11-14T22:13:40.001Z", answer.Message);
    }
}
