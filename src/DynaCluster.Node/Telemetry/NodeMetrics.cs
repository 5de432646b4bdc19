using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Node.Telemetry;

/// <summary>A node's metrics, on the meter "DynaCluster".</summary>
public sealed class NodeMetrics : IDisposable
{
    public const string MeterName = "DynaCluster";

    private const string Others = "(other)";

    private readonly Meter _meter = new(MeterName);
    private readonly Histogram<double> _batchOperations;
    private readonly Histogram<double> _entryBytes;
    private readonly Counter<long> _throttled;
    private readonly ConcurrentDictionary<string, StrongBox<long>> _requests = [];
    private readonly Counter<long> _expired;
    private readonly MetricNames<string> _tables = new(Others);
    private readonly MetricNames<(string Table, string Index)> _indexes = new((Others, Others));
    private readonly Counter<long> _stampsAhead;
    private readonly Counter<double> _paused;
    private readonly Counter<long> _checks;
    private readonly Counter<long> _checksRead;
    private long _repairs;
    private long _earlyTrims;
    private long _cacheHits;
    private long _cacheMisses;
    private long _codeRows;
    private long _vectorEntries;

    public NodeMetrics()
    {
        _batchOperations = _meter.Histogram(MetricList.EntryOperations);
        _entryBytes = _meter.Histogram(MetricList.EntrySize);
        _throttled = _meter.Counter<long>(MetricList.Throttled);
        _meter.Observe(MetricList.GroupRequests, () => _requests
            .Select(static kind => Instruments.Of(Interlocked.Read(ref kind.Value.Value), kind.Key)));
        _expired = _meter.Counter<long>(MetricList.Expired);
        _stampsAhead = _meter.Counter<long>(MetricList.StampsAhead);
        _paused = _meter.Counter<double>(MetricList.WritesPaused);
        _meter.Observe(MetricList.ReplicaRepairs, () => Interlocked.Read(ref _repairs)); // an alert needs its zero
        _meter.Observe(StreamMetricList.EarlyTrims, () => Interlocked.Read(ref _earlyTrims));
        _checks = _meter.Counter<long>(MetricList.Checks);
        _checksRead = _meter.Counter<long>(MetricList.ChecksRead);
        Kinesis = new KinesisMetrics(_meter, _tables);
        IndexWaits = new IndexWaitMetrics(_meter);
        _meter.Observe(MetricList.CacheHits, () => Interlocked.Read(ref _cacheHits));
        _meter.Observe(MetricList.CacheMisses, () => Interlocked.Read(ref _cacheMisses));
        _meter.Observe(VectorMetricList.ScannedRows, () =>
        [
            Instruments.Of(Interlocked.Read(ref _codeRows), "codes"),
            Instruments.Of(Interlocked.Read(ref _vectorEntries), "entries"),
        ]);
    }

    /// <summary>The meter on which the node's components register their observable instruments.</summary>
    public Meter Meter => _meter;

    internal KinesisMetrics Kinesis { get; }

    internal IndexWaitMetrics IndexWaits { get; }

    /// <summary>Exports the counters of the links to other nodes. They are read when metrics are collected.</summary>
    public void ObserveLinks(LinkCounters links)
    {
        _meter.Observe(MetricList.Connects, () => links.Connects);
        _meter.Observe(MetricList.MessagesSent, () => links.MessagesSent);
        _meter.Observe(MetricList.FramesSent, () => links.FramesSent);
        _meter.Observe(MetricList.FramesReceived, () => links.FramesReceived);
        _meter.Observe(MetricList.FramesRefused, () => links.FramesRefused);
        _meter.Observe(MetricList.RepliesDropped, () => links.RepliesDropped);
        _meter.Observe(MetricList.BytesSent, () => links.BytesSent);
        _meter.Observe(MetricList.BytesReceived, () => links.BytesReceived);
    }

    /// <param name="lags">Returns the GSI lags for each group that this node leads. Called when metrics are
    /// collected.</param>
    internal void ObserveIndexes(Func<IReadOnlyList<IndexLag>> lags)
    {
        void Observe(MetricDefinition metric, Func<IEnumerable<IndexLag>, double> value) => _meter.Observe(
            metric, () => lags().GroupBy(lag => _indexes.Of((lag.Table, lag.Index)))
                .Select(index => Instruments.Of(value(index), index.Key.Table, index.Key.Index)));
        Observe(MetricList.IndexBacklog, static all => all.Sum(one => one.Lag.Bytes));
        Observe(MetricList.IndexLag, static all => all.Max(one => one.Lag.Age.TotalSeconds));
    }

    public void EntryAppended(uint group, int operations, int bytes)
    {
        if (_batchOperations.Enabled)
        {
            _batchOperations.Record(operations, Tag(group));
            _entryBytes.Record(bytes, Tag(group));
        }
    }

    public void Throttled(uint group) => _throttled.Add(1, Tag(group));

    /// <summary>
    /// Counts TimeToLiveDeletedItemCount. Only a group's leader counts, so the sum over all nodes is the table's total.
    /// </summary>
    public void Expired(string table, int items)
        => _expired.Add(items, new KeyValuePair<string, object?>("table", _tables.Of(table)));

    /// <summary>
    /// Counts item versions from other regions whose timestamps are ahead of this node's clock by more than the maximum
    /// clock offset.
    /// </summary>
    public void StampsAhead(uint group, int versions) => _stampsAhead.Add(versions, Tag(group));

    public void StreamTrimmedEarly() => Interlocked.Increment(ref _earlyTrims);

    /// <param name="blockers">For each group and table, the consumer because of which writes are rejected.</param>
    public void ObserveBlockedTables(Func<IEnumerable<(string Table, ChangeConsumer Consumer)>> blockers)
        => _meter.Observe(StreamMetricList.BlockedGroups, () =>
            from blocker in blockers()
            where blocker.Consumer != ChangeConsumer.Unspecified
            group blocker by (Table: _tables.Of(blocker.Table), blocker.Consumer) into groups
            select Instruments.Of(groups.Count(), groups.Key.Table, groups.Key.Consumer.ToString().ToLowerInvariant()));

    public void Repaired() => Interlocked.Increment(ref _repairs);

    /// <summary>See <see cref="MetricList.Checks"/> for the values.</summary>
    public void Checked(string kind, string result) => _checks.Add(1, new("kind", kind), new("result", result));

    public void CheckRead(int bytes) => _checksRead.Add(bytes);

    public void CacheRead(bool hasMissed) => Interlocked.Increment(ref hasMissed ? ref _cacheMisses : ref _cacheHits);

    public void VectorsScanned(long codeRows, long entries)
    {
        Interlocked.Add(ref _codeRows, codeRows);
        Interlocked.Add(ref _vectorEntries, entries);
    }

    public void WritesPaused(uint group, TimeSpan pause) => _paused.Add(pause.TotalSeconds, Tag(group));

    /// <param name="kind">The request's name, such as write, get, range, statistics or catalog.</param>
    public void Requested(string kind) => Interlocked.Increment(ref _requests.GetOrAdd(kind, static _ => new()).Value);

    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> Tag(uint group) => new("group", group);
}
