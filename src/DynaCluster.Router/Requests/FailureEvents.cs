using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Requests;

/// <summary>
/// Logs requests that hit a bug (at most once a second), and rejected web origins, requests that are signed for
/// another region and a lack of memory (at most once a minute), each with the number of suppressed events.
/// </summary>
internal sealed partial class FailureEvents(ILogger log, TimeProvider time)
{
    private readonly EventPace _bugs = new(time, TimeSpan.FromSeconds(1));
    private readonly EventPace _pages = new(time, TimeSpan.FromMinutes(1));
    private readonly EventPace _regions = new(time, TimeSpan.FromMinutes(1));
    private readonly EventPace _memory = new(time, TimeSpan.FromMinutes(1));

    public void Add(string operation, Exception failure)
    {
        if (_bugs.Lets(out int unsaid))
        {
            RequestFailed(log, operation, unsaid, failure);
        }
    }

    /// <param name="origin">The web page's origin; null if it is unknown.</param>
    public void AddPage(string? origin)
    {
        if (_pages.Lets(out int unsaid))
        {
            PageRefused(log, origin ?? "an unknown origin", unsaid);
        }
    }

    public void AddOtherRegion(string operation, string region, string outcome)
    {
        if (_regions.Lets(out int unsaid))
        {
            SignedForOtherRegion(log, operation, region, outcome, unsaid);
        }
    }

    public void AddLackOfMemory()
    {
        if (_memory.Lets(out int unsaid))
        {
            RequestMemoryExhausted(log, unsaid);
        }
    }

    [LoggerMessage(EventName = "RequestMemoryExhausted", Level = LogLevel.Warning,
        Message = "A request was throttled or rejected, because large requests and responses have used up their "
            + "memory. Send fewer at a time, look for clients that do not read their responses, or raise --memory, "
            + "of which the heap gets a quarter but at least 256 MiB. Similar events suppressed: {Unsaid}")]
    private static partial void RequestMemoryExhausted(ILogger log, int unsaid);

    [LoggerMessage(EventId = 1, EventName = "RequestFailed", Level = LogLevel.Error,
        Message = "{Operation} failed with InternalServerError because of a bug. "
            + "Similar events suppressed: {Unsaid}")]
    private static partial void RequestFailed(ILogger log, string operation, int unsaid, Exception failure);

    [LoggerMessage(EventId = 2, EventName = "PageRefused", Level = LogLevel.Warning,
        Message = "Rejected a request from a web page at {Origin}. Use --origins to allow an origin. "
            + "Similar events suppressed: {Unsaid}")]
    private static partial void PageRefused(ILogger log, string origin, int unsaid);

    [LoggerMessage(EventId = 3, EventName = "SignedForOtherRegion", Level = LogLevel.Warning,
        Message = "{Operation} is signed for {Region}, and was {Outcome} in this region. Such requests are rejected "
            + "unless the feature level is held. Send them to that region's endpoint, correct the client's region, or "
            + "start this node with --route-by-region or --accept-other-regions. Similar events suppressed: {Unsaid}")]
    private static partial void SignedForOtherRegion(
        ILogger log, string operation, string region, string outcome, int unsaid);
}
