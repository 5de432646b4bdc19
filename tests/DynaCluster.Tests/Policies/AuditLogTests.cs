using System.Text.Json.Nodes;
using DynaCluster.Telemetry.Audit;
using DynaCluster.Tests.Storage;
using Microsoft.Extensions.Time.Testing;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class AuditLogTests : IDisposable
{
    private const long FileBytes = 40 * 1024;

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private string Folder => _folder["audit"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_line_has_the_field_names_of_cloudtrail()
    {
        await WriteAsync(Event(AuditCategory.Change, "DeleteTable") with
        {
            SourceAddress = "10.0.0.1",
            Resources = [Tables + "orders"],
            Parameters = """{"tableName":"orders"}""",
        });
        JsonNode line = Assert.Single(Lines("changes"));
        Assert.Equal(
            [
                "2030-01-01T00:00:00Z", "dynamodb.amazonaws.com", "DeleteTable", "us-east-1", "10.0.0.1",
                Iam + "user/ann", "orders", Tables + "orders",
            ],
            new[]
            {
                line["eventTime"], line["eventSource"], line["eventName"], line["awsRegion"], line["sourceIPAddress"],
                line["userIdentity"]?["arn"], line["requestParameters"]?["tableName"], line["resources"]?[0]?["ARN"],
            }.Select(static value => $"{value}"));
    }

    [Theory]
    [InlineData(AuditMode.Off, "")]
    [InlineData(AuditMode.Changes, "Change Denial Notable")]
    [InlineData(AuditMode.All, "Change Data Denial Notable Read")]
    public async Task The_mode_selects_the_categories(AuditMode mode, string expected)
    {
        using AuditLog log = Open(mode);
        Array.ForEach(Enum.GetValues<AuditCategory>(), category => log.Add(Event(category, $"{category}")));
        await StopAsync(log, expected.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal(expected, string.Join(' ', Lines("*").Select(NameOf).Order()));
    }

    [Fact]
    public async Task HazardS29_Denials_are_summed_by_caller_operation_and_second()
    {
        using AuditLog log = Open();
        AuditEvent denial = Event(AuditCategory.Denial, "GetItem");
        Add(log, denial, 5_000);
        Add(log, denial with { Name = "Scan" }, 4);
        Add(log, denial with { Identity = new("IAMUser") { Arn = Iam + "user/bob" } }, 3);
        _time.Advance(TimeSpan.FromSeconds(1));
        Add(log, denial, 2);
        await StopAsync(log, 4);
        Assert.Equal(
            [2, 3, 4, 5_000],
            Lines("access").Select(static line => (int)line["additionalEventData"]!["count"]!).Order());
    }

    [Fact]
    public async Task Denials_are_written_when_their_second_has_ended()
    {
        using AuditLog log = Open();
        log.Add(Event(AuditCategory.Denial, "GetItem"));
        _time.Advance(TimeSpan.FromSeconds(1));
        await UntilAsync(() => log.Written == 1);
        Assert.Equal("GetItem", NameOf(Assert.Single(Lines("access"))));
    }

    [Theory]
    [InlineData(AuditCategory.Denial)]
    [InlineData(AuditCategory.Notable)]
    [InlineData(AuditCategory.Data)]
    public async Task HazardS29_A_flood_neither_erases_a_change_nor_exceeds_its_files(AuditCategory category)
    {
        await WriteAsync(
        [
            Event(AuditCategory.Change, "DeleteTable"),
            .. Enumerable.Range(0, 400).Select(number => Large(category, number)),
        ]);
        Assert.Equal("DeleteTable", NameOf(Assert.Single(Lines("changes"))));
        AssertOnlyNewestKept("access", 12, "399");
    }

    [Fact]
    public async Task HazardS29_The_files_of_changes_are_limited_too()
    {
        await WriteAsync([.. Enumerable.Range(0, 150).Select(static number => Large(AuditCategory.Change, number))]);
        AssertOnlyNewestKept("changes", 4, "149");
    }

    [Fact]
    public async Task HazardS29_Text_from_a_caller_cannot_forge_a_line_or_make_it_long()
    {
        string text = "\"}\n{\"eventName\":\"Forged\"}\n\ud800" + string.Concat(Enumerable.Repeat("😀", 50_000));
        await WriteAsync(
            Event(AuditCategory.Notable, "Scan") with { Resources = [text] },
            Event(AuditCategory.Notable, "Scan") with { UserAgent = text, ErrorMessage = "a" + text });
        Assert.Equal(2, Lines("access").Length);
        Assert.InRange(Files("access").Sum(static file => file.Length), 1, FileBytes);
    }

    [Theory]
    [InlineData(AuditCategory.Denial, 1_024)]
    [InlineData(AuditCategory.Data, 16_384)]
    public async Task HazardS29_While_the_disk_hangs_a_flood_is_dropped_and_counted_and_a_change_is_kept(
        AuditCategory category, int queuedMax)
    {
        StalledRandom stall = new();
        using AuditLog log = Open(random: stall);
        log.Add(Event(AuditCategory.Change, "CreateTable"));
        await stall.Entered.Task;
        for (int i = 0; i < queuedMax + 100; i++)
        {
            log.Add(Event(category, $"{i}"));
        }

        log.Add(Event(AuditCategory.Change, "DeleteTable"));
        (long written, long dropped) = (log.Written, log.Dropped);
        stall.Released.SetResult();
        await StopAsync(log, queuedMax + 102);
        Assert.Equal((0, 100, queuedMax + 2), (written, dropped, log.Written));
        Assert.Equal(["CreateTable", "DeleteTable"], Lines("changes").Select(NameOf));
    }

    [Fact]
    public async Task HazardS29_Lines_that_cannot_be_written_are_counted_and_writing_resumes()
    {
        await File.WriteAllTextAsync(Folder, "a file in place of the directory", TestContext.Current.CancellationToken);
        using AuditLog log = Open();
        Add(log, Event(AuditCategory.Change, "CreateTable"), 3);
        Add(log, Event(AuditCategory.Data, "GetItem"), 2);
        await UntilAsync(() => log.Written + log.Dropped >= 5);
        File.Delete(Folder);
        log.Add(Event(AuditCategory.Change, "DeleteTable"));
        await StopAsync(log, 6);
        Assert.Equal((5, 1), (log.Dropped, log.Written));
        Assert.Equal("DeleteTable", NameOf(Assert.Single(Lines("*"))));
    }

    [Fact]
    public async Task A_restart_continues_the_newest_file_after_a_line_that_was_cut()
    {
        await WriteAsync(Event(AuditCategory.Change, "CreateTable"));
        string path = Assert.Single(Files("changes")).FullName;
        await File.AppendAllTextAsync(path, "{\"cut", TestContext.Current.CancellationToken);
        await WriteAsync(Event(AuditCategory.Change, "DeleteTable"));
        Assert.Collection(
            File.ReadLines(path),
            static line => Assert.Equal("CreateTable", NameOf(JsonNode.Parse(line)!)),
            static line => Assert.Equal("{\"cut", line),
            static line => Assert.Equal("DeleteTable", NameOf(JsonNode.Parse(line)!)));
    }

    private static AuditEvent Event(AuditCategory category, string name)
        => new(category, new AuditIdentity("IAMUser") { Arn = Iam + "user/ann" }, "dynamodb", name);

    private static AuditEvent Large(AuditCategory category, int number)
        => Event(category, $"{number}") with { UserAgent = new string('u', 2_000) };

    private static string NameOf(JsonNode line) => $"{line["eventName"]}";

    private static void Add(AuditLog log, AuditEvent entry, int count)
    {
        for (int i = 0; i < count; i++)
        {
            log.Add(entry);
        }
    }

    private static string ReadShared(FileInfo file)
    {
        using StreamReader reader = new(file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        for (int polls = 0; !condition(); polls++)
        {
            Assert.True(polls < 12_000, "The audit log has not written or dropped the expected lines.");
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Dispose alone does not wait for a slow disk.</summary>
    private static Task StopAsync(AuditLog log, int lines)
    {
        log.Dispose();
        return UntilAsync(() => log.Written + log.Dropped >= lines);
    }

    private AuditLog Open(AuditMode mode = AuditMode.All, Random? random = null) => new(
        new AuditSettings(() => mode, Folder, "us-east-1", Account) { FileBytes = FileBytes }, _time,
        random ?? new Random(1));

    private async Task WriteAsync(params AuditEvent[] entries)
    {
        using AuditLog log = Open();
        Array.ForEach(entries, log.Add);
        await StopAsync(log, entries.Length);
        Assert.Equal(0, log.Dropped);
    }

    private FileInfo[] Files(string prefix) => Directory.Exists(Folder)
        ? [.. new DirectoryInfo(Folder).EnumerateFiles($"{prefix}-*.jsonl").OrderBy(static file => file.Name)]
        : [];

    private JsonNode[] Lines(string prefix) =>
    [
        .. Files(prefix).SelectMany(static file => ReadShared(file).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            .Select(static line => JsonNode.Parse(line)!),
    ];

    private void AssertOnlyNewestKept(string prefix, int files, string newest)
    {
        Assert.Equal(files, Files(prefix).Length);
        Assert.All(Files(prefix), static file => Assert.InRange(file.Length, 1, FileBytes));
        string[] names = [.. Lines(prefix).Select(NameOf)];
        Assert.Equal(newest, names[^1]);
        Assert.DoesNotContain("0", names);
    }

    /// <summary>The writer's thread takes an id for each line, so this stops it where a hanging disk would.</summary>
    private sealed class StalledRandom() : Random(1)
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public override void NextBytes(byte[] buffer)
        {
            Entered.TrySetResult();
            Released.Task.Wait();
        }
    }
}
