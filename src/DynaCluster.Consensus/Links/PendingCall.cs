using System.Threading.Tasks.Sources;

namespace DynaCluster.Consensus.Links;

/// <summary>A call that is waiting for its response. The object is reused after its result has been consumed.</summary>
internal sealed class PendingCall : IValueTaskSource<PeerReply>
{
    private readonly PendingCalls _owner;
    private readonly uint _slot;
    private ManualResetValueTaskSourceCore<PeerReply> _core = new() { RunContinuationsAsynchronously = true };
    private uint _generation;
    private CancellationTokenRegistration _cancelling;
    private CancellationToken _token;

    public PendingCall(PendingCalls owner, uint slot)
    {
        _owner = owner;
        _slot = slot;
        Timer = owner.CreateTimer(this);
    }

    /// <summary>Identifies this use of the slot, so that a response to an earlier use does not match.</summary>
    public ulong Correlation => ((ulong)_generation << 32) | _slot;

    /// <summary>The owner's lock guards this property and the mutable ones below it.</summary>
    public bool IsWaiting { get; private set; }

    public bool ContinuesInline
    {
        set => _core.RunContinuationsAsynchronously = !value;
    }

    public FrameRoute Route { get; private set; }

    public long Deadline { get; private set; }

    public ITimer Timer { get; }

    /// <summary>The timestamp at which the timer fires next, or long.MaxValue if it is not set.</summary>
    public long FiresAt { get; set; } = long.MaxValue;

    public ValueTask<PeerReply> Outcome => new(this, _core.Version);

    public void Begin(FrameRoute route, long deadline)
    {
        _generation = unchecked(_generation + 1);
        Route = route;
        Deadline = deadline;
        IsWaiting = true;
    }

    /// <summary>
    /// Makes the token cancel the call. Must not be called under the owner's lock, because a token that is already
    /// cancelled ends the call synchronously.
    /// </summary>
    public void RegisterCancellation(CancellationToken token)
    {
        _token = token;
        _cancelling = token.UnsafeRegister(static state => ((PendingCall)state!).Cancel(), this); // passed as state
    }

    public void End() => IsWaiting = false;

    public void SetOutcome(in PeerReply reply) => _core.SetResult(reply);

    PeerReply IValueTaskSource<PeerReply>.GetResult(short token)
    {
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _cancelling.Dispose(); // a late cancellation must not affect the next use
            _cancelling = default;
            _core.Reset();
            _owner.Return(this);
        }
    }

    ValueTaskSourceStatus IValueTaskSource<PeerReply>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<PeerReply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        => _core.OnCompleted(continuation, state, token, flags);

    private void Cancel()
    {
        if (_owner.TryEnd(this))
        {
            _core.SetException(new OperationCanceledException(_token));
        }
    }
}
