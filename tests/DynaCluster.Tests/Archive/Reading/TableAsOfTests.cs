using CsCheck;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Archive.Reading;

/// <summary>A copy whose pages were read at any moments, and a journal that is cut anywhere, against a replay of the
/// changes. Change N has the log index N + 1.</summary>
public sealed class TableAsOfTests
{
    private const string Timeline = "cluster/timeline";
    private const string Copy = "copy";
    private const int KeyCount = 12;
    private const ulong TimeMax = 1000;

    private static readonly TableDefinition s_table = new(NodeItems.Draft("model"))
    {
        Id = 5,
        Recording = new TableRecording { Generation = 1 },
    };

    private static readonly string[] s_keys = [.. Enumerable.Range(0, KeyCount).Select(static key => $"key-{key}")
        .OrderBy(static key => Convert.ToHexString(KeyOf(key)), StringComparer.Ordinal)];

    [Fact]
    public void The_items_as_of_any_time_equal_a_replay_of_the_earlier_changes() => Gen.Int.Sample(
        seed => Run(seed, async history =>
        {
            ulong time = history.RandomTime();
            int skipped = history.Random.Next(3);
            Assert.Equal(
                s_keys.Skip(skipped).Select(key => Hex(history.AsOf(key, time))).Where(static item => item.Length > 0),
                await history.Open(time).ReadAsync(skipped == 0 ? default : KeyOf(s_keys[skipped - 1]), default)
                    .Select(static item => Hex(item.New)).ToListAsync());
        }),
        iter: 150);

    [Fact]
    public void The_changes_of_an_interval_have_the_images_at_its_two_ends() => Gen.Int.Sample(
        seed => Run(seed, async history =>
        {
            ulong start = history.RandomTime();
            ulong end = start + (ulong)history.Random.Next(60);
            Assert.Equal(
                s_keys.Intersect(history.Changes.Where(one => one.Time >= start && one.Time < end)
                        .Select(static one => one.Key))
                    .Select(key => (Hex(history.AsOf(key, start)), Hex(history.AsOf(key, end))))
                    .Where(static images => images != ("", "")),
                await history.Open(end).ReadChangesAsync(start, default, default)
                    .Select(static change => (Hex(change.Old), Hex(change.New))).ToListAsync());
        }),
        iter: 50);

    [Fact]
    public void Changes_that_exceed_the_memory_of_a_run_are_spilled() => Run(1, async history =>
    {
        await history.Open(TimeMax).ReadAsync(default, default).CountAsync();
        Assert.Equal(1, history.ScratchFiles);
    });

    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("truncated")]
    [InlineData("flipped")]
    public void HazardR07_The_check_names_any_data_file_journal_file_or_journal_part_that_is(string damage)
        => Run(1, async history =>
        {
            SortedDictionary<string, byte[]> files = history.Archive.Files;
            Assert.Contains(files.Keys, static key => key.EndsWith(".1", StringComparison.Ordinal));
            foreach ((string key, byte[] intact) in files.ToArray())
            {
                ArchiveDamage.Apply(files, key, damage);
                ArchiveDamagedException found = await Assert.ThrowsAsync<ArchiveDamagedException>(
                    () => history.Open(TimeMax).CheckAsync(CancellationToken.None));

                // The name of a missing journal file is not known, so the message names its directory or predecessor.
                bool isUnnamed = damage == "missing" && JournalName.Parse("", Path.GetFileName(key)) is not null;
                Assert.Contains(isUnnamed ? JournalName.DirectoryOf(Timeline, 1) : key, found.Message);
                files[key] = intact;
            }

            await history.Open(TimeMax).CheckAsync(default);
        });

    [Fact]
    public void HazardR05_A_journal_file_that_two_leaders_wrote_is_read_once() => Run(1, async history =>
    {
        SortedDictionary<string, byte[]> files = history.Archive.Files;
        foreach ((string key, byte[] content) in files.Where(static one => one.Key.Contains("/journal/")).ToArray())
        {
            files[key.Insert(key.LastIndexOf('-') + 1, "f")] = content;
        }

        JournalReader reader = new(history.Store, Timeline, s_table, history.Range);
        Assert.Equal(
            history.Changes.Select(static (_, at) => at + 1L).Where(index => index >= history.Range.StartIndex),
            await reader.ReadAsync(TimeMax, 0, default).Select(static change => change.Index).ToListAsync());
    });

    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("truncated")]
    [InlineData("flipped")]
    public void HazardR07_Reading_names_a_manifest_that_is(string damage) => Run(1, async history =>
    {
        await Manifests.WriteAsync(history.Store, "b/backup.json", new() { Ranges = { history.Range } }, default);
        ArchiveDamage.Apply(history.Archive.Files, "b/backup.json", damage);
        Assert.Contains("b/backup.json", (await Assert.ThrowsAsync<ArchiveDamagedException>(
            () => Manifests.ReadAsync(history.Store, "b/backup.json", CancellationToken.None))).Message);
    });

    private static byte[] KeyOf(string key) => NodeItems.StorageKey(s_table, NodeItems.Key(key))[sizeof(uint)..];

    private static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(bytes.Span);

    private static void Run(int seed, Func<History, Task> check)
    {
        SimulatedWorld world = new(seed);
        world.Run(async () =>
        {
            History history = new(world);
            await history.WriteAsync();
            await check(history);
        });
    }

    private sealed record Change(string Key, ulong Time, byte[] Old, byte[] New);

    private sealed class History(SimulatedWorld world)
    {
        public Random Random => world.Random;

        public SimulatedArchive Archive { get; } = new(world);

        public IObjectStore Store => Archive.Open(world.Time);

        public List<Change> Changes { get; } = [];

        public ArchiveRange Range { get; } = new() { Group = 1, StartIndex = world.Random.Next(1, 20) };

        public int ScratchFiles { get; private set; }

        /// <summary>A time that the copy can be brought to: above all changes before its first marker.</summary>
        public ulong RandomTime() => TimeBefore(Range.StartIndex) + (ulong)Random.Next(150);

        public byte[] AsOf(string key, ulong time)
            => Changes.FindLast(one => one.Key == key && one.Time < time)?.New ?? [];

        public TableAsOf Open(ulong time) => new(
            Store, new SortSpace(OpenScratch, FreeSpace.Unlimited) { RunBytes = 700 }, Copy, Range)
        {
            Point = new PointInTime(Timeline, s_table, time),
        };

        public async Task WriteAsync()
        {
            for (int at = 0, count = Random.Next(30, 60); at < count; at++)
            {
                // A transaction that is settled late has a lower time than the changes of other keys before it.
                string key = s_keys[Random.Next(KeyCount)];
                Change? last = Changes.FindLast(one => one.Key == key);
                ulong time = Math.Max((last?.Time ?? 0) + 1, (ulong)((2 * at) + Random.Next(20)));
                byte[] old = last?.New ?? [];
                Changes.Add(new(key, time, old, old.Length > 0 && Random.Next(3) == 0 ? [] : NodeItems.Item(key, at)));
            }

            using DataFileWriter files = new(Store, Copy, "data", Random) { FileBytes = 200 };
            foreach (string key in s_keys)
            {
                int applied = Random.Next((int)Range.StartIndex, Changes.Count + 1);
                Range.EndIndex = Math.Max(Range.EndIndex, applied);
                if (Changes.Take(applied).LastOrDefault(one => one.Key == key) is { New.Length: > 0 } seen)
                {
                    files.Add(new ArchiveRecord(KeyOf(key), seen.New));
                }

                await (files.IsFull || key == s_keys[^1] ? files.FlushAsync(Range.Files, default) : Task.CompletedTask);
            }

            for (long from = Random.Next(1, (int)Range.StartIndex + 1), to; from <= Changes.Count; from = to)
            {
                to = Math.Min(Math.Max(from, Range.StartIndex) + Random.Next(1, 15), Changes.Count + 1);
                await WriteJournalAsync(MarkerAt(from), MarkerAt(to));
            }
        }

        private MemoryStream OpenScratch()
        {
            ScratchFiles++;
            return new MemoryStream();
        }

        private ulong TimeBefore(long index)
            => Changes.Take((int)index - 1).Select(static one => one.Time).DefaultIfEmpty().Max() + 1;

        private JournalMarker MarkerAt(long index) => new()
        {
            Index = index,
            Id = (ulong)index,
            Time = TimeBefore(index) + (ulong)index,
            Resolved = Changes.Skip((int)index - 1).Select(static one => one.Time).Append(TimeMax).Min(),
        };

        private async Task WriteJournalAsync(JournalMarker from, JournalMarker to)
        {
            JournalName name = JournalName.Create(JournalName.DirectoryOf(Timeline, 1), from, to, Random);
            using JournalFileWriter writer = new(Store, name, new() { From = from, To = to }) { PartBytes = 400 };
            for (long index = from.Index; index < to.Index; index++)
            {
                Change change = Changes[(int)index - 1];
                ArchiveRecord record = new(default, change.New) { Old = change.Old, Index = index, Time = change.Time };
                await writer.AddAsync(s_table.Id, record, default);
            }

            await writer.FinishAsync(default);
        }
    }
}
