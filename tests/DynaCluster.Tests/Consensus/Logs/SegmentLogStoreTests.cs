using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Consensus.Logs;

public sealed class SegmentLogStoreTests : IDisposable
{
    private const uint Group = 3;
    private const int SmallSegment = 64 * 1024;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void What_was_committed_is_there_after_a_crash()
    {
        CrashAfter(1, 100);
        using SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"]);
        Assert.Equal((1, 100), (store.Recover(Group).First, store.Recover(Group).Last));
    }

    [Fact]
    public void Read_stays_within_the_bytes_but_gives_one_entry()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, 1, 10);
        List<LogEntry> entries = [];
        store.Read(Group, 3, 10, 1, entries);
        Assert.Equal(3, Assert.Single(entries).Index);
    }

    [Fact]
    public void Reading_an_entry_that_is_not_there_is_damage()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, 1, 10);
        Assert.Throws<LogStoreException>(() => store.Read(Group, 9, 11, 1 << 20, []));
    }

    [Fact]
    public void Truncating_the_prefix_leaves_the_rest_and_other_groups()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, 1, 10);
        Append(store, 1, 10, Group + 1);
        Commit(store, batch => batch.TruncatePrefix(Group, 4));
        Assert.Equal((5, 1), (store.Recover(Group).First, store.Recover(Group + 1).First));
    }

    [Fact]
    public void Metadata_survives_the_release_of_the_segment_that_it_was_written_to()
    {
        byte[] ballot = [1, 2, 3];
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment))
        {
            Commit(store, batch => batch.SetMetadata(Group, LogMetadataKey.Ballot, ballot));
            Append(store, 1, 10, payloadBytes: SmallSegment / 4);
            Commit(store, batch => batch.TruncatePrefix(Group, 10));
            Append(store, 11, 20, payloadBytes: SmallSegment / 4);
        }

        using SegmentLogStore reopened = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment);
        Assert.Equal(ballot, reopened.ReadMetadata(Group, LogMetadataKey.Ballot));
    }

    [Fact]
    public void A_conflict_is_truncated_and_replaced_in_one_commit()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, 1, 10);
        Commit(store, batch =>
        {
            batch.TruncateSuffix(Group, 6);
            batch.Append(Group, 6, LogRecord.Create(Group, new LogEntry(6, 2, LogEntryKind.Empty, default)));
        });
        LogContents contents = store.Recover(Group);
        Assert.Equal((6, 2), (contents.Last, contents.Terms[^1].Term));
    }

    [Fact]
    public void Metadata_is_the_value_last_written()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Commit(store, batch =>
        {
            batch.SetMetadata(Group, LogMetadataKey.Ballot, "one"u8.ToArray());
            batch.SetMetadata(Group, LogMetadataKey.Ballot, "two"u8.ToArray());
        });
        Assert.Equal("two"u8.ToArray(), store.ReadMetadata(Group, LogMetadataKey.Ballot));
    }

    [Fact]
    public void Hazard11_a_torn_last_write_is_cut_off_because_nobody_was_told_of_it()
    {
        CrashAfter(1, 100);
        ChangeNewest((bytes, end) => bytes.AsSpan(end - 20, 20).Clear());
        Assert.Equal(99, LastAfterCrash());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Hazard11_A_start_reports_exactly_the_writes_that_it_discards(bool isTorn)
    {
        CrashAfter(1, 100);
        ChangeNewest((bytes, end) => bytes.AsSpan(end - 20, isTorn ? 20 : 0).Clear());

        using SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"]);
        Assert.Equal(isTorn ? 1 : 0, store.Discarded.Count);
    }

    [Theory]
    [InlineData("bit")]
    [InlineData("block")]
    [InlineData("segment")]
    public void Hazard11_A_damaged_or_missing_last_write_is_noticed_once_the_log_was_idle(string loss)
    {
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"], sync: true, SmallSegment))
        {
            Append(store, 1, 4, payloadBytes: SmallSegment / 4);
            using NodeLogThread thread = new(new NodeLog(store, static (message, _) => Assert.Fail(message)));
            string end = Path.Combine(_folder["crashed"], "end");
            Assert.True(SpinWait.SpinUntil(() => File.Exists(end), TimeSpan.FromMinutes(1)));
        }

        ChangeNewest(
            (bytes, end) => bytes.AsSpan(loss == "bit" ? (end - 1)..end : loss == "block" ? 4096.. : ..).Clear());

        Assert.Contains("last acknowledged writes", Assert.Throws<LogStoreException>(() => LastAfterCrash()).Message);
        File.Delete(Path.Combine(_folder["crashed"], "end"));
        Assert.Equal(3, LastAfterCrash());
    }

    [Fact]
    public void Hazard11_a_last_write_with_a_hole_of_zeros_is_cut_off_and_nothing_before_it()
    {
        CrashAfter(1, 100, lastBytes: 200_000);
        ChangeNewest((bytes, end) => bytes.AsSpan(end - 150_000, 50_000).Clear());
        Assert.Equal(100, LastAfterCrash());
    }

    [Fact]
    public void Hazard11_the_same_hole_before_another_write_is_refused()
    {
        CrashAfter(1, 100, lastBytes: 200_000, behind: 1);
        ChangeNewest((bytes, end) => bytes.AsSpan(end - 150_000, 50_000).Clear());
        Assert.Equal(LogStoreFault.Damaged, Refusal().Fault);
    }

    [Fact]
    public void Hazard11_damage_in_the_middle_of_the_log_is_refused()
    {
        CrashAfter(1, 100);
        ChangeNewest((bytes, end) => bytes[end / 2] ^= 0x10);
        Assert.Equal(LogStoreFault.Damaged, Refusal().Fault);
    }

    [Fact]
    public void Hazard11_a_damaged_head_before_entries_is_refused()
    {
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"], sync: true, SmallSegment))
        {
            Append(store, 1, 1000);
        }

        ChangeNewest((bytes, _) => bytes[20] ^= 1);
        Assert.Equal(LogStoreFault.Damaged, Refusal().Fault);
    }

    [Fact]
    public void Hazard11_a_damaged_head_is_refused_also_when_all_earlier_segments_are_superfluous()
    {
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"], sync: true, SmallSegment))
        {
            Append(store, 1, 5000);
            Commit(store, batch => batch.TruncatePrefix(Group, 5000));
            Append(store, 5001, 5001, payloadBytes: SmallSegment - 8192); // begins a segment, the others give room back
        }

        ChangeNewest((bytes, _) => bytes[20] ^= 1);
        Assert.Equal(LogStoreFault.Damaged, Refusal().Fault);
    }

    [Fact]
    public void Hazard11_a_lost_segment_is_refused()
    {
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"], sync: true, SmallSegment))
        {
            Append(store, 1, 1000);
        }

        File.Delete(Directory.EnumerateFiles(_folder["crashed"], "*.log").Order().First());
        Assert.Equal(LogStoreFault.Damaged, Refusal().Fault);
    }

    [Fact]
    public void Hazard11_torn_tails_of_several_crashes_are_cut_off_and_lose_nothing_else()
    {
        string folder = _folder["life0"];
        long last = 0;
        for (int life = 1; life <= 6; life++)
        {
            string next = _folder[$"life{life}"];
            using (SegmentLogStore store = SegmentLogStore.Open(folder))
            {
                Assert.Equal(last, store.Recover(Group).Last);
                Append(store, last + 1, last + 10);
                TemporaryFolder.Copy(folder, next);
            }

            ChangeNewest(next, (bytes, end) => bytes.AsSpan(end - (life * 7), life * 7).Clear());
            (folder, last) = (next, last + 9);
        }
    }

    [Fact]
    public void A_crash_while_the_folder_is_made_leaves_nothing_in_the_way()
    {
        Directory.CreateDirectory(_folder["log.new"]);
        File.WriteAllText(Path.Combine(_folder["log.new"], "000000.log"), "half");
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, 1, 1);
        Assert.Equal(1, store.Recover(Group).Last);
    }

    [Fact]
    public void A_commit_larger_than_a_segment_gets_a_larger_one()
    {
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: true, SmallSegment))
        {
            Append(store, 1, 1);
            Append(store, 2, 2, payloadBytes: 5 * SmallSegment);
            Append(store, 3, 3);
        }

        using SegmentLogStore again = SegmentLogStore.Open(_folder["log"], sync: true, SmallSegment);
        Assert.Equal(3, again.Recover(Group).Last);
    }

    [Fact]
    public void Hazard24_a_group_that_writes_little_holds_up_nobodys_room()
    {
        const int turns = 200;
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment))
        {
            for (int turn = 0; turn < turns; turn++)
            {
                Append(store, turn + 1, turn + 1);
                Append(store, (turn * 100) + 1, (turn * 100) + 100, Group + 1, payloadBytes: 500);
                Commit(store, batch => batch.TruncatePrefix(Group + 1, (turn * 100) + 50));
                store.Tidy();
            }

            Assert.InRange(Directory.EnumerateFiles(_folder["log"], "*.log").Count(), 1, 12);
        }

        using SegmentLogStore again = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment);
        Assert.Equal((1, turns), (again.Recover(Group).First, again.Recover(Group).Last));
    }

    [Fact]
    public void Hazard24_tidying_comes_to_an_end_where_the_heads_of_small_entries_take_much_of_the_room()
    {
        const int commits = 6000;
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment);
        for (int commit = 0; commit < commits; commit++)
        {
            Commit(store, batch =>
            {
                AddSmall(batch, Group, (commit * 6) + 1, 6);
                AddSmall(batch, Group + 1, (commit * 4) + 1, 4);
            });
        }

        Commit(store, batch => batch.TruncatePrefix(Group + 1, commits * 4));
        for (int turn = 0; turn < 200; turn++)
        {
            store.Tidy();
        }

        long moved = store.MovedBytes;
        store.Tidy();
        Assert.Equal(moved, store.MovedBytes);
    }

    [Fact]
    public void The_segments_of_a_long_tail_are_deleted_without_further_writes_and_outside_commits()
    {
        int Files() => Directory.EnumerateFiles(_folder["log"], "*.log").Count();
        using (SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment))
        {
            long last = FillSegments(store, 60, () => { });
            int before = Files();
            Commit(store, batch => batch.TruncatePrefix(Group, last - 1));
            store.Tidy();
            Assert.Equal(before + 1 - SegmentLogStore.LogSegmentsDeletedMax, Files());
            store.Release(toleratedBytes: 0, filesMax: 4);
            Assert.Equal(before + 1 - SegmentLogStore.LogSegmentsDeletedMax - 4, Files());
        }

        // A start takes the files that were not deleted yet for spare segments.
        using SegmentLogStore again = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment);
        again.Tidy();
        again.Release(toleratedBytes: 0, int.MaxValue);
        Assert.InRange(Files(), 2, 3 + SegmentLogStore.LogSegmentsSpare);
        Assert.Equal(again.Recover(Group).First, again.Recover(Group).Last);
    }

    [Fact]
    public void Sparse_segments_are_rewritten_only_when_their_space_is_no_longer_tolerated()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"], sync: false, SmallSegment);
        long kept = 0;
        long last = FillSegments(store, 60, () => Append(store, ++kept, kept, Group + 1));
        Commit(store, batch => batch.TruncatePrefix(Group, last));
        store.Release(toleratedBytes: 70L * SmallSegment, filesMax: 0);
        store.Tidy();
        Assert.Equal(0, store.MovedBytes);
        for (int round = 0; round < 100 && store.Release(toleratedBytes: 0, int.MaxValue); round++)
        {
            store.Tidy();
        }

        Assert.False(store.Release(toleratedBytes: 0, int.MaxValue));
        Assert.InRange(Directory.EnumerateFiles(_folder["log"], "*.log").Count(), 1, 20);
    }

    [Fact]
    public void A_newer_format_is_refused_with_what_to_do()
    {
        CrashAfter(1, 1);
        ChangeNewest((bytes, _) => bytes[8] = 2);
        Assert.Equal(LogStoreFault.NewerFormat, Refusal().Fault);
    }

    [Fact]
    public void A_folder_in_use_is_refused_with_what_to_do()
    {
        using SegmentLogStore open = SegmentLogStore.Open(_folder["crashed"]);
        Assert.Equal(LogStoreFault.InUse, Refusal().Fault);
    }

    [Fact]
    public void A_folder_that_cannot_be_made_is_refused_as_the_devices_fault()
    {
        File.WriteAllText(_folder["crashed"], "a file");
        Assert.Equal(LogStoreFault.Device, Refusal().Fault);
    }

    private static void Commit(SegmentLogStore store, Action<LogBatch> fill)
    {
        LogBatch batch = new();
        fill(batch);
        store.CommitAsync(batch).AsTask().GetAwaiter().GetResult();
    }

    /// <returns>The last index.</returns>
    private static long FillSegments(SegmentLogStore store, int segments, Action between)
    {
        long last = 0;
        while (store.WrittenBytes < (long)segments * SmallSegment)
        {
            Append(store, last + 1, last += 10, payloadBytes: 500);
            between();
        }

        return last;
    }

    private static void AddSmall(LogBatch batch, uint group, long first, int count)
    {
        for (long index = first; index < first + count; index++)
        {
            LogEntry entry = new(index, 1, LogEntryKind.Application, new byte[20]);
            batch.Append(group, index, LogRecord.Create(group, entry));
        }
    }

    private static void Append(
        SegmentLogStore store, long first, long last, uint group = Group, int payloadBytes = 100)
    {
        byte[] payload = new byte[payloadBytes];
        payload.AsSpan().Fill(7);
        for (long index = first; index <= last; index++)
        {
            LogEntry entry = new(index, 1, LogEntryKind.Application, payload);
            Commit(store, batch => batch.Append(group, index, LogRecord.Create(group, entry)));
        }
    }

    /// <param name="lastBytes">Payload of one more entry, which no single write of the file system holds.</param>
    /// <param name="behind">Entries behind that.</param>
    private void CrashAfter(long first, long last, int lastBytes = 0, int behind = 0)
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["log"]);
        Append(store, first, last);
        if (lastBytes > 0)
        {
            Append(store, last + 1, last + 1, payloadBytes: lastBytes);
            Append(store, last + 2, last + 1 + behind);
        }

        TemporaryFolder.Copy(_folder["log"], _folder["crashed"]);
    }

    private long LastAfterCrash()
    {
        using SegmentLogStore store = SegmentLogStore.Open(_folder["crashed"]);
        return store.Recover(Group).Last;
    }

    private void ChangeNewest(Action<byte[], int> change) => ChangeNewest(_folder["crashed"], change);

    /// <param name="change">Gets the bytes, and where the last that is not zero ends.</param>
    private static void ChangeNewest(string folder, Action<byte[], int> change)
    {
        string newest = Directory.EnumerateFiles(folder, "*.log").MaxBy(
            static file => BitConverter.ToInt64(File.ReadAllBytes(file), 16))!; // a log has a segment
        byte[] bytes = File.ReadAllBytes(newest);
        change(bytes, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        File.WriteAllBytes(newest, bytes);
    }

    private LogStoreException Refusal()
        => Assert.Throws<LogStoreException>(() => SegmentLogStore.Open(_folder["crashed"]).Dispose());
}
