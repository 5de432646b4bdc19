namespace DynaCluster.Model;

/// <summary>Limits on the traffic between regions.</summary>
public static partial class Limits
{
    /// <summary>Shipments in flight to one region, each of at most ShipmentBytesMax.</summary>
    public const int ShipmentsInFlightMax = 16;

    /// <summary>How long changes accumulate after a shipment that was not full. A few large shipments cost less than
    /// many small ones, and only an item's last change is sent. A lost region loses this much in addition to the
    /// network delay. The first change after an idle period is sent immediately.</summary>
    public static readonly TimeSpan ShipmentGather = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest backoff after consecutive failed shipments.</summary>
    public static readonly TimeSpan ShipmentDelayMax = TimeSpan.FromSeconds(5);

    /// <summary>The interval at which regions exchange their state, and the shorter one while something changes or a
    /// replica is being created.</summary>
    public static readonly TimeSpan RegionSyncPause = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan RegionSyncPauseMin = TimeSpan.FromMilliseconds(200);

    /// <summary>The timeouts of a request to a region, and of one that makes the region read part of a table.</summary>
    public static readonly TimeSpan RegionAnswerDuration = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan RegionReadDuration = TimeSpan.FromMinutes(2);

    /// <summary>The number of seconds for which a region's lag is remembered.</summary>
    public const int RecentLagSeconds = 180;

    /// <summary>Differing keys that a comparison remembers in order to recheck them.</summary>
    public const int DifferencesMax = 10_000;
}
