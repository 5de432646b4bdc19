namespace DynaCluster.Model;

/// <summary>Limits on the work that partition groups do for cross-region replication.</summary>
public static partial class Limits
{
    /// <summary>Bytes of a table's change log that one group keeps for a region that does not take them; above it the
    /// region has to be compared with this one. Unless the operator says otherwise.</summary>
    public const long RegionBacklogBytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>Keys and items in one answer to a shipper; one larger item goes alone.</summary>
    public const int ShipmentBytesMax = 1024 * 1024;

    /// <summary>What is looked at for one answer, though it need not be sent.</summary>
    public const int ShipmentLookedBytesMax = 8 * ShipmentBytesMax;

    /// <summary>Versions, and bytes of what they replace, that one write of a delivery reads.</summary>
    public const int ReplicatedVersionsMax = 512;
    public const int ReplicatedReadBytesMax = 4 * 1024 * 1024;

    /// <summary>A write of a delivery takes no further version when it has staged so much: half an entry.</summary>
    public const int ReplicatedStagedBytesMax = EntryBytesMax / 2;

    /// <summary>Tombstones that go with one entry.</summary>
    public const int TombstonesPurgedMax = 512;

    /// <summary>Equal parts of a hash range that are summed up at once, as a power of two.</summary>
    public const int DigestPartsLog2Max = 16;

    /// <summary>Versions in one list.</summary>
    public const int VersionsListedMax = 10_000;

    /// <summary>Records that are passed over to find the oldest change that a region has not got.</summary>
    public const int OldestChangeRecordsMax = 1_000;

    /// <summary>How long a shipper that says nothing keeps others away, and how long one question may wait.</summary>
    public static readonly TimeSpan ShipperLease = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan ShipmentWaitMax = TimeSpan.FromSeconds(20);

    /// <summary>How long a settled lane waits for a change on its leader's node, and from another node. A request from
    /// there cannot be cancelled.</summary>
    public static readonly TimeSpan ShipmentPark = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan ShipmentParkRemote = TimeSpan.FromMinutes(1);

    /// <summary>Between two entries that store how far a region is: while changes go there, and while there are none.
    /// </summary>
    public static readonly TimeSpan ShippingStorePause = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan ShippingIdlePause = TimeSpan.FromSeconds(30);

    /// <summary>How much longer tombstones stay than all regions need them by their clocks: more than clocks of regions
    /// differ, and than a delivery can be under way that was also made again.</summary>
    public static readonly TimeSpan TombstoneHold = TimeSpan.FromMinutes(10);

    /// <summary>Between two log lines about stamps of other regions that lie too far ahead.</summary>
    public static readonly TimeSpan StampsAheadPause = TimeSpan.FromMinutes(1);
}
