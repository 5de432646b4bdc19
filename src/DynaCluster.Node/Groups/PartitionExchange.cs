using System.Diagnostics;
using System.Threading.Channels;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Traces;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>
/// Serves the request stream from one other node. Each request is handled on arrival; responses that accumulate while a
/// message is being sent are batched into the next one.
/// </summary>
internal sealed class PartitionExchange(PartitionsServiceParts parts, ILogger log)
{
    private const int PartitionFragmentBytes = 1024 * 1024;

    /// <summary>Bounded by the requests being served.</summary>
    private readonly Channel<PartitionAnswer> _answers = Channel.CreateUnbounded<PartitionAnswer>(
        new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = true });

    private readonly RequestGate _serving = new();
    private int _activeCalls;
    private volatile bool _hasReceivedSeveral;

    /// <summary>Completes when the stream has ended and none of its requests is still being served.</summary>
    public async Task RunAsync(
        IAsyncStreamReader<PartitionCalls> requests, IServerStreamWriter<PartitionAnswers> answers,
        CancellationToken token)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task sending = SendAsync(answers, ending.Token);
        Task receiving = ReceiveAsync(requests, ending.Token);
        if (await Task.WhenAny(sending, receiving, parts.Drain.Begun) == parts.Drain.Begun)
        {
            _answers.Writer.TryWrite(new PartitionAnswer { IsStopping = true });
            await Task.WhenAny(sending, receiving);
        }

        await ending.CancelAsync(); // cancels the waits of the requests in progress
        await Task.WhenAll(IgnoreDisconnectAsync(sending), IgnoreDisconnectAsync(receiving));
        await _serving.CloseAsync();
        while (_answers.Reader.TryRead(out PartitionAnswer? unsent))
        {
            Release(unsent);
        }
    }

    private static async Task IgnoreDisconnectAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or RpcException
            or InvalidOperationException)
        {
            // The other node disconnected or this node is stopping, and the other end knows that. Writing to a stream
            // that has ended throws InvalidOperationException.
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<PartitionCalls> requests, CancellationToken token)
    {
        while (await requests.MoveNext(token))
        {
            _hasReceivedSeveral = requests.Current.Calls.Count > 1;
            foreach (PartitionCall call in requests.Current.Calls)
            {
                if (_serving.TryEnter())
                {
                    _ = ServeAsync(call, token); // counted by the gate, which is awaited; it never faults
                }
            }
        }
    }

    private async Task ServeAsync(PartitionCall call, CancellationToken token)
    {
        PartitionAnswer answer = new() { Correlation = call.Correlation };
        if (call.Request is not { } request)
        {
            // A call without a request is a ping or comes from a newer version. In the second case, the empty response
            // says that this node does not support the request.
            answer.Ping = call.Ping;
            _answers.Writer.TryWrite(answer);
            _serving.Exit();
            return;
        }

        using Activity? span = Spans.StartForwarded(call.TraceParent);
        long reservedBytes = MessageMemory.Of(request);
        using MemoryShare? memory = reservedBytes == 0 ? null : new(parts.Memory);
        bool isAdmitted = Interlocked.Increment(ref _activeCalls) <= Limits.PartitionCallsMax
            && memory?.TryTake(reservedBytes, mayUseReserve: request is TransactRequest { IsDecision: true }) != false;
        try
        {
            answer.Set(
                request,
                !isAdmitted ? request.Refused(RequestErrors.Busy())
                : (call.RelayTo == 0 ? parts.Groups : parts.Link(call.RelayTo)) is { } channel
                    ? ReserveMemory(request, await channel.SendAsync(request, token))
                    : request.Refused(RequestErrors.NotApplied()));
            _answers.Writer.TryWrite(answer);
        }
        catch (OperationCanceledException)
        {
            // The stream has ended, so no caller waits for the response.
        }
        catch (Exception fault)
        {
            log.RequestFaulted(request.Name, fault);
            answer.Set(request, request.Refused(RequestErrors.Unknown())); // a bug, so the outcome is unknown
            _answers.Writer.TryWrite(answer);
        }
        finally
        {

            Interlocked.Decrement(ref _activeCalls);
            _serving.Exit();
        }
    }

    /// <summary>
    /// Reserves memory for a response until it is sent. If the budget is used up, a read is rejected, but the response
    /// to a write is always kept. A client's page is throttled, because the router's retries would each read it again.
    /// </summary>
    private IGroupAnswer ReserveMemory(IGroupRequest request, IGroupAnswer answer)
    {
        long bytes = MessageMemory.Of(answer);
        if (bytes > 0 && !parts.Memory.TryTake(bytes))
        {
            if (request.IsRead)
            {
                (answer as IDisposable)?.Dispose();
                return request.Refused(request is RangeRequest or VectorSearchRequest
                    ? RequestErrors.Refused(ApiErrors.Throttled(new(ThrottleCause.Overload, request.Target!.Table)))
                    : RequestErrors.Busy());
            }

            parts.Memory.Take(bytes);
        }

        if (IsLargePage(answer))
        {
            parts.LargeReads.AddUnsent(1);
        }

        return answer;
    }

    private static bool IsLargePage(IGroupAnswer answer)
        => answer is RangeResponse && answer.ValueBytes > Limits.FirstPieceBytes;

    /// <summary>Releases the memory of a response that was sent or will never be sent.</summary>
    private void Release(PartitionAnswer sent)
    {
        if (sent.Answer is not { } answer)
        {
            return;
        }

        if (MessageMemory.Of(answer) is var bytes and > 0)
        {
            parts.Memory.Return(bytes);
        }

        if (IsLargePage(answer))
        {
            parts.LargeReads.AddUnsent(-1);
        }

        (answer as IDisposable)?.Dispose(); // its item may be in pooled memory
    }

    private async Task SendAsync(IServerStreamWriter<PartitionAnswers> stream, CancellationToken token)
    {
        ChannelReader<PartitionAnswer> answers = _answers.Reader;
        while (await answers.WaitToReadAsync(token))
        {
            // A response that no other is likely to follow is sent by the thread that has produced it.
            if (_hasReceivedSeveral || Volatile.Read(ref _activeCalls) > 1 || !Turns.IsPoolIdle)
            {
                await Turns.YieldToOthersAsync();
            }

            PartitionAnswers batch = new();
            PartitionAnswer? large = null;
            for (int bytes = 0; bytes < Limits.PartitionBatchBytes && answers.TryRead(out PartitionAnswer? answer);)
            {
                int size = answer.CalculateSize();
                bytes += size;
                if (size > Limits.PartitionCallBytesMax)
                {
                    large = answer; // its size ends the batch
                }
                else
                {
                    batch.Answers.Add(answer);
                }
            }

            try
            {
                await stream.WriteAsync(batch, token);
                if (large is not null)
                {
                    await SendFragmentsAsync(stream, large, token);
                }
            }
            finally
            {
                foreach (PartitionAnswer answer in batch.Answers)
                {
                    Release(answer);
                }

                if (large is not null)
                {
                    Release(large);
                }
            }
        }
    }

    /// <summary>A message above the limit would end the stream, and with it the calls of all other clients.</summary>
    private static async Task SendFragmentsAsync(
        IServerStreamWriter<PartitionAnswers> stream, PartitionAnswer answer, CancellationToken token)
    {
        for (ReadOnlyMemory<byte> rest = answer.ToByteArray(); !rest.IsEmpty;)
        {
            int length = Math.Min(rest.Length, PartitionFragmentBytes);
            AnswerFragment fragment = new()
            {
                Correlation = answer.Correlation,
                Data = UnsafeByteOperations.UnsafeWrap(rest[..length]),
                Last = length == rest.Length,
            };
            await stream.WriteAsync(new PartitionAnswers { Fragment = fragment }, token);
            rest = rest[length..];
        }
    }
}
