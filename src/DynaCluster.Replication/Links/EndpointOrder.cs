using DynaCluster.Protocol;

namespace DynaCluster.Replication.Links;

/// <summary>Determines the order in which a client cycles through a region's endpoints.</summary>
public static class EndpointOrder
{
    /// <summary>
    /// Endpoints that an operator configured come first, and are repeated between the advertised ones. The addresses
    /// that a region advertises may be unreachable from here, and the retry of a load balancer that failed once must
    /// not wait until all of them have timed out.
    /// </summary>
    /// <param name="node">The id of the calling node. It rotates the order, so that nodes spread over the
    /// endpoints.</param>
    public static IReadOnlyList<string> Of(RegionDefinition region, ulong node)
    {
        string[] configured = Rotate([.. region.GivenEndpoints], node);
        string[] advertised = Rotate([.. region.Endpoints.Except(configured)], node);
        return configured.Length == 0
            ? advertised
            : [.. configured, .. advertised
                .SelectMany((other, i) => new[] { other, configured[i % configured.Length] }).SkipLast(1)];
    }

    private static string[] Rotate(string[] endpoints, ulong offset)
        => [.. endpoints.Select((_, i) => endpoints[(offset + (ulong)i) % (ulong)endpoints.Length])];
}
