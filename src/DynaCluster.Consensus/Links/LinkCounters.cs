namespace DynaCluster.Consensus.Links;

/// <summary>Counters for a node's links since startup, covering requests and responses in both directions.</summary>
public sealed class LinkCounters
{
    private long _framesSent;
    private long _bytesSent;
    private long _messagesSent;
    private long _framesReceived;
    private long _bytesReceived;
    private long _connects;
    private long _framesRefused;
    private long _repliesDropped;

    public long FramesSent => Interlocked.Read(ref _framesSent);

    public long BytesSent => Interlocked.Read(ref _bytesSent);

    /// <summary>The stream messages sent. Each one carries all frames that were waiting.</summary>
    public long MessagesSent => Interlocked.Read(ref _messagesSent);

    public long FramesReceived => Interlocked.Read(ref _framesReceived);

    public long BytesReceived => Interlocked.Read(ref _bytesReceived);

    /// <summary>The connections that this node opened.</summary>
    public long Connects => Interlocked.Read(ref _connects);

    /// <summary>The incoming frames that this node rejected, including responses that were invalid.</summary>
    public long FramesRefused => Interlocked.Read(ref _framesRefused);

    /// <summary>The responses that were dropped because the queue was full or the connection was closed.</summary>
    public long RepliesDropped => Interlocked.Read(ref _repliesDropped);

    internal void Sent(FrameBatch batch)
    {
        Interlocked.Add(ref _framesSent, batch.Frames);
        Interlocked.Add(ref _bytesSent, batch.Length);
        Interlocked.Increment(ref _messagesSent);
    }

    internal void Received(int frames, int bytes)
    {
        Interlocked.Add(ref _framesReceived, frames);
        Interlocked.Add(ref _bytesReceived, bytes);
    }

    internal void Connected() => Interlocked.Increment(ref _connects);

    internal void Refused() => Interlocked.Increment(ref _framesRefused);

    internal void ReplyDropped() => Interlocked.Increment(ref _repliesDropped);
}
