namespace DynaCluster.Model;

/// <summary>Limits on the traffic between regions.</summary>
public static partial class Limits
{
    /// <summary>Shipments in flight to one region, each of at most ShipmentBytesMax.</summary>
    public const int ShipmentsInFlightMax = 16;

    /// <summary>The bytes that a lane requests when there may be no changes, and so the memory that every waiting lane
    /// may use. At least one change is always returned.</summary>
    public const int ShipmentFirstBytesMax = 16 * 1024;

    /// <summary>How long changes accumulate after a shipment that was not full. A few large shipments cost less than
    /// many small ones, and only an item's last change is sent. A lost region loses this much in addition to the
    /// network delay. The first change after an idle period is sent immediately.</summary>
    public static readonly TimeSpan ShipmentGather = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a group waits for changes to ship. The wait is shorter until the initial copy is done, because
    /// the copy depends on conditions that are decided elsewhere.</summary>
    public static readonly TimeSpan ShipmentWait = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan ShipmentWaitBeforeCopy = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a region tries to deliver a received shipment to its groups, and how long the sender waits for
    /// the response.</summary>
    public static readonly TimeSpan DeliveryDuration = TimeSpan.FromSeconds(8);
    public static readonly TimeSpan DeliveryAnswerDuration = TimeSpan.FromSeconds(12);

    /// <summary>The backoff after consecutive failed shipments, and the interval between checks of a lane that another
    /// node is shipping.</summary>
    public static readonly TimeSpan ShipmentDelayFirst = TimeSpan.FromMilliseconds(20);
    public static readonly TimeSpan ShipmentDelayMax = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan ShipmentElsewherePause = TimeSpan.FromSeconds(1);

    /// <summary>If no node has shipped changes for this long, any node may ship them for the relief period.</summary>
    public static readonly TimeSpan ShipmentNeglect = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan ShipmentRelief = TimeSpan.FromSeconds(30);

    /// <summary>An older shipment is not delivered, because after <see cref="TombstoneHold"/> its items may have been
    /// deleted everywhere without leaving a tombstone.</summary>
    public static readonly TimeSpan ShipmentAgeMax = TimeSpan.FromMinutes(1);

    /// <summary>The interval between checks of which groups this node ships for.</summary>
    public static readonly TimeSpan ShippingLook = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval at which regions exchange their state, and the shorter one while something changes or a
    /// replica is being created. With many tables, the interval grows to stay within the byte rate.</summary>
    public static readonly TimeSpan RegionSyncPause = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan RegionSyncPauseMin = TimeSpan.FromMilliseconds(200);
    public const int RegionSyncBytesPerSecond = 1024 * 1024;

    /// <summary>Polling all groups for the other regions' progress takes at most 1/N of the time.</summary>
    public const int SurveyRest = 10;

    /// <summary>The timeouts of a request to a region, and of one that makes the region read part of a table.</summary>
    public static readonly TimeSpan RegionAnswerDuration = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan RegionReadDuration = TimeSpan.FromMinutes(2);

    /// <summary>The number of seconds for which a region's lag is remembered.</summary>
    public const int LagHistorySeconds = 180;

    /// <summary>The versions that a comparison of two regions digests at once, and log2 of the number of parts into
    /// which it divides them.</summary>
    public const int ComparedVersionsWanted = 100_000;
    public const int ComparedPartsLog2 = 6;

    /// <summary>Differing keys that a comparison remembers in order to recheck them.</summary>
    public const int DifferencesMax = 10_000;

    /// <summary>How many times a comparison rechecks the differences, and the pause before each check.</summary>
    public const int ComparisonLooksMax = 5;
    public static readonly TimeSpan ComparisonPause = TimeSpan.FromSeconds(1);
}
