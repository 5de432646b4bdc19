namespace DynaCluster.Consensus.Elections;

/// <summary>
/// Bounds the election rounds that one node runs at once. Without the bound, a node that has been starved of processor
/// time begins them for all groups together, and none finishes before its timeout. Thread-safe.
/// </summary>
public sealed class ElectionSlots
{
    internal const int RoundsMax = 32;

    private int _running;

    public int Running => Volatile.Read(ref _running);

    /// <param name="isRetry">Groups whose rounds fail get half of the slots, so that they cannot keep others waiting.
    /// </param>
    internal bool HasRoom(bool isRetry) => Running < (isRetry ? RoundsMax / 2 : RoundsMax);

    internal void Enter() => Interlocked.Increment(ref _running);

    internal void Exit() => Interlocked.Decrement(ref _running);
}
