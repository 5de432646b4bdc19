using System.Diagnostics.Metrics;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Router.Streams;

/// <summary>
/// Records stream reader lag: the age of the newest change in each GetRecords response, or zero if the response is
/// empty.
/// </summary>
internal sealed class StreamLag
{
    private readonly MetricNames<string> _tables = new("(other)");
    private readonly Histogram<double> _lag = new Meter(RequestMeter.MeterName).Histogram(MetricList.StreamLag);

    public void Read(string table, IReadOnlyList<Change> changes, DateTimeOffset now)
    {
        if (_lag.Enabled)
        {
            long newest = changes.Count == 0
                ? now.ToUnixTimeMilliseconds()
                : HybridTime.Milliseconds(new ChangeRecord(changes[^1].Record.Span).CommittedAt);
            _lag.Record(
                Math.Max(0, now.ToUnixTimeMilliseconds() - newest) / 1000.0,
                new KeyValuePair<string, object?>("table", _tables.Of(table)));
        }
    }
}
