namespace DynaCluster.Model;

/// <summary>Limits of stretch clusters and strongly consistent tables.</summary>
public static partial class Limits
{
    public const int StretchZones = 3;

    /// <summary>The retries, about a second in total, after which a gateway leaves a request to another.</summary>
    public const int GatewayRetriesMax = 8;

    /// <summary>How long a caller looks for a gateway that reaches the leader. This outlasts an election.</summary>
    public static readonly TimeSpan GatewayPatience = TimeSpan.FromSeconds(8);
}
