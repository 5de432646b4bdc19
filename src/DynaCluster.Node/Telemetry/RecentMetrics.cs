using System.Diagnostics.Metrics;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Graphs;

namespace DynaCluster.Node.Telemetry;

/// <summary>The last hour of <see cref="GraphList"/> in this process, in 60 KB of memory. Thread-safe.</summary>
public sealed class RecentMetrics(TimeProvider time) : IAsyncDisposable
{
    private const int PointsMax = 360;

    private static readonly TimeSpan s_step = TimeSpan.FromSeconds(10);
    private static readonly GraphDefinition[] s_graphs = [.. GraphList.All.Where(static one => one.AtNode is not null)];

    private readonly Lock _gate = new();
    private readonly Queue<(long AtMs, float[] Values)> _points = [];
    private readonly MeterListener _listener = new();
    private volatile MetricInterval _current = new(null);
    private long _intervalStartedAt;
    private ITimer? _timer;

    /// <summary>Starts recording. Instruments are process-wide, so call this for only one node in a process.</summary>
    public void Start()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (s_graphs.Any(graph => graph.Metric.Name == instrument.Name))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.Start();
        _intervalStartedAt = time.GetTimestamp();
        _timer = time.CreateTimer(_ => EndInterval(), null, s_step, s_step);
    }

    public NodeHistory Read(ulong node)
    {
        NodeHistory samples = new() { Node = node };
        lock (_gate)
        {
            samples.TimesMs.Add(_points.Select(static point => point.AtMs));
            samples.Series.Add(s_graphs.Select((graph, i) => new MetricSeries
            {
                Title = graph.Title,
                Unit = graph.Unit,
                Metric = graph.Series,
                Section = GraphList.Sections.First(section => section.Graphs.Contains(graph)).Title,
                Values = { _points.Select(point => point.Values[i]) },
            }));
        }

        return samples;
    }

    public async ValueTask DisposeAsync()
    {
        await (_timer?.DisposeAsync() ?? ValueTask.CompletedTask);
        _listener.Dispose();
    }

    private void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (instrument.IsObservable) // only within EndInterval
        {
            _current.AddObserved(instrument.Name, value);
        }
        else
        {
            _current.AddRequest((string)tags[0].Value!, (string)tags[1].Value!, value); // operation and outcome
        }
    }

    private void EndInterval()
    {
        lock (_gate)
        {
            try
            {
                _listener.RecordObservableInstruments();
            }
            catch (AggregateException)
            {
                // Memory usage is read from a file, which fails if file handles run out. That graph then has a gap.
            }

            MetricInterval ended = _current;
            _current = new MetricInterval(ended);
            ended.Seconds = time.GetElapsedTime(_intervalStartedAt).TotalSeconds;
            _intervalStartedAt = time.GetTimestamp();
            if (_points.Count == PointsMax)
            {
                _points.Dequeue();
            }

            float[] values = [.. s_graphs.Select(graph => (float)graph.AtNode!(ended))]; // all of s_graphs have AtNode
            _points.Enqueue((time.GetUtcNow().ToUnixTimeMilliseconds(), values));
        }
    }
}
