using CsCheck;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Log;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>Any commits of several groups, tidying, and power losses in which any sectors of the last write are
/// missing: the log equals a model that is a dictionary, up to that write.</summary>
public sealed class SegmentLogModelTests
{
    private const int Groups = 3;
    private const int SegmentBytes = 32 * 1024;
    private const int SectorBytes = 512;
    private const int ValueBytes = 700; // so that a segment's head has several sectors
    private const int CommitsMax = 120;
    private const int HeadBytes = 40;
    private const int HeadLengthOffset = 12;

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Hazard11_the_log_is_what_was_committed_after_any_power_losses()
        => Gen.Int.Sample(seed => Run(new Random(seed), rotates: false), iter: 20, threads: 1);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void HazardR21_so_it_is_while_encryption_begins_and_its_keys_rotate()
        => Gen.Int.Sample(seed => Run(new Random(seed), rotates: true), iter: 20, threads: 1);

    /// <summary>With this seed, two power losses tear the header of one file, and a commit lies between them.</summary>
    [Fact]
    public void Hazard11_two_torn_headers_do_not_add_up_to_an_outdated_one() => Run(new Random(100731), rotates: true);

    private static void Run(Random random, bool rotates)
    {
        using TemporaryFolder folder = new();
        int life = 0;
        NodeKeys keys = new(folder.Path, new MasterKeys([GcmCipher.NewKey()]));
        SegmentLogStore store = SegmentLogStore.Open(folder["0"], sync: false, SegmentBytes, keys);
        MemoryLogStore model = new();
        try
        {
            for (int commit = 0; commit < CommitsMax; commit++)
            {
                if (random.Next(12) == 0)
                {
                    string before = folder[$"{life}"];
                    string after = folder[$"{++life}"];
                    TemporaryFolder.Copy(before, after);
                    LogBatch last = Batch(model, random);
                    MemoryLogStore ahead = Copy(model);
                    ahead.CommitAsync(last).AsTask().GetAwaiter().GetResult();
                    store.CommitAsync(last).AsTask().GetAwaiter().GetResult();
                    KeepSomeSectors(before, after, random);
                    store.Dispose();
                    Directory.Delete(before, recursive: true);
                    store = SegmentLogStore.Open(after, sync: false, SegmentBytes, keys);
                    model = Same(ahead, store) ? ahead : model;
                    Assert.True(Same(model, store), "neither with the last commit nor without it");
                }

                LogBatch batch = Batch(model, random);
                store.CommitAsync(batch).AsTask().GetAwaiter().GetResult();
                model.CommitAsync(batch).AsTask().GetAwaiter().GetResult();
                if (rotates && random.Next(4) == 0)
                {
                    store.Renew();
                    keys.AdvanceTo(random.Next(6) == 0 ? keys.CurrentGeneration() + 1 : 0);
                }

                if (random.Next(5) == 0)
                {
                    store.Tidy();
                }
            }

            Assert.True(Same(model, store));
        }
        finally
        {
            store.Dispose();
        }
    }

    /// <summary>A power loss during the last commit: of the sectors that its last write changed any may have got to the
    /// disk. A segment that was begun for it has its head synced before the rest is written.</summary>
    private static void KeepSomeSectors(string written, string kept, Random random)
    {
        bool tearsHead = random.Next(2) == 0;
        foreach (string file in Directory.EnumerateFiles(written, "*.log"))
        {
            string target = Path.Combine(kept, Path.GetFileName(file));
            byte[] now = File.ReadAllBytes(file);
            byte[] disk = File.Exists(target) ? File.ReadAllBytes(target) : new byte[now.Length];
            int head = now.AsSpan(0, HeadBytes).SequenceEqual(disk.AsSpan(0, HeadBytes))
                ? 0
                : HeadBytes + BitConverter.ToInt32(now, HeadLengthOffset);
            if (head > 0 && tearsHead)
            {
                now.AsSpan(head).Clear(); // nothing was written behind it yet
            }

            for (int at = 0; at < now.Length; at += SectorBytes)
            {
                bool isHead = at < head;
                if (head > 0 && isHead != tearsHead ? isHead : random.Next(2) == 0)
                {
                    now.AsSpan(at, SectorBytes).CopyTo(disk.AsSpan(at));
                }
            }

            File.WriteAllBytes(target, disk);
        }
    }

    /// <summary>What a group log may ask for: entries behind the last, a cut in front, a replaced tail, a
    /// value.</summary>
    private static LogBatch Batch(MemoryLogStore model, Random random)
    {
        LogBatch batch = new();
        uint group = (uint)random.Next(Groups);
        LogContents contents = model.Recover(group);
        long next = contents.Last + 1;
        long term = contents.Terms.Count == 0 ? 1 : contents.Terms[^1].Term;
        switch (random.Next(8))
        {
            case 0 when contents.Last > 0:
                batch.TruncatePrefix(group, random.NextInt64(contents.First, contents.Last));
                byte[] value = new byte[ValueBytes];
                random.NextBytes(value);
                batch.SetMetadata(group, LogMetadataKey.Start, value);
                return batch;
            case 1 when contents.Last > contents.First:
                next = random.NextInt64(contents.First + 1, contents.Last + 1);
                term++;
                batch.TruncateSuffix(group, next);
                break;
        }

        for (int more = random.Next(1, 6); more > 0; more--, next++)
        {
            byte[] payload = new byte[random.Next(3000)];
            random.NextBytes(payload);
            LogEntry entry = new(next, term, LogEntryKind.Application, payload);
            batch.Append(group, next, LogRecord.Create(group, entry));
        }

        return batch;
    }

    private static bool Same(ILogStore model, ILogStore store)
        => Enumerable.Range(0, Groups).All(group => Same(model, store, (uint)group));

    private static bool Same(ILogStore model, ILogStore store, uint group)
        => Read(model, group).SequenceEqual(Read(store, group))
            && (model.ReadMetadata(group, LogMetadataKey.Start) ?? []).SequenceEqual(
                store.ReadMetadata(group, LogMetadataKey.Start) ?? []);

    private static List<(long Index, long Term, string Payload)> Read(ILogStore store, uint group)
    {
        LogContents contents = store.Recover(group);
        List<LogEntry> entries = [];
        if (contents.Last > 0)
        {
            store.Read(group, contents.First, contents.Last, int.MaxValue, entries);
        }

        return [.. entries.Select(static e => (e.Index, e.Term, Convert.ToHexString(e.Payload.Span)))];
    }

    private static MemoryLogStore Copy(MemoryLogStore store)
    {
        MemoryLogStore copy = new();
        LogBatch batch = new();
        for (uint group = 0; group < Groups; group++)
        {
            LogContents contents = store.Recover(group);
            List<LogEntry> entries = [];
            if (contents.Last > 0)
            {
                store.Read(group, contents.First, contents.Last, int.MaxValue, entries);
            }

            entries.ForEach(entry => batch.Append(group, entry.Index, LogRecord.Create(group, entry)));
            if (store.ReadMetadata(group, LogMetadataKey.Start) is { } start)
            {
                batch.SetMetadata(group, LogMetadataKey.Start, start);
            }
        }

        copy.CommitAsync(batch).AsTask().GetAwaiter().GetResult();
        return copy;
    }
}
