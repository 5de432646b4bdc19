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
        string[] given = Turn([.. region.GivenEndpoints], node);
        string[] others = Turn([.. region.Endpoints.Except(given)], node);
        return given.Length == 0
            ? others
            : [.. given, .. others.SelectMany((other, i) => new[] { other, given[i % given.Length] }).SkipLast(1)];
    }

    private static string[] Turn(string[] endpoints, ulong by)
        => [.. endpoints.Select((_, i) => endpoints[(by + (ulong)i) % (ulong)endpoints.Length])];
}
