using DynaCluster.Client.Errors;

namespace DynaCluster.Client.Streams;

/// <summary>Records of a stream have expired before they were read.</summary>
public sealed class StreamGapException : DynaException
{
    /// <summary>Creates an exception without a message.</summary>
    public StreamGapException()
    {
    }

    /// <summary>Creates an exception with a message.</summary>
    public StreamGapException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception with a message and a cause.</summary>
    public StreamGapException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
