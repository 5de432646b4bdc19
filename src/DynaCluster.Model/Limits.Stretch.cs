namespace DynaCluster.Model;

/// <summary>Limits of stretch clusters and strongly consistent tables.</summary>
public static partial class Limits
{
    public const int StretchZones = 3;

    /// <summary>The retries, about a second in total, after which a gateway leaves a request to another.</summary>
    public const int GatewayRetriesMax = 8;

    /// <summary>How long changes accumulate for a shipment to a mirror.</summary>
    public static readonly TimeSpan MirrorShipmentGather = TimeSpan.FromMilliseconds(10);

    /// <summary>How long a gateway works on a call, and how long its caller waits.</summary>
    public static readonly TimeSpan GatewayCallDuration = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan GatewayAnswerDuration = TimeSpan.FromSeconds(12);

    /// <summary>How long a caller looks for a gateway that reaches the leader. This outlasts an election.</summary>
    public static readonly TimeSpan GatewayPatience = TimeSpan.FromSeconds(8);

    /// <summary>A handover begins only if every remaining member lags less.</summary>
    public static readonly TimeSpan HandoverLagMax = TimeSpan.FromSeconds(1);

    /// <summary>An owner that has been sealed for this long is unsealed.</summary>
    public static readonly TimeSpan SealDurationMax = TimeSpan.FromSeconds(10);

    /// <summary>How long a request waits for a handover to end.</summary>
    public static readonly TimeSpan HandoverPatience = TimeSpan.FromSeconds(12);
}
