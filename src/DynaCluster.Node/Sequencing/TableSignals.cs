using System.Collections.Concurrent;

namespace DynaCluster.Node.Sequencing;

/// <summary>A <see cref="ChangeSignal"/> for each table that has waiters. Thread-safe.</summary>
internal sealed class TableSignals
{
    private readonly ConcurrentDictionary<uint, ChangeSignal> _signals = new();

    public ChangeSignal Of(uint table) => _signals.GetOrAdd(table, static _ => new ChangeSignal());

    public void Pulse(uint table)
    {
        if (_signals.TryGetValue(table, out ChangeSignal? signal))
        {
            signal.Pulse();
        }
    }

    /// <summary>
    /// Removes a table's signal when a waiter no longer needs it. Any remaining waiters wake up, check again and get a
    /// new signal.
    /// </summary>
    public void Forget(uint table)
    {
        if (_signals.TryRemove(table, out ChangeSignal? signal))
        {
            signal.Pulse();
        }
    }
}
