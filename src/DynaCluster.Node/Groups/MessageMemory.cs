using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Groups;

/// <summary>
/// How many bytes a message between nodes counts against the request memory budget; 0 for small messages.
/// </summary>
internal static class MessageMemory
{
    /// <summary>The bytes for a request, including the data derived from it until the response.</summary>
    public static long Of(IGroupRequest request)
        => request.ValueBytes is var bytes && bytes > Limits.UncountedBytesMax
            ? (long)bytes * Limits.RequestMemoryFactor
            : 0;

    /// <summary>The bytes for a response. Repeated calls agree as long as the response is not modified.</summary>
    public static long Of(IGroupAnswer answer)
        => answer.ValueBytes is var bytes && bytes > Limits.UncountedBytesMax ? bytes : 0;
}
