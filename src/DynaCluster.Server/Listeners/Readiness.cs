namespace DynaCluster.Server.Listeners;

/// <summary>Responds to /readyz, on the HTTP port and on the admin port.</summary>
/// <param name="whyNotReady">Returns null if the node is ready.</param>
/// <param name="lacksZones">Whether the cluster has never had storage nodes in three zones.</param>
public sealed class Readiness(Func<string?> whyNotReady, Func<bool> lacksZones)
{
    /// <summary>The query parameter with which a probe also requires three zones.</summary>
    private const string NeedsZones = "zones";

    private const string TooFewZones = "the storage nodes are in fewer than three zones, so the data is not "
        + "replicated; add nodes in further zones";

    public Task RespondAsync(HttpContext context)
    {
        string? whyNot = whyNotReady()
            ?? (context.Request.Query.ContainsKey(NeedsZones) && lacksZones() ? TooFewZones : null);
        return AdminListener.WriteAsync(
            context, whyNot is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable,
            whyNot ?? "ok");
    }
}
