using System.Diagnostics;
using System.Text;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;
using DynaCluster.Client.Admin;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Bench.Backups;

/// <summary>Compares a restore through many journal files with downloading them one by one, from a store that takes
/// 30 ms per request and cuts off 1% of the downloads.</summary>
internal static class JournalRestore
{
    private const string Table = BackupDataset.Table;
    private const double RatioMax = 0.2;

    private static readonly TimeSpan s_latency = TimeSpan.FromMilliseconds(30);

    public static async Task<bool> RunAsync(int files)
    {
        await using MemoryS3 s3 = new();
        await s3.StartAsync();
        string[] variables = ["env", "AWS_ACCESS_KEY_ID=local", "AWS_SECRET_ACCESS_KEY=local"];
        string[] options = ["--archive", "s3://bench", "--s3-endpoint", s3.Url, "--groups", "1"];
        using S3Connection connection = new(
            new S3Settings("us-east-1") { Endpoint = s3.Url },
            static name => name is "AWS_ACCESS_KEY_ID" or "AWS_SECRET_ACCESS_KEY" ? "local" : null,
            TimeProvider.System);
        IObjectStore store = connection.OpenArchive(new S3Location("bench", ""));
        using HttpClient http = new();
        await using Target ours = await Target.StartOursAsync(variables, options);
        using AdminClient admin = new(new Uri(ours.Grpc).Authority);
        await using (Target source = await Target.StartOursAsync(variables, options))
        {
            await ProtectAsync(new BackupRequests(http, source), admin);
        }

        LostCluster lost = (await admin.ListLostClustersAsync(CancellationToken.None)).Single();
        List<string> keys = await ExtendJournalAsync(store, lost, files);
        int downloads = 0;
        s3.Respond = async (call, body) =>
        {
            await Task.Delay(s_latency);
            bool isJournal = $"{call.Request.Path}".Contains("/journal/", StringComparison.Ordinal);
            return isJournal && Interlocked.Increment(ref downloads) % 100 == 0 ? body[..(body.Length / 2)] : body;
        };

        long begun = Stopwatch.GetTimestamp();
        BackupRequests requests = new(http, ours);
        await admin.BeginRestoreAsync(new() { Timeline = lost.Timeline, TableName = Table }, Table, default);
        await requests.WaitForRestoreAsync();
        (TimeSpan restore, int restoreDownloads) = (Stopwatch.GetElapsedTime(begun), downloads);
        foreach (string key in keys)
        {
            await store.GetAsync(key, CancellationToken.None);
        }

        TimeSpan serial = Stopwatch.GetElapsedTime(begun) - restore;
        Console.WriteLine($"      {files} journal files: restore {restore.TotalSeconds:F1} s with {restoreDownloads} "
            + $"downloads, one by one {serial.TotalSeconds:F1} s");
        (double ratio, long items) = (restore / serial, await requests.CountItemsAsync());
        return Footprint.Judge(ratio <= RatioMax, $"restore: {ratio:F3} x the time of serial reads (target {RatioMax})")
            & Footprint.Judge(items == files, $"the restored table has {items} of {files} items");
    }

    private static async Task ProtectAsync(BackupRequests source, AdminClient reader)
    {
        await source.SendAsync("CreateTable", $$"""
            {"TableName":"{{Table}}","BillingMode":"PAY_PER_REQUEST",
             "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]}
            """);
        await source.SendAsync("UpdateContinuousBackups", $$"""
            {"PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true},"TableName":"{{Table}}"}
            """);
        await BackupRequests.WaitUntilAsync("the archive has the table", async ()
            => await reader.ListLostClustersAsync(CancellationToken.None) is [{ Tables: [{ EarliestMs: > 0 }] }]);
    }

    /// <summary>Appends files with one new item each. A server would take a week to write 10,000.</summary>
    private static async Task<List<string>> ExtendJournalAsync(IObjectStore store, LostCluster lost, int files)
    {
        string directory = JournalName.DirectoryOf(lost.Timeline, 1);
        JournalMarker from = (await JournalName.ListAsync(store, directory, CancellationToken.None))[^1].To;
        List<string> keys = [];
        while (keys.Count < files)
        {
            ulong time = HybridTime.Of(HybridTime.Milliseconds(from.Time) + 2);
            JournalMarker to = new() { Index = from.Index + 2, Id = time, Time = time, Resolved = time };
            JournalName name = JournalName.Create(directory, from, to, new Random(keys.Count));
            using JournalFileWriter writer = new(store, name, new JournalHeader { Group = 1, From = from, To = to });
            using ItemWriter item = new();
            item.BeginMap();
            item.Name("pk"u8);
            item.String(Encoding.UTF8.GetBytes($"item-{keys.Count}"));
            item.EndMap();
            ArchiveRecord change = new(default, item.ToArray()) { Index = from.Index + 1, Time = time - 1 };
            await writer.AddAsync(lost.Tables[0].Table.Id, change, CancellationToken.None);
            await writer.FinishAsync(CancellationToken.None);
            keys.Add(name.Key);
            from = to;
        }

        return keys;
    }
}
