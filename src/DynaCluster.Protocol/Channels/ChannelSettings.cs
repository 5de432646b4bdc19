namespace DynaCluster.Protocol.Channels;

/// <summary>The settings of a gRPC channel that vary by caller. The defaults are those of gRPC and HTTP/2.</summary>
public sealed record ChannelSettings
{
    /// <summary>The connect timeout. By default, only the caller limits the time.</summary>
    public TimeSpan ConnectDuration { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>A ping is sent after nothing has been received for this long. By default, none is sent.</summary>
    public TimeSpan PingDelay { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>The connection is closed if a ping gets no response for this long.</summary>
    public TimeSpan PingDuration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Whether idle connections are pinged too, so that the next call does not use a dead one.</summary>
    public bool PingsAtRest { get; init; }

    /// <summary>The HTTP/2 receive window of each call.</summary>
    public int WindowBytes { get; init; } = 65_535;

    public int ReceiveBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Null for no limit.</summary>
    public int? SendBytesMax { get; init; }

    /// <summary>The limit on a response's headers and trailers, in units of 1,024 bytes.</summary>
    public int HeaderKilobytesMax { get; init; } = 64;

    /// <summary>Whether calls beyond one connection's limit open more connections, which stay open when idle.</summary>
    public bool HasManyCalls { get; init; }

    /// <summary>Whether calls carry the trace context of the calling application.</summary>
    public bool PassesTraces { get; init; }

    /// <summary>For a single request stream: the channel connects immediately or fails, and never reconnects. Otherwise
    /// gRPC connects with its own backoff, and HTTP/2 retries a stream rejected by a closing server on a new connection
    /// while gRPC still writes to the old one. The stream looks healthy until its first message is lost.</summary>
    public bool ConnectsOnce { get; init; }

    /// <summary>The run of the calling node, which every call names in a header; 0 for other callers.</summary>
    public ulong Run { get; init; }

    /// <summary>Null for plaintext.</summary>
    public ChannelTls? Tls { get; init; }

    /// <summary>Null if calls are not signed. Plaintext calls to another machine are never signed, because an
    /// eavesdropper could reuse the signature for other messages.</summary>
    public CallSigning? Signing { get; init; }
}
