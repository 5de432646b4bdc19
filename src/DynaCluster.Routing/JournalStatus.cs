using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Routing;

/// <summary>How far the journals of all groups are archived.</summary>
public sealed class JournalStatus
{
    /// <summary>A null element is a group that did not respond, or that has no marker.</summary>
    private readonly JournalState?[] _groups;

    private JournalStatus(JournalState?[] groups) => _groups = groups;

    private Dictionary<uint, long> Bytes => field ??= JournalState.SumBytes(_groups);

    public static async Task<JournalStatus> ReadAsync(
        PartitionClient partitions, RecoveryState state, CancellationToken token)
    {
        while (state.ArchiveId != 0 && partitions.Map is { } map)
        {
            Outcome<JournalResponse>[] all = await Task.WhenAll(map.Owners.Select(async one
                => await partitions.AskAsync(JournalRequest.StatusOf(one.Group, one.Epoch), token)));
            if (!all.Any(static one => one.Error?.Code == ErrorCode.RangeChanged))
            {
                return new([.. all.Select(static one => one.Error is null ? one.Value.State : null)]);
            }
        }

        return new([null]);
    }

    /// <returns>LatestRestorableDateTime in Unix milliseconds: the time up to which the archive alone is enough. It is
    /// 0 while a group is unavailable, and if the earliest time is 0.</returns>
    public long LatestMs(long earliestMs) => earliestMs == 0 || _groups.Contains(null)
        ? 0
        : Math.Max(earliestMs, HybridTime.Milliseconds(_groups.Min(static group => group?.Archived.Resolved ?? 0)));

    public long BytesOf(uint table) => Bytes.GetValueOrDefault(table);

    /// <returns>The error if a group knows that the time is inexact; otherwise null.</returns>
    public ApiError? CheckExact(long timeMs, bool isExport) => FindNearestExact(timeMs) is var (before, after)
        ? ApiErrors.InexactRecoveryTime(isExport, before, after)
        : null;

    /// <returns>The error if a group knows that an end of a rewind's window is inexact; otherwise null.</returns>
    public ApiError? CheckExact(RewindJob window)
        => FindNearestExact(window.FromMs) is { } from ? ApiErrors.WindowInexact("start", from.BeforeMs, from.AfterMs)
        : FindNearestExact(window.ToMs) is { } to ? ApiErrors.WindowInexact("end", to.BeforeMs, to.AfterMs)
        : null;

    /// <returns>Null if the time itself is exact.</returns>
    private (long BeforeMs, long AfterMs)? FindNearestExact(long timeMs)
    {
        InexactInterval[] all = [.. _groups.SelectMany(static group => group?.Inexact ?? [])];
        InexactInterval? Find(long ms) => all.FirstOrDefault(
            interval => interval.Low < HybridTime.Of(ms) && HybridTime.Of(ms) <= interval.High);

        (long before, long after) = (timeMs, timeMs);
        while (Find(before) is { } interval)
        {
            before = HybridTime.Milliseconds(interval.Low);
        }

        while (Find(after) is { } interval)
        {
            after = HybridTime.Milliseconds(interval.High) + 1;
        }

        return after == timeMs ? null : (before, after);
    }
}
