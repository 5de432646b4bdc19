using System.Text.Json.Nodes;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Router.Recovery;

public sealed class ExportOperationTests
{
    private const long StartSeconds = 1_700_000_001;

    [Theory]
    [InlineData(15 * 60 - 1, "InvalidExportTimeException")]
    [InlineData(15 * 60, null)]
    [InlineData(24 * 3600, null)]
    [InlineData(24 * 3600 + 1, "InvalidExportTimeException")]
    public async Task An_incremental_export_lasts_from_15_minutes_to_24_hours(int seconds, string? error)
    {
        RecoveryBed bed = await ProtectedAsync();
        bed.Host.Time.Advance(TimeSpan.FromDays(2));
        string period = $"\"ExportFromTime\":{StartSeconds},\"ExportToTime\":{StartSeconds + seconds}";
        DoorAnswer answer = await bed.Host.CallAsync(
            "ExportTableToPointInTime",
            Request($$""" "ExportType":"INCREMENTAL_EXPORT","IncrementalExportSpecification":{ {{period}} }"""));
        Assert.Equal(error, answer.Status == 200 ? null : answer.Error);
        Assert.Equal(error is null, answer.Text.Contains(period + ",\"ExportViewType\":\"NEW_AND_OLD_IMAGES\""));
    }

    [Fact]
    public async Task A_client_token_expires_eight_hours_after_its_export_has_ended()
    {
        RecoveryBed bed = await ProtectedAsync();
        async Task<string?> ExportAsync()
        {
            JsonNode started = await bed.CallAsync("ExportTableToPointInTime", Request("\"ClientToken\":\"t\""));
            return (string?)started["ExportDescription"]!["ExportArn"];
        }

        string? first = await ExportAsync();
        bed.Partitions.Advance(Assert.Single(bed.OpenJobs), JobPhase.Completed);
        bed.Host.Time.Advance(TimeSpan.FromHours(7));
        Assert.Equal(first, await ExportAsync());
        bed.Host.Time.Advance(TimeSpan.FromHours(2));
        Assert.NotEqual(first, await ExportAsync());
    }

    [Theory]
    [InlineData("\"S3SseAlgorithm\":\"KMS\"", "buckets are directories")]
    [InlineData("\"S3SseKmsKeyId\":\"key\"", "only if S3SseAlgorithm is KMS")]
    [InlineData("\"ExportType\":\"INCREMENTAL_EXPORT\"", "with ExportFromTime")]
    [InlineData("\"IncrementalExportSpecification\":{}", "only if ExportType is INCREMENTAL_EXPORT")]
    [InlineData("\"FilterSpecification\":{\"ProjectionExpression\":\"#a\"}", "Invalid ProjectionExpression")]
    [InlineData("\"FilterSpecification\":{\"KeyConditionExpression\":\"a = b\"}", "Invalid condition in Key")]
    [InlineData("\"FilterSpecification\":{\"ExpressionAttributeNames\":{\"#a\":\"a\"}}", "can only be specified")]
    [InlineData("\"ExportTime\":0", "Export Time is invalid")]
    [InlineData("\"ExportTime\":1e300", "Export Time is invalid")]
    public async Task An_invalid_export_begins_no_job(string member, string message)
    {
        RecoveryBed bed = await ProtectedAsync();
        Assert.Contains(message, (await bed.Host.CallAsync("ExportTableToPointInTime", Request(member))).Message);
        Assert.Empty(bed.OpenJobs);
    }

    private static string Request(string members)
        => $$"""{"TableArn":"{{RecoveryBed.TableArn}}","S3Bucket":"bucket",{{members}} }""";

    private static async Task<RecoveryBed> ProtectedAsync()
    {
        // The router never opens a bucket for an export.
        FolderBuckets buckets = new("unused", [], FreeSpace.Unlimited);
        RecoveryBed bed = await RecoveryBed.CreateAsync(RouterHost.WithBuckets(buckets));
        await bed.CallAsync("UpdateContinuousBackups", RecoveryBed.Enable);
        return bed;
    }
}
