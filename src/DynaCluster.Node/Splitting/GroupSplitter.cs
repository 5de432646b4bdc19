using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using DynaCluster.Telemetry;

namespace DynaCluster.Node.Splitting;

/// <summary>Serves a replica's split requests. Thread-safe.</summary>
/// <param name="isRebuilding">Whether the replica's store is being copied with new keys (hazard R48).</param>
internal sealed class GroupSplitter(GroupCore core, Random random, Func<bool> isRebuilding)
{
    /// <summary>The only obstacle that does not go away by itself.</summary>
    public const string TooManyIndexes = "the group has too many indexes for one log entry; delete unused tables";

    /// <summary>
    /// A smaller group splits in the middle of its range, because the size estimates of its files are too coarse.
    /// </summary>
    private const long MeasurableBytes = 1024 * 1024;

    private const int MeasuredPrefixesMax = 64;

    /// <summary>The splits that led to a group's range.</summary>
    public static IEnumerable<GroupSplit> SplitsOf(PartitionState state) => state.Meta.HasSplit
        ? MetaRecords.All(state, RecordKind.Split, GroupSplit.Parser).Select(static one => one.Record)
        : [];

    public async Task<SplitResponse> AnswerAsync(GroupSplit split)
    {
        if (split.Child == 0)
        {
            return isRebuilding()
                ? new SplitResponse { Obstacle = "a replica of the group is being encrypted with new keys" }
                : await core.Reads.RunLargeAsync(0, () => Prepare(split));
        }

        SplitResponse response = new();
        WriteOutcome outcome = await core.Sequencer.SplitAsync(epoch => Write(split, epoch, response));
        if (outcome == WriteOutcome.Applied || response.Obstacle.Length > 0)
        {
            return response;
        }

        return new() { Error = outcome == WriteOutcome.Unknown ? RequestErrors.Unknown() : RequestErrors.NotApplied() };
    }

    /// <returns>Empty if the group can split as planned.</returns>
    private string FindObstacle(GroupSplit planned, GroupMeta meta)
    {
        if (meta.RangeEpoch != planned.RangeEpoch)
        {
            return "the group has already split";
        }

        if (!core.Events.Allows(
            !meta.HasSplit || meta.Hashes == (planned.LowHash, planned.HighHash),
            $"split group {planned.Parent}", "the halves of a split add up to the group's range"))
        {
            return "the planned range is not the group's";
        }

        if (planned.Hash <= planned.LowHash || planned.Hash > planned.HighHash)
        {
            return "the hash is outside of the range";
        }

        if (!core.Log.Members.Voters.SequenceEqual(planned.Founders.Select(static one => one.ParentReplica).Order()))
        {
            return "the group's voters have changed";
        }

        return SplitCleaner.FindPosition(core.State) is not null
            ? "the group is still cleaning up after its last split"
            : "";
    }

    private byte[]? Write(GroupSplit planned, LeaderEpoch epoch, SplitResponse response)
    {
        // The index is read before the voters. If they change afterwards, the entry gets another index (hazard E9).
        GroupMeta meta = core.State.Meta;
        response.Obstacle = FindObstacle(planned, meta);
        if (response.Obstacle.Length > 0)
        {
            return null;
        }

        GroupSplit split = new(planned) { Index = meta.AppliedIndex + 1 };
        EntryHeader header =
            new(epoch.Index, epoch.LastEffect, epoch.Clock.NextCommittedAt(), epoch.Clock.HighestStamp);
        JournalMarker start = new()
        {
            Index = split.Index,
            Id = (ulong)random.Fork().NextInt64(1, long.MaxValue),
            Time = header.CommittedAt,
            Resolved = epoch.ResolvedTime, // not beyond a prepared transaction, which the child may settle (hazard E44)
        };
        byte[] entry = new SplitEntry(core, split, header, start).Write();
        if (entry.Length > Limits.WriteEffectBytesMax)
        {
            (response.Obstacle, response.ObstacleCode) = (TooManyIndexes, (uint)ErrorCode.TooManyIndexesToSplit);
            return null;
        }

        response.Split = split;
        return entry;
    }

    /// <summary>
    /// Finds the hash that halves the group's bytes. It flushes first, so that the split's checkpoint has little left
    /// to write while the group waits for it.
    /// </summary>
    private SplitResponse Prepare(GroupSplit split)
    {
        core.State.Flush();
        long BytesOf(KeyPrefix prefix, ulong high) => core.State.EstimateBytes(prefix.Between(split.LowHash, high));
        KeyPrefix[] largest = [.. KeyPrefix.FindAll(core.State).Where(one => one.Kind.OnSplit() == SplitRule.ByHash)
            .OrderByDescending(one => BytesOf(one, split.HighHash)).Take(MeasuredPrefixesMax)];
        long total = largest.Sum(one => BytesOf(one, split.HighHash));
        double ShareUpTo(ulong hash) => (double)largest.Sum(one => BytesOf(one, hash)) / total;
        (ulong low, ulong high) = (split.LowHash, split.HighHash);
        if (total < MeasurableBytes)
        {
            return new SplitResponse { MiddleHash = low + ((high - low) / 2) + 1 };
        }

        while (low < high)
        {
            ulong middle = low + ((high - low) / 2);
            (low, high) = ShareUpTo(middle) < 0.5 ? (middle + 1, high) : (low, middle);
        }

        // The hash in the middle may be that of a large item collection, which goes to the smaller side.
        (double below, double above) = (low > split.LowHash ? ShareUpTo(low - 1) : 0, 1 - ShareUpTo(low));
        return new SplitResponse { MiddleHash = Math.Max(below, above) < 0.1 ? 0 : below >= above ? low : low + 1 };
    }
}
