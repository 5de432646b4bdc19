namespace DynaCluster.Model;

/// <summary>Limits on the process memory that in-flight requests may hold.</summary>
public static partial class Limits
{
    /// <summary>The least memory for all requests together, which is what the largest request needs.</summary>
    public const long RequestMemoryBytesMin = 64 * 1024 * 1024;

    /// <summary>A request uses at most this many times its own length: as received, decoded, with the items that it
    /// replaces, and in the log.</summary>
    public const int RequestMemoryFactor = 4;

    /// <summary>Requests, and responses between nodes, up to this size are not counted, because the limits on
    /// connections and calls bound their number.</summary>
    public const int UncountedBytesMax = 8 * 1024;

    /// <summary>What such a request takes in a group or as a gRPC call. It may come from the reserve.</summary>
    public const int SmallShareBytesMax = RequestMemoryFactor * UncountedBytesMax;

    /// <summary>The members and list elements of a JSON request, without those in attribute values.</summary>
    public const int RequestElementsMax = 200_000;

    /// <summary>The parts of a batch or a transaction that are parsed. It is more than any operation accepts, so each
    /// reports its own limit.</summary>
    public const int RequestPartsMax = 128;
}
