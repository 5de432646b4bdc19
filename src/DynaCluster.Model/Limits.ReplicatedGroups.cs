namespace DynaCluster.Model;

/// <summary>Limits on the work that partition groups do for cross-region replication.</summary>
public static partial class Limits
{
    /// <summary>The default limit of the change log that one group keeps per table for an unavailable region. If it is
    /// exceeded, the two regions must be compared.</summary>
    public const long RegionBacklogBytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>The keys and items in one response to a shipper. A larger item is sent alone.</summary>
    public const int ShipmentBytesMax = 1024 * 1024;

    /// <summary>The versions that one write of a delivery reads, and the bytes of the items they replace.</summary>
    public const int ReplicatedVersionsMax = 512;
    public const int ReplicatedReadBytesMax = 4 * 1024 * 1024;

    /// <summary>A write of a delivery takes no more versions once it has staged this much: half an entry.</summary>
    public const int ReplicatedStagedBytesMax = EntryBytesMax / 2;

    /// <summary>Versions in one list.</summary>
    public const int VersionsListedMax = 10_000;

    /// <summary>How long a settled lane waits for a change on its leader's node.</summary>
    public static readonly TimeSpan ShipmentPark = TimeSpan.FromMinutes(10);

    /// <summary>The interval between log entries that save a region's position while there are no changes.</summary>
    public static readonly TimeSpan ShippingIdlePause = TimeSpan.FromSeconds(30);
}
