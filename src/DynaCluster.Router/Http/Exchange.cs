using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Json;
using Microsoft.Extensions.ObjectPool;

namespace DynaCluster.Router.Http;

/// <summary>The pooled buffers and deadline of one request and its response.</summary>
internal sealed class Exchange : IDisposable
{
    private readonly TimeProvider _time;
    private CancellationTokenSource _deadline;

    private Exchange(TimeProvider time, MemoryBudget memory)
    {
        _time = time;
        Body = new RequestBody(memory);
        Response = new ResponseWriter(memory);
        _deadline = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
    }

    public RequestBody Body { get; }

    public ResponseWriter Response { get; }

    /// <summary>
    /// Starts the deadline for one phase of the request. Only the deadline cancels the token. A client that disconnects
    /// does not, because the operation's outcome is decided without it.
    /// </summary>
    public CancellationToken Begin(TimeSpan deadline)
    {
        if (_deadline.IsCancellationRequested)
        {
            ResetDeadline(); // the previous phase has just missed its deadline
        }

        _deadline.CancelAfter(deadline);
        return _deadline.Token;
    }

    public void Dispose()
    {
        _deadline.Dispose();
        Body.Reset(keptBytesMax: 0);
        Response.Dispose();
    }

    private void Reset()
    {
        Body.Reset(Limits.KeptBufferBytesMax);
        Response.Reset(Limits.KeptBufferBytesMax);
        ResetDeadline();
    }

    private void ResetDeadline()
    {
        if (!_deadline.TryReset())
        {
            _deadline.Dispose();
            _deadline = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _time);
        }
    }

    internal sealed class Policy(TimeProvider time, MemoryBudget memory) : PooledObjectPolicy<Exchange>
    {
        public override Exchange Create() => new(time, memory);

        public override bool Return(Exchange obj)
        {
            obj.Reset();
            return true;
        }
    }
}
