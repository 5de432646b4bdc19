using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using DynaCluster.Consensus;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Hosting;

/// <summary>States that were opened before their replicas, or the failures to open them. Disposing closes those that
/// were not taken. Thread-safe.</summary>
internal sealed class OpenedStates : IDisposable
{
    private readonly ConcurrentDictionary<ReplicaIdentity, Result> _results = [];

    public void Add(ReplicaIdentity replica, Func<IStorageEngine> open)
    {
        try
        {
            _results[replica] = new Result(open(), null);
        }
        catch (Exception failure)
        {
            _results[replica] = new Result(null, ExceptionDispatchInfo.Capture(failure));
        }
    }

    /// <summary>Throws what the opening threw.</summary>
    /// <returns>Null if the state was not opened ahead, or has been taken.</returns>
    public IStorageEngine? Take(ReplicaIdentity replica)
    {
        _results.TryRemove(replica, out Result result);
        result.Failure?.Throw();
        return result.Engine;
    }

    public void Dispose()
    {
        foreach (Result result in _results.Values)
        {
            result.Engine?.Dispose();
        }

        _results.Clear();
    }

    private readonly record struct Result(IStorageEngine? Engine, ExceptionDispatchInfo? Failure);
}
