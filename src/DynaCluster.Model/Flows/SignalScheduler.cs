namespace DynaCluster.Model.Flows;

/// <summary>A thread on which the waiters of some <see cref="AsyncSignal"/>s continue.</summary>
public abstract class SignalScheduler
{
    /// <summary>Whether the caller runs on that thread.</summary>
    public abstract bool IsCurrent { get; }

    /// <summary>Calls <see cref="AsyncSignal.Resume"/> once, after this method has returned or on another thread.
    /// </summary>
    public abstract void Post(AsyncSignal signal);
}
