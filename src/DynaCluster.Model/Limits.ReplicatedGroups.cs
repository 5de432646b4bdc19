namespace DynaCluster.Model;

/// <summary>Limits on the work that partition groups do for cross-region replication.</summary>
public static partial class Limits
{
    /// <summary>The default limit of the change log that one group keeps per table for an unavailable region. If it is
    /// exceeded, the two regions must be compared.</summary>
    public const long RegionBacklogBytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>The keys and items in one response to a shipper. A larger item is sent alone.</summary>
    public const int ShipmentBytesMax = 1024 * 1024;

    /// <summary>The bytes that are scanned for one response, including those that need not be sent.</summary>
    public const int ShipmentLookedBytesMax = 8 * ShipmentBytesMax;

    /// <summary>The versions that one write of a delivery reads, and the bytes of the items they replace.</summary>
    public const int ReplicatedVersionsMax = 512;
    public const int ReplicatedReadBytesMax = 4 * 1024 * 1024;

    /// <summary>A write of a delivery takes no more versions once it has staged this much: half an entry.</summary>
    public const int ReplicatedStagedBytesMax = EntryBytesMax / 2;

    /// <summary>Tombstones that one log entry purges.</summary>
    public const int TombstonesPurgedMax = 512;

    /// <summary>Log2 of the number of equal parts of a hash range that one request digests.</summary>
    public const int DigestPartsLog2Max = 16;

    /// <summary>Versions in one list.</summary>
    public const int VersionsListedMax = 10_000;

    /// <summary>Records that are scanned to find the oldest change that a region has not received.</summary>
    public const int OldestChangeRecordsMax = 1_000;

    /// <summary>How long an inactive shipper keeps its exclusive lease, and how long one request may wait.</summary>
    public static readonly TimeSpan ShipperLease = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan ShipmentWaitMax = TimeSpan.FromSeconds(20);

    /// <summary>How long a settled lane waits for a change, on its leader's node and from another node. A request from
    /// another node cannot be cancelled.</summary>
    public static readonly TimeSpan ShipmentPark = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan ShipmentParkRemote = TimeSpan.FromMinutes(1);

    /// <summary>The interval between log entries that save a region's position: while changes are being shipped, and
    /// while there are none.</summary>
    public static readonly TimeSpan ShippingStorePause = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan ShippingIdlePause = TimeSpan.FromSeconds(30);

    /// <summary>How long tombstones are kept after, by the regions' clocks, no region needs them. This exceeds the
    /// clock skew between regions, and the time that a delivery can stay in flight after it was retried.</summary>
    public static readonly TimeSpan TombstoneHold = TimeSpan.FromMinutes(10);

    /// <summary>The minimum time between log messages about other regions' timestamps that are too far ahead.</summary>
    public static readonly TimeSpan StampsAheadPause = TimeSpan.FromMinutes(1);
}
