using System.Buffers;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// A stream that another node opened to this node. Dispatches its requests to the groups and sends their responses.
/// </summary>
internal sealed class InboundLink
{
    /// <summary>The bytes of received messages that frames in progress may retain. Beyond this, frames are copied, so
    /// that each retains only its own bytes.</summary>
    private const int LinkRetainedBytesMax = 32 * 1024 * 1024;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly GroupInboxes _groups;
    private readonly OutgoingFrames _replies;
    private readonly LinkScope _scope;

    public InboundLink(LinkScope scope, GroupInboxes groups)
    {
        _scope = scope;
        _groups = groups;
        _replies = new OutgoingFrames(scope);
    }

    /// <summary>Completes when the connection has ended.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Runs until the stream ends. If a fault ended it, the task throws that fault.</summary>
    public async Task RunAsync(PeerConnection connection, Func<Task> accept, CancellationToken token)
    {
        try
        {
            await accept();
            await FrameExchange.RunAsync(connection, _replies, Receive, token);
        }
        finally
        {
            _ended.SetResult();
        }
    }

    /// <summary>Closes the stream and waits until its receive loop has ended.</summary>
    public async Task CloseAsync()
    {
        _replies.Close();
        await _ended.Task;
    }

    public void Reply<TBody>(FrameRoute route, FrameKind kind, ulong correlation, TBody body)
        where TBody : IFrameBody
        => Reply(new FrameHeader(_scope.Cluster, route, kind, correlation), body);

    private void Reply<TBody>(in FrameHeader header, TBody body)
        where TBody : IFrameBody
    {
        if (header.Correlation != FrameHeader.NoResponse && !_replies.TryAdd(header, body))
        {
            _scope.Counters.ReplyDropped();
        }
    }

    private void Receive(FrameBatch batch)
    {
        ReadOnlyMemory<byte> rest = batch.Memory;
        int frames = 0;
        while (!rest.IsEmpty)
        {
            var header = FrameHeader.Read(rest.Span, out int length);
            Receive(header, batch, rest[FrameHeader.EncodedBytes..length]);
            rest = rest[length..];
            frames++;
        }

        _scope.Counters.Received(frames, batch.Length);
    }

    private void Receive(in FrameHeader header, FrameBatch batch, ReadOnlyMemory<byte> body)
    {
        if (header.Kind == FrameKind.Confirm)
        {
            RespondToConfirms(header, body.Span);
            return;
        }

        RefusalReason refusal = CheckAndPost(header, batch, body);
        if (refusal != RefusalReason.None)
        {
            // The response keeps the caller's cluster id, even a foreign one, because the caller accepts no other.
            _scope.Counters.Refused();
            Reply(
                header with { Kind = FrameKind.Refusal, Route = header.Route.Back }, new RefusalBody(refusal));
        }
    }

    private RefusalReason CheckAndPost(in FrameHeader header, FrameBatch batch, ReadOnlyMemory<byte> body)
    {
        if (header.Cluster != _scope.Cluster)
        {
            return RefusalReason.OtherCluster;
        }

        return IsRequest(header.Kind) ? Post(header, batch, body) : RefusalReason.UnknownKind;
    }

    private static bool IsRequest(FrameKind kind)
        => kind is FrameKind.Vote or FrameKind.PreVote or FrameKind.AppendEntries or FrameKind.TimeoutNow
            or FrameKind.TransferLeadership or FrameKind.InstallSnapshot or FrameKind.Heartbeat;

    private RefusalReason Post(in FrameHeader header, FrameBatch batch, ReadOnlyMemory<byte> body)
    {
        if (_scope.Retained.Count <= LinkRetainedBytesMax)
        {
            batch.Retain();
            return PostOwned(new InboundFrame(this, header, batch, body));
        }

        FrameBatch copy = new(body.Length);
        body.Span.CopyTo(copy.Add(body.Length));
        return PostOwned(new InboundFrame(this, header, copy, copy.Memory));
    }

    private RefusalReason PostOwned(in InboundFrame frame)
    {
        RefusalReason refusal = _groups.Post(frame);
        if (refusal != RefusalReason.None)
        {
            frame.Release();
        }

        return refusal;
    }

    private void RespondToConfirms(in FrameHeader header, ReadOnlySpan<byte> questions)
    {
        int count = questions.Length / ConfirmRequest.EncodedBytes;
        byte[] answers = ArrayPool<byte>.Shared.Rent(count * ConfirmRequest.AnswerBytes);
        Span<byte> rest = answers.AsSpan();
        for (int i = 0; i < count; i++)
        {
            var question = ConfirmRequest.Read(questions[(i * ConfirmRequest.EncodedBytes)..]);
            RefusalReason reason = header.Cluster != _scope.Cluster ? RefusalReason.OtherCluster : _groups.Confirm(
                question);
            question.WriteAnswer(rest, reason);
            rest = rest[ConfirmRequest.AnswerBytes..];
            if (reason is not (RefusalReason.None or RefusalReason.HigherTerm))
            {
                _scope.Counters.Refused();
            }
        }

        Reply(
            header with { Kind = FrameKind.ConfirmReply, Route = header.Route.Back },
            new EncodedBody(answers.AsMemory(0, count * ConfirmRequest.AnswerBytes)));
        ArrayPool<byte>.Shared.Return(answers);
    }
}
