using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Journals;

/// <summary>
/// Finds the times that a clock fault has made inexact, from the markers in a group's file names. A marker that is
/// earlier than its predecessor has set the clock back. Either the clock was ahead before, or it was behind afterwards.
/// </summary>
internal sealed class ClockFaults(IEnumerable<JournalName> files)
{
    public static readonly ulong ResetLead = HybridTime.Of((long)Limits.ClockResetLead.TotalMilliseconds);

    /// <summary>A group that records writes a marker more often than this.</summary>
    private static readonly ulong s_markerGapMax = HybridTime.Of(TimeSpan.MillisecondsPerHour);

    private readonly JournalMarker[] _markers =
        [.. files.Select(static file => file.To).OrderBy(static to => to.Index)];

    /// <summary>A marker from the future is resolved past every time, although later changes are dated before it.
    /// </summary>
    /// <param name="end">The marker at which a chain ends.</param>
    public bool MayBeFromFuture(JournalMarker end) => Enumerable.Range(1, _markers.Length - 1).Any(at
        => _markers[at].Index > end.Index && _markers[at].Time < end.Time
        && _markers[at].Time + ResetLead < _markers[at - 1].Time && !WasBehind(at));

    /// <summary>Whether the clock had already shown a time before a copy began, so that the copy may be too new for it.
    /// A clock that has only jumped far past the time does not count.</summary>
    public bool WasShownBefore(ulong time, long startIndex, JournalMarker end) => _markers.Any(earlier
        => earlier.Index <= startIndex && earlier.Time > time
        && (earlier.Time - time <= s_markerGapMax || earlier.Time <= end.Time));

    /// <summary>Whether the clock jumped ahead by the size of a reset only after it, and not before.</summary>
    private bool WasBehind(int reset)
    {
        ulong size = _markers[reset - 1].Time - _markers[reset].Time - ResetLead;
        bool JumpsAt(int at) => _markers[at].Time >= _markers[at - 1].Time + size
            && _markers[at].Time > _markers[reset].Time;
        return !Enumerable.Range(1, reset - 1).Any(JumpsAt)
            && Enumerable.Range(reset + 1, _markers.Length - reset - 1).Any(JumpsAt);
    }
}
