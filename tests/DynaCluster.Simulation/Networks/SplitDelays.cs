using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Networks;

/// <summary>Delays requests around a split, so that they arrive after it or overtake each other. A split takes
/// milliseconds, so the other faults rarely hit one.</summary>
public sealed class SplitDelays(SimulatedWorld world)
{
    private readonly Dictionary<Type, bool> _isDelayed = [];
    private long _until;

    /// <summary>For this long, a new random third of the kinds of requests is delayed.</summary>
    public void Begin(TimeSpan duration)
    {
        _isDelayed.Clear();
        _until = world.Now + duration.Ticks;
    }

    public TimeSpan DelayOf(IGroupRequest request)
    {
        if (world.Now >= _until || request is SplitRequest)
        {
            return TimeSpan.Zero;
        }

        _isDelayed.TryAdd(request.GetType(), world.Random.Next(3) == 0);
        return _isDelayed[request.GetType()] ? 2 * world.Random.NextDouble() * Limits.TransactionPatience : default;
    }
}
