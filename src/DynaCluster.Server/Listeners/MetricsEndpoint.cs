using System.Text;

namespace DynaCluster.Server.Listeners;

/// <summary>Serves the admin listener's /metrics, also in-process, and records the time of the last scrape.</summary>
public sealed class MetricsEndpoint(TimeProvider time)
{
    private const string Path = "/metrics";

    private RequestDelegate? _export;
    private long _scrapedAt;

    /// <summary>Null if nobody has read the metrics through the listener.</summary>
    public TimeSpan? SinceScrape => Volatile.Read(ref _scrapedAt) is not 0 and var at ? time.GetElapsedTime(at) : null;

    public void AddTo(IApplicationBuilder listener)
    {
        RequestDelegate export = _export = listener.New().UseOpenTelemetryPrometheusScrapingEndpoint(Path).Build();
        listener.Use((context, next) =>
        {
            if (!context.Request.Path.StartsWithSegments(Path))
            {
                return next(context);
            }

            Volatile.Write(ref _scrapedAt, time.GetTimestamp());
            return export(context);
        });
    }

    /// <returns>The text that a scrape would get.</returns>
    public async Task<string> ReadAsync()
    {
        using MemoryStream body = new();
        DefaultHttpContext scrape = new() { Request = { Method = "GET", Path = Path }, Response = { Body = body } };
        await (_export?.Invoke(scrape) ?? Task.CompletedTask);
        await scrape.Response.CompleteAsync();
        return Encoding.UTF8.GetString(body.ToArray());
    }
}
