using System.IO.Compression;
using System.Text.Json.Nodes;
using DynaCluster.Archive.Stores;
using DynaCluster.Expressions;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Router.Recovery;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Exports;

public sealed class ExportJobTests
{
    private static readonly NodeForms s_forms = NodeForms.Real with
    {
        Backups = new BackupForms
        {
            Adjust = static context => context with { Buckets = new OneBucket(context.Store) },
        },
    };

    [Theory]
    [InlineData("NEW_AND_OLD_IMAGES", "key-0:1>3 key-1:1> new:>5")]
    [InlineData("NEW_IMAGE", "key-0:>3 key-1:> new:>5")]
    [InlineData("NEW_AND_OLD_IMAGES", "key-1:1> new:>5", "v <> :three")]
    public void An_incremental_export_has_one_line_for_each_key_that_changed_in_its_period(
        string view, string lines, string? filter = null)
        => RecoveryBed.Run(
            async bed =>
            {
                await bed.ProtectAsync();
                await bed.FillAsync(1, count: 3);
                long from = await NowAsync(bed);
                await bed.PutAsync(NodeItems.Item("key-0", 2));
                await bed.PassAsync(2); // the changes of this key are in different journal files
                await bed.PutAsync(NodeItems.Item("key-0", 3));
                await bed.DeleteAsync("key-1");
                await bed.PutAsync(NodeItems.Item("new", 5));
                await bed.PutAsync(NodeItems.Item("brief", 6));
                await bed.DeleteAsync("brief");
                long to = await NowAsync(bed);
                await bed.FillAsync(9, count: 3);
                Job job = new()
                {
                    Id = JobId.Create(JobKind.Export, bed.Cluster.World.Time.GetUtcNow(), new Random(1)),
                    Table = new TableDefinition { Name = RecoveryBed.Name },
                    Source = new JobSource(),
                    Time = HybridTime.Of(to),
                    Export = new() { Bucket = "b", Prefix = "out", Format = "DYNAMODB_JSON" },
                };
                (job.Export.FromMs, job.Export.View) = (from, view);
                job.Export.Filter = filter is null ? null : Compile(filter);
                JobResponse begun = await bed.Client.AskAsync(new JobRequest { Begin = new() { Job = job } });
                job = await bed.Client.WaitAsync(begun);
                Assert.Equal(
                    (JobPhase.Completed, "", lines.Split().Length), (job.Phase, job.FailureMessage, job.Items));
                Assert.Equal(lines, string.Join(' ', bed.FilesWith("out/AWSDynamoDB/data/")
                    .SelectMany(file => ChangesIn(bed.Archive.Files[file])).Order(StringComparer.Ordinal)));
            },
            s_forms);

    [Theory]
    [InlineData(89, 1)]
    [InlineData(91, 0)]
    public void The_record_of_an_export_is_kept_for_90_days(int days, int records) => RecoveryBed.Run(
        async bed =>
        {
            await bed.ProtectAsync();
            Job job = new()
            {
                Id = JobId.Create(JobKind.Export, bed.Cluster.World.Time.GetUtcNow(), new Random(1)),
                Table = new TableDefinition { Name = RecoveryBed.Name },
                Source = new JobSource(),
                Export = new() { Bucket = "b", Prefix = "out", Format = "DYNAMODB_JSON" },
            };
            job = await bed.Client.WaitAsync(await bed.Client.AskAsync(new JobRequest { Begin = new() { Job = job } }));

            await bed.AgeAsync(TimeSpan.FromDays(days));

            Assert.Equal(records, (await bed.ListAsync(JobKind.Export)).Count);
        },
        s_forms);

    /// <summary>Its projection leaves out the key, which a change must still have.</summary>
    private static ExportFilter Compile(string filter) => ExportFilterCompiler.Compile(
        new ExpressionCompiler(),
        new()
        {
            FilterExpression = filter,
            ProjectionExpression = "v",
            ExpressionAttributeValues = { [":three"] = new() { N = "3" } },
        },
        new() { Id = 1, Name = "t", PartitionKey = new() { Name = "id", Type = KeyType.String } }).Value;

    /// <summary>A time that is later than every change so far, and earlier than the next one.</summary>
    private static async Task<long> NowAsync(RecoveryBed bed)
    {
        await bed.PassAsync(0.1);
        long now = bed.Cluster.World.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await bed.PassAsync(0.1);
        return now;
    }

    private static IEnumerable<string> ChangesIn(byte[] file)
    {
        using StreamReader text = new(new GZipStream(new MemoryStream(file), CompressionMode.Decompress));
        while (text.ReadLine() is { } line && JsonNode.Parse(line) is { } change)
        {
            yield return $"{change["Keys"]!["pk"]!["S"]}:"
                + $"{change["OldImage"]?["v"]!["N"]}>{change["NewImage"]?["v"]!["N"]}";
        }
    }

    private sealed class OneBucket(IObjectStore store) : IBuckets
    {
        public bool IsLocal => false;

        public IObjectStore Open(BucketAccess bucket) => store;

        public IBucketReader OpenReader(BucketAccess bucket)
            => throw new InvalidOperationException("An export lists no files.");
    }
}
