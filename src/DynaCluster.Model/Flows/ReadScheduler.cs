namespace DynaCluster.Model.Flows;

/// <summary>Runs the reads that may wait for the disk. This base class runs them at once, which suits a state in
/// memory.</summary>
public class ReadScheduler
{
    private int _unsent;

    public static ReadScheduler Inline { get; } = new();

    /// <summary>The reads that wait for a thread.</summary>
    public int Waiting { get; protected set; }

    /// <summary>The reads that have left the queue.</summary>
    public long Started { get; protected set; }

    /// <summary>The large results that have been read, and wait to be sent to another node.</summary>
    public int Unsent => Volatile.Read(ref _unsent);

    public void AddUnsent(int change) => Interlocked.Add(ref _unsent, change);

    /// <summary>Whether so many reads of a table are waiting that further requests should be rejected.</summary>
    public virtual bool IsFull(uint table) => false;

    /// <param name="table">The table that the read is for, so that tables take turns; 0 for none.</param>
    public virtual Task<T> RunAsync<T>(uint table, Func<T> read) => Task.FromResult(read());
}
