using System.Runtime.CompilerServices;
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
        Memory = new MemoryShare(memory);
        Body = new RequestBody(Memory);
        Response = new ResponseWriter(Memory);
        _deadline = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
    }

    public RequestBody Body { get; }

    public ResponseWriter Response { get; }

    /// <summary>All that the request holds: its body, what is parsed and read for it, and its response.</summary>
    public MemoryShare Memory { get; }

    /// <summary>The source of the token that <see cref="Begin"/> has returned.</summary>
    public CancellationTokenSource Deadline => _deadline;

    /// <summary>Starts the deadline for one phase of the request.</summary>
    public CancellationToken Begin(TimeSpan deadline)
    {
        if (_deadline.IsCancellationRequested)
        {
            ResetDeadline(); // the previous phase has just missed its deadline
        }

        _deadline.CancelAfter(deadline);
        return _deadline.Token;
    }

    /// <summary>Releases all but the response, so that a slow client holds only that.</summary>
    public void EndWork()
    {
        Body.Reset(Limits.KeptBufferBytesMax);
        Memory.Resize(Response.ChargedBytes);
    }

    /// <summary>Charges the small buffers for as long as a transfer waits for the client.</summary>
    public ValueTask AwaitClientAsync(ValueTask transfer)
        => transfer.IsCompletedSuccessfully ? transfer : HoldBuffersAsync(transfer);

    /// <inheritdoc cref="AwaitClientAsync"/>
    public ValueTask<T> AwaitClientAsync<T>(ValueTask<T> transfer)
        => transfer.IsCompletedSuccessfully ? transfer : HoldBuffersAsync(transfer);

    public void Dispose()
    {
        _deadline.Dispose();
        Body.Reset(keptBytesMax: 0);
        Response.Dispose();
        Memory.Clear();
    }

    /// <summary>The transport has a copy of up to one kept buffer of the response.</summary>
    private MemoryShare ChargeBuffers()
    {
        MemoryShare waiting = new(Memory.Budget);
        waiting.Take(Body.UnchargedBytes + (2 * Math.Min(Response.Capacity, Limits.KeptBufferBytesMax)));
        return waiting;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask HoldBuffersAsync(ValueTask transfer)
    {
        using MemoryShare waiting = ChargeBuffers();
        await transfer;
    }

    private async ValueTask<T> HoldBuffersAsync<T>(ValueTask<T> transfer)
    {
        using MemoryShare waiting = ChargeBuffers();
        return await transfer;
    }

    private void Reset()
    {
        Body.Reset(Limits.KeptBufferBytesMax);
        Response.Reset(Limits.KeptBufferBytesMax);
        Memory.Clear();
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
