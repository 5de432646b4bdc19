namespace DynaCluster.Protocol.Channels;

/// <summary>The settings of a gRPC channel that vary by caller. The defaults are those of gRPC and HTTP/2.</summary>
public sealed record ChannelSettings
{
    /// <summary>How long connecting may take; else its caller bounds the time.</summary>
    public TimeSpan ConnectDuration { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Without anything received for so long a ping is sent; else none is.</summary>
    public TimeSpan PingDelay { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Without an answer to the ping for so long the connection is given up.</summary>
    public TimeSpan PingDuration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Pings are sent without a call, too: the next one finds no connection that died meanwhile.</summary>
    public bool PingsAtRest { get; init; }

    /// <summary>What each call lets be on the way to this end.</summary>
    public int WindowBytes { get; init; } = 65_535;

    public int ReceiveBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Null: no bound.</summary>
    public int? SendBytesMax { get; init; }

    /// <summary>Headers and trailers of an answer, in units of 1,024 bytes.</summary>
    public int HeaderKilobytesMax { get; init; } = 64;

    /// <summary>More calls at once than one connection takes get another one, and all stay open while they rest.
    /// </summary>
    public bool HasManyCalls { get; init; }

    /// <summary>Calls carry the trace of the application that makes them.</summary>
    public bool PassesTraces { get; init; }

    /// <summary>For one stream of requests: it connects at once or fails, and never again. Else gRPC connects with
    /// pauses of its own, and HTTP/2 repeats a stream that a closing server sent away on a new connection while gRPC
    /// goes on writing to the old one: the stream looks sound until its first message is lost.</summary>
    public bool ConnectsOnce { get; init; }

    /// <summary>The run of the calling node, which every call names in a header; 0 for other callers.</summary>
    public ulong Run { get; init; }

    /// <summary>Null: clear text.</summary>
    public ChannelTls? Tls { get; init; }

    /// <summary>Null: calls are not signed. Nor are they in clear text to another machine, where whoever reads a
    /// signature could send other messages with it.</summary>
    public CallSigning? Signing { get; init; }
}
