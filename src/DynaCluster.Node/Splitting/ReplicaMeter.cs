using DynaCluster.Model.Topology;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Splitting;

/// <summary>Measures a replica's size and load. Thread-safe.</summary>
internal sealed class ReplicaMeter
{
    /// <summary>
    /// Requests per second. Below this rate, the samples are too old to show which hashes have the load.
    /// </summary>
    private const double LocatedRateMin = 100;

    private static readonly TimeSpan s_ageMax = TimeSpan.FromSeconds(1);

    private readonly GroupCore _core;
    private readonly SmoothedRate _requests;
    private readonly SmoothedRate _busy;
    private ulong _sweptEpoch = PartitionMap.FoundingEpoch;
    private volatile Measurement? _last;

    public ReplicaMeter(GroupCore core)
    {
        _core = core;
        _requests = new(core.Time, () => Heat.Requests);
        _busy = new(core.Time, () => core.Sequencer.Busy.Total.TotalSeconds);
    }

    public GroupHeat Heat { get; } = new();

    /// <summary>The caller must keep the replica open.</summary>
    public ReplicaLoad Measure(SpaceReclaimer? reclaimer)
    {
        if (_last is not { Load.IsCleaning: false } last || last.Load.RangeEpoch != _core.State.Meta.RangeEpoch
            || _core.Time.GetElapsedTime(last.At) > s_ageMax)
        {
            _last = last = new(_core.Time.GetTimestamp(), MeasureNow(reclaimer));
        }

        return last.Load.Clone();
    }

    private ReplicaLoad MeasureNow(SpaceReclaimer? reclaimer)
    {
        PartitionState state = _core.State;
        GroupMeta meta = state.Meta;
        if (_sweptEpoch != meta.RangeEpoch && SplitCleaner.FindPosition(state) is null)
        {
            _sweptEpoch = meta.RangeEpoch;
        }

        ReplicaLoad load = new()
        {
            RangeEpoch = meta.RangeEpoch,
            IsCleaning = _sweptEpoch != meta.RangeEpoch || reclaimer?.IsDone(meta.RangeEpoch) == false,
            Bytes = state.MeasureBytes(),
            ItemBytes = state.FileBytes(ColumnFamily.Items) + state.FileBytes(ColumnFamily.LocalIndex),
            RequestsPerSecond = _requests.PerSecond(),
            Busy = _busy.PerSecond(),
        };
        if (load.RequestsPerSecond >= LocatedRateMin)
        {
            (load.MedianHash, load.HotHash) = Heat.Locate(meta);
        }

        return load;
    }

    private sealed record Measurement(long At, ReplicaLoad Load);
}
