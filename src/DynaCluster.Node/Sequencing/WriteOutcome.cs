namespace DynaCluster.Node.Sequencing;

/// <summary>The outcome of a write, or of the log entry that carries it.</summary>
internal enum WriteOutcome
{
    /// <summary>
    /// The write was decided, and everything that it read or wrote is applied, so the response may be sent.
    /// </summary>
    Applied = 1,

    /// <summary>Nothing was changed or decided, so the write is safe to retry.</summary>
    NotApplied = 2,

    /// <summary>The write may have taken effect, so it is never retried.</summary>
    Unknown = 3,
}
