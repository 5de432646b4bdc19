using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Sources;
using DynaCluster.Model.Files;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using DynaCluster.Tests.Files;

namespace DynaCluster.Tests.Archive.Buckets;

public sealed class ExportWriterTests : IDisposable
{
    private const long Noon = 1_893_499_200_000; // 2030-01-01T12:00:00Z
    private const long Hour = 3_600_000;
    private const string Directory1 = "p/AWSDynamoDB/01893499200000-00000001";

    private static readonly ArchiveRecord[] s_items = [Put("a"), Put("b"), Put("c")];

    private static readonly ArchiveRecord[] s_changes =
    [
        Put("a", "2") with { Old = Put("a").New, Time = HybridTime.Of(Noon + 1) },
        Put("b") with { Old = Put("b").New, New = default, Time = HybridTime.Of(Noon + 2) },
    ];

    private readonly BucketBed _bed = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private FolderStore Archive => new(_bed.At("archive"), FreeSpace.Unlimited);

    public void Dispose() => _bed.Dispose();

    [Fact]
    public async Task A_full_export_has_the_layout_of_AWS()
    {
        Job job = await ExportAsync(JobOf(), s_items);
        Assert.Equal($"{Directory1}/manifest-summary.json", ExportLayout.ManifestKeyOf(job));
        Assert.Equal(
            [
                "_started", "data", "manifest-files.json", "manifest-files.md5", "manifest-summary.json",
                "manifest-summary.md5",
            ],
            Directory.GetFileSystemEntries(_bed.At($"b/{Directory1}")).Select(Path.GetFileName)
                .Order(StringComparer.Ordinal));
        Assert.Equal(
            "{'version':'2020-06-30','exportArn':'arn/export/01893499200000-00000001',"
            + "'startTime':'2030-01-01T12:00:00.000Z','endTime':'2030-01-01T13:00:00.000Z','tableArn':'arn',"
            + "'tableId':'uuid','exportTime':'2030-01-01T12:00:00.000Z','s3Bucket':'b','s3Prefix':'p/',"
            + $"'s3SseAlgorithm':null,'s3SseKmsKeyId':null,'manifestFilesS3Key':'{Directory1}/manifest-files.json',"
            + "'billedSizeBytes':15,'itemCount':3,'outputFormat':'DYNAMODB_JSON','exportType':'FULL_EXPORT'}\n",
            Text($"{Directory1}/manifest-summary.json").Replace('"', '\''));
        Assert.Equal(Md5Of($"{Directory1}/manifest-summary.json"), Text($"{Directory1}/manifest-summary.md5"));
        Assert.Equal(Md5Of($"{Directory1}/manifest-files.json"), Text($"{Directory1}/manifest-files.md5"));
        JsonNode[] files = FilesOf(job);
        Assert.Equal([2, 1, 0], files.Select(static file => (int)file["itemCount"]!));
        Assert.All(files, file => Assert.Matches($@"^{Directory1}/data/[a-z2-7]{{26}}\.json\.gz$", KeyOf(file)));
        Assert.All(files, file => Assert.Equal(Md5Of(KeyOf(file)), (string?)file["md5Checksum"]));
        Assert.Equal(["{'Item':{'id':{'S':'c'},'v':{'S':'1'}}}\n", ""], files[1..].Select(Unzip));
    }

    [Theory]
    [InlineData("NEW_IMAGE", "")]
    [InlineData("NEW_AND_OLD_IMAGES", ",'OldImage':{'id':{'S':'b'},'v':{'S':'1'}}")]
    public async Task An_incremental_export_has_one_record_for_each_change(string view, string old)
    {
        Job job = IncrementalOf("DYNAMODB_JSON");
        job.Export.View = view;
        JsonNode[] files = FilesOf(await ExportAsync(job, s_changes));
        Assert.All(files, static file => Assert.StartsWith("p/AWSDynamoDB/data/", KeyOf(file)));
        Assert.EndsWith(
            "\n{'Metadata':{'WriteTimestampMicros':{'N':'1893499200002000'}},'Keys':{'id':{'S':'b'}}" + old + "}\n",
            string.Concat(files.Select(Unzip)));
        JsonNode summary = JsonNode.Parse(Text(ExportLayout.ManifestKeyOf(job)))!;
        string[] members = ["exportType", "outputView", "exportFromTime", "exportToTime"];
        Assert.Equal(
            ["INCREMENTAL_EXPORT", view, "2030-01-01T12:00:00.000Z", "2030-01-01T13:00:00.000Z"],
            members.Select(name => (string?)summary[name]));
    }

    [Theory]
    [InlineData("DYNAMODB_JSON")]
    [InlineData("ION")]
    public async Task Both_importers_read_a_full_and_an_incremental_export(string format)
    {
        await ExportAsync(JobOf(format), s_items);
        Job incremental = await ExportAsync(IncrementalOf(format), s_changes);
        foreach (string[] rows in new[] { _bed.Import("p", format), FileBed.Rows(InputFiles.Of(_bed.At("b/p"))) })
        {
            Assert.Equal([Row("a"), Row("b"), Row("c")], rows[..3].Order(StringComparer.Ordinal));
            Assert.Equal(["-{'id':{'S':'b'}}", Row("a", "2")], rows[3..].Order(StringComparer.Ordinal));
        }

        Assert.Equal(3, _bed.Import($"{Directory1}/manifest-summary.json", format).Length);
        Assert.Contains(
            _bed.Import(ExportLayout.ManifestKeyOf(incremental), format),
            static row => row.Contains("this is an incremental export"));
    }

    [Fact]
    public async Task A_resumed_part_overwrites_its_files_with_the_same_bytes()
    {
        Job job = await ExportAsync(JobOf(), s_items);
        string[] before = Contents();
        JobPart? noted = null;
        JobPart first = new() { Group = 1 };
        await WriterOf(job).WritePartAsync(
            first, s_items.ToAsyncEnumerable(), _ => Task.FromResult(noted ??= first.Clone()), Token);
        await WriterOf(job).WritePartAsync(
            noted!, s_items[2..].ToAsyncEnumerable(), static _ => Task.CompletedTask, Token);
        await WriterOf(job).FinishAsync("arn", Noon + Hour, Token);
        Assert.Equal(job.Parts[0], noted);
        Assert.Equal(before, Contents());
    }

    [Fact]
    public async Task A_missing_checkpoint_is_an_error_unless_the_export_is_complete()
    {
        Job job = await ExportAsync(JobOf(), s_items);
        string[] before = Contents();
        foreach (string file in await Archive.ListAllAsync(job.Directory, Token))
        {
            await Archive.DeleteAsync(file, Token);
        }

        await WriterOf(job).FinishAsync("arn", Noon, Token);
        Assert.Equal(before, Contents());
        File.Delete(_bed.At($"b/{ExportLayout.ManifestKeyOf(job)}"));
        await Assert.ThrowsAsync<ArchiveDamagedException>(() => WriterOf(job).FinishAsync("arn", Noon, Token));
    }

    [Fact]
    public async Task Files_have_the_permissions_that_other_programs_give_them()
    {
        Job job = await ExportAsync(JobOf(), s_items);
        _bed.Write("other/file", "x");
        Assert.Equal(
            [new FileInfo(_bed.At("other/file")).UnixFileMode, new DirectoryInfo(_bed.At("other")).UnixFileMode],
            [
                new FileInfo(_bed.At($"b/{ExportLayout.ManifestKeyOf(job)}")).UnixFileMode,
                new DirectoryInfo(_bed.At($"b/{Directory1}")).UnixFileMode,
            ]);
    }

    [Theory]
    [InlineData("absent", "p", "S3NoSuchBucket")]
    [InlineData("..", "p", "S3AccessDenied")]
    [InlineData("b/../outside", "p", "S3AccessDenied")]
    [InlineData("b", "../outside", "S3AccessDenied")]
    [InlineData("b", "/p", "S3AccessDenied")]
    [InlineData("b", "link", "S3AccessDenied")]
    [InlineData("b", "dangling", "S3AccessDenied")]
    [InlineData("b", "private/p", "S3AccessDenied")]
    [InlineData("b", "file/p", "S3AccessDenied")]
    [InlineData("alias", "private", "S3AccessDenied")]
    public async Task HazardR18_An_export_writes_nothing_outside_its_bucket(string bucket, string prefix, string code)
    {
        _bed.Write("outside/file", "x");
        _bed.Write("b/file", "x");
        Directory.CreateSymbolicLink(_bed.At("b/link"), _bed.At("outside"));
        Directory.CreateSymbolicLink(_bed.At("b/dangling"), _bed.At("absent"));
        Directory.CreateSymbolicLink(_bed.At("alias"), _bed.At("b"));
        string[] Entries() => Directory.GetFileSystemEntries(_bed.At(""), "*", SearchOption.AllDirectories);
        string[] before = Entries();
        Job job = JobOf();
        (job.Export.Bucket, job.Export.Prefix) = (bucket, prefix);
        Assert.Equal(code, (await Assert.ThrowsAsync<BucketException>(() => ExportAsync(job, s_items))).Code);
        Assert.Equal(before, Entries());
    }

    private static string Row(string id, string value = "1") => $"{{'id':{{'S':'{id}'}},'v':{{'S':'{value}'}}}}";

    private static ArchiveRecord Put(string id, string value = "1")
    {
        using ItemWriter item = new();
        ItemMessageReader.ReadItem(
            new AttributeMap { Values = { ["id"] = new() { S = id }, ["v"] = new() { S = value } } }, item);
        return new ArchiveRecord(Encoding.UTF8.GetBytes(id), item.ToArray());
    }

    /// <summary>The second part has no items.</summary>
    private static Job JobOf(string format = "DYNAMODB_JSON") => new()
    {
        Id = new JobId { Kind = JobKind.Export, CreatedAtMs = Noon, Number = 1 },
        Table = BucketBed.Table,
        Time = HybridTime.Of(Noon),
        Directory = "jobs/full",
        Export = new ExportJob { Bucket = "b", Prefix = "p/", Format = format },
        Parts = { new JobPart { Group = 1 }, new JobPart { Group = 2 } },
    };

    private static Job IncrementalOf(string format)
    {
        Job job = JobOf(format);
        (job.Id.Number, job.Directory, job.Export.FromMs) = (2, "jobs/incremental", Noon);
        job.Time = HybridTime.Of(Noon + Hour);
        return job;
    }

    private static string KeyOf(JsonNode file) => (string)file["dataFileS3Key"]!;

    private ExportWriter WriterOf(Job job) => new(
        job,
        _bed.Buckets.Open(new BucketAccess(job.Export.Bucket)),
        Archive,
        static item => ItemMessageWriter.Map(new MapView(item.Span)))
    {
        FileBytes = 2 * s_items[0].Length,
    };

    private async Task<Job> ExportAsync(Job job, ArchiveRecord[] records)
    {
        ExportWriter writer = WriterOf(job);
        await writer.StartAsync(Token);
        foreach (JobPart part in job.Parts)
        {
            await writer.WritePartAsync(
                part, records.Where(_ => part.Group == 1).ToAsyncEnumerable(), static _ => Task.CompletedTask, Token);
        }

        await writer.FinishAsync("arn", Noon + Hour, Token);
        return job;
    }

    private string Text(string key) => File.ReadAllText(_bed.At($"b/{key}"));

#pragma warning disable CA5351 // the manifests use MD5
    private string Md5Of(string key) => Convert.ToBase64String(MD5.HashData(File.ReadAllBytes(_bed.At($"b/{key}"))));
#pragma warning restore CA5351

    private JsonNode[] FilesOf(Job job) =>
    [
        .. File.ReadLines(_bed.At($"b/{ExportLayout.KeyOf(job, "manifest-files.json")}"))
            .Select(static line => JsonNode.Parse(line)!),
    ];

    private string Unzip(JsonNode file)
    {
        using StreamReader text = new(
            new GZipStream(File.OpenRead(_bed.At($"b/{KeyOf(file)}")), CompressionMode.Decompress));
        return text.ReadToEnd().Replace('"', '\'');
    }

    private string[] Contents() =>
    [
        .. Directory.GetFiles(_bed.At("b"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(static path => $"{path} {Convert.ToBase64String(File.ReadAllBytes(path))}"),
    ];
}
