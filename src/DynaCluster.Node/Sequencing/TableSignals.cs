using System.Collections.Concurrent;

namespace DynaCluster.Node.Sequencing;

/// <summary>A <see cref="ChangeSignal"/> for each table that has waiters. Thread-safe.</summary>
internal sealed class TableSignals
{
    private readonly ConcurrentDictionary<uint, ChangeSignal> _signals = new();

    /// <summary>Called with every pulse, by the apply task.</summary>
    public Action<uint>? Listener { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Completes at the table's next pulse, or earlier.</summary>
    public Task NextOf(uint table)
    {
        ChangeSignal signal = _signals.GetOrAdd(table, static _ => new ChangeSignal());
        Task next = signal.Next;
        return _signals.GetValueOrDefault(table) == signal ? next : Task.CompletedTask; // it was just forgotten
    }

    public void Pulse(uint table)
    {
        if (_signals.TryGetValue(table, out ChangeSignal? signal))
        {
            signal.Pulse();
        }

        Listener?.Invoke(table);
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
