using System.IO.Compression;
using System.Text;
using DynaCluster.Archive.Formats;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Architecture;
using DynaCluster.Tests.Jobs;
using DynaCluster.Tests.Jobs.Backups;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Archive.Formats;

/// <summary>
/// Every version must restore the archives of all formats. A fixture is never changed. For a new format, run its
/// test with ARCHIVE_FIXTURE_OUTPUT set to the path of a new zip file, and add that file.
/// </summary>
public sealed class ArchiveFormatTests
{
    private static readonly byte[][] s_backedUp = [AllTypes(), .. Items(0, 6, value: 1)];
    private static readonly byte[][] s_latest = [AllTypes(), .. Items(1, 8, value: 3)];
    private static readonly byte[][] s_incremented = [AllTypes(), .. Items(1, 3, value: 2), .. Items(3, 21, value: 1)];

    [Fact]
    public void HazardR10_An_archive_of_format_1_from_four_groups_is_restored_into_seven() => AssertRestored(Format1());

    [Fact]
    public void An_archive_of_this_version_is_restored_by_another_cluster()
    {
        SortedDictionary<string, byte[]> files = [];
        RecoveryBed.Run(async bed => files = await WriteAsync(bed), NodeForms.Real with { DataGroups = 4 });
        AssertRestored(files);
        Save(files);
    }

    [Fact]
    public void An_incremental_backup_of_format_4_is_restored() => AssertIncrementRestored(Load(4));

    [Fact]
    public void An_incremental_backup_of_this_version_is_restored_by_another_cluster()
    {
        SortedDictionary<string, byte[]> files = [];
        RecoveryBed.Run(async bed => files = await WriteIncrementAsync(bed), IncrementBed.Forms);
        AssertIncrementRestored(files);
        Save(files);
    }

    [Theory]
    [InlineData("empty")]
    [InlineData("truncated")]
    [InlineData("flipped")]
    public void The_previous_catalog_file_is_used_if_the_newest_is(string damage) => RunBeside(Format1(), async bed =>
    {
        string file = bed.FilesWith("/catalog/")[^1];
        ArchiveDamage.Apply(bed.Archive.Files, file, damage);
        LostCluster lost = Assert.Single((await bed.Service.ListLostAsync(default)).Clusters);
        Assert.Contains(file, Assert.Single(lost.Problems));
        Assert.Single(lost.Tables);
    });

    [Theory]
    [InlineData("missing")]
    [InlineData("truncated")]
    [InlineData("flipped")]
    public void HazardR07_A_restore_names_a_corrections_file_that_is(string damage) => RunBeside(Format1(), async bed =>
    {
        string file = bed.FilesWith("-corrections-")[0];
        ArchiveDamage.Apply(bed.Archive.Files, file, damage);
        Assert.Contains(file, (await bed.Client.WaitAsync(await BeginAsync(bed, isBackup: true))).FailureMessage);
    });

    [Theory]
    [InlineData("missing")]
    [InlineData("truncated")]
    public void An_archive_is_not_used_if_its_identity_file_is(string damage) => RunBeside(Format1(), async bed =>
    {
        ArchiveDamage.Apply(bed.Archive.Files, ArchiveIdentity.FileName, damage);
        Assert.Contains(ArchiveIdentity.FileName, (await bed.Service.ListLostAsync(default)).Refusal);
    });

    private static void AssertRestored(SortedDictionary<string, byte[]> files) => RunBeside(files, async bed =>
    {
        foreach ((bool isBackup, byte[][] items) in new[] { (true, s_backedUp), (false, s_latest) })
        {
            Assert.Equal(
                items.Select(static item => Convert.ToHexString(item)).Order(),
                (await bed.Client.ReadRestoredAsync(await BeginAsync(bed, isBackup))).Values.Order());
        }
    });

    private static void AssertIncrementRestored(SortedDictionary<string, byte[]> files) => RunBeside(
        files,
        async bed => Assert.Equal(
            s_incremented.Select(static item => Convert.ToHexString(item)).Order(),
            (await bed.Client.ReadRestoredAsync(await BeginAsync(bed, isBackup: true))).Values.Order()));

    /// <summary>Makes an incremental backup with changed, new and deleted items, whose full backup has expired.
    /// </summary>
    private static async Task<SortedDictionary<string, byte[]>> WriteIncrementAsync(RecoveryBed bed)
    {
        await Task.WhenAll(Items(0, 20, value: 1).Append(AllTypes()).Select(bed.PutAsync));
        await bed.ScheduleAsync(keep: 1);
        await bed.FillAsync(2, count: 3);
        await bed.NextAsync();
        await bed.DeleteAsync("key-0");
        await bed.PutAsync(s_incremented[^1]);
        Assert.True((await bed.NextAsync()).Backup.IsIncremental);
        await bed.SweepAsync();
        return bed.Archive.Files;
    }

    private static void Save(SortedDictionary<string, byte[]> files)
    {
        if (Environment.GetEnvironmentVariable("ARCHIVE_FIXTURE_OUTPUT") is { } path)
        {
            using ZipArchive zip = ZipFile.Open(path, ZipArchiveMode.Create);
            foreach ((string key, byte[] content) in files)
            {
                using Stream entry = zip.CreateEntry(key).Open();
                entry.Write(content);
            }
        }
    }

    /// <summary>Runs another cluster whose archive also has these files.</summary>
    private static void RunBeside(SortedDictionary<string, byte[]> files, Func<RecoveryBed, Task> scenario)
        => RecoveryBed.Run(scenario, NodeForms.Real with { DataGroups = 7, Region = "eu-west-1" }, files);

    private static async Task<JobResponse> BeginAsync(RecoveryBed bed, bool isBackup)
    {
        LostCluster lost = Assert.Single((await bed.Service.ListLostAsync(default)).Clusters);
        BeginRestoreRequest request = new()
        {
            TargetName = isBackup ? "backed-up" : "latest",
            Source = new ArchiveSelection
            {
                Timeline = lost.Timeline,
                TableName = RecoveryBed.Name,
                Backup = isBackup ? Assert.Single(lost.Backups).Id : null,
            },
        };
        JobsResponse response = await bed.Service.BeginRestoreAsync(request, null, null, default);
        Assert.Equal("", response.Refusal);
        return new JobResponse { Job = response.Jobs[0] };
    }

    /// <summary>Makes a backup with corrections, and a base copy with a journal.</summary>
    private static async Task<SortedDictionary<string, byte[]>> WriteAsync(RecoveryBed bed)
    {
        await Task.WhenAll(s_backedUp.Select(bed.PutAsync));
        await bed.ProtectAsync();
        bed.Rejects = static request => request is ItemPageRequest;
        JobResponse begun = await bed.Client.BeginBackupAsync(RecoveryBed.Name);
        await bed.Client.WaitAsync(begun, JobPhase.Running);
        await bed.FillAsync(2, count: 8);
        await bed.DeleteAsync("key-0");
        bed.Rejects = static _ => false;
        await bed.Client.WaitAsync(begun);
        await bed.TransactAsync([.. s_latest.Skip(1)]);
        await bed.PassAsync(1.3);
        await Task.WhenAll(Enumerable.Range(1, 4).Select(group => bed.MarkAsync((uint)group)));
        await bed.PassAsync(0.2);
        return bed.Archive.Files;
    }

    private static SortedDictionary<string, byte[]> Format1() => Load(1);

    private static SortedDictionary<string, byte[]> Load(int format)
    {
        using ZipArchive zip = ZipFile.OpenRead(Path.Combine(
            Repository.Instance.Root, $"tests/DynaCluster.Tests/Archive/Formats/archive-format-{format}.zip"));
        SortedDictionary<string, byte[]> files = [];
        foreach (ZipArchiveEntry entry in zip.Entries)
        {
            using Stream content = entry.Open();
            content.ReadExactly(files[entry.FullName] = new byte[entry.Length]);
        }

        return files;
    }

    private static IEnumerable<byte[]> Items(int first, int end, long value)
        => Enumerable.Range(first, end - first).Select(key => NodeItems.Item($"key-{key}", value));

    private static byte[] AllTypes()
    {
        byte[] number = new byte[NumberCodec.EncodedLengthMax];
        number = number[..NumberCodec.Encode(-1234567, number)];
        using ItemWriter writer = new();
        writer.BeginMap();
        writer.Name("pk"u8);
        writer.String("all types \u00e4\u20ac"u8);
        writer.Name("list"u8);
        writer.BeginList();
        writer.Null();
        writer.Bool(true);
        writer.Number(number);
        writer.Binary([0, 255]);
        writer.BeginMap();
        writer.Name("empty"u8);
        writer.String([]);
        writer.EndMap();
        writer.EndList();
        AttributeType[] sets = [AttributeType.StringSet, AttributeType.NumberSet, AttributeType.BinarySet];
        foreach (AttributeType set in sets)
        {
            writer.Name(Encoding.UTF8.GetBytes(set.ToString()));
            writer.BeginSet(set);
            writer.Member(set == AttributeType.NumberSet ? number : "member"u8);
            writer.EndSet();
        }

        writer.EndMap();
        return writer.ToArray();
    }
}
