using System.Collections.Concurrent;
using DynaCluster.Cli.Moving;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>The counters of a trigger process, in the order of their metrics.</summary>
internal enum TriggerCounter
{
    Delivered,
    Filtered,
    HandlerFailures,
    DeadLetters,
    Errors,
    Gaps,
}

/// <summary>The lag and counters of a trigger process, as a line of text and as metrics. Thread-safe.</summary>
internal sealed class TriggerStatus(ProgressLine progress)
{
    private static readonly string[] s_metrics =
        ["delivered_records", "filtered_records", "handler_failures", "dead_letters", "errors", "gaps"];

    private readonly long[] _counts = new long[s_metrics.Length];
    private readonly long[] _printedAt = new long[s_metrics.Length];
    private readonly ConcurrentDictionary<string, long> _pendingSince = new();

    /// <summary>The highest age of a finished batch in this second and in the previous one.</summary>
    private readonly ConcurrentDictionary<long, (long At, long Age)> _finished = new();

    public int Shards { get; set; }

    public string Line => $"shards {Shards}, lag {LagSeconds} s, delivered {this[TriggerCounter.Delivered]}, "
        + $"failures {this[TriggerCounter.HandlerFailures]}, dead letters {this[TriggerCounter.DeadLetters]}"
        + string.Concat(
            from counter in (TriggerCounter[])[TriggerCounter.Gaps, TriggerCounter.Errors, TriggerCounter.Filtered]
            where this[counter] > 0
            select $", {counter.ToString().ToLowerInvariant()} {this[counter]}");

    private long Now => progress.Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The age of the oldest record that is being delivered, or was in the last second.</summary>
    private long LagSeconds => _pendingSince.Values.Select(created => Now - created)
        .Concat(_finished.Values.Where(batch => Now - batch.At <= 1).Select(static batch => batch.Age)).Append(0).Max();

    private long this[TriggerCounter counter] => Interlocked.Read(ref _counts[(int)counter]);

    public void Count(TriggerCounter counter, int amount = 1) => Interlocked.Add(ref _counts[(int)counter], amount);

    /// <summary>Counts a problem, and prints at most one message a second for each counter.</summary>
    public void Report(TriggerCounter counter, string message, int amount = 1)
    {
        Count(counter, amount);
        long now = Now;
        if (Interlocked.Exchange(ref _printedAt[(int)counter], now) != now)
        {
            progress.Say(message);
        }
    }

    /// <summary>For what is said only once, and so must not give way to another message.</summary>
    public void Warn(string message) => progress.Say("Warning: " + message);

    public void SetPending(string shard, StreamRecord oldest) => _pendingSince[shard] = oldest.CreationSeconds;

    /// <summary>Keeps the age for a moment, so that a shard with a backlog does not show 0 between batches.</summary>
    public void ClearPending(string shard)
    {
        if (_pendingSince.TryRemove(shard, out long created))
        {
            long now = Now;
            _finished.AddOrUpdate(
                now % 2,
                (now, now - created),
                (_, last) => (now, Math.Max(now - created, last.At == now ? last.Age : 0)));
        }
    }

    /// <summary>Returns the Prometheus text format.</summary>
    public string Metrics(string labels)
    {
        string Metric(string name, string type, long value)
            => $"# TYPE dyna_trigger_{name} {type}\ndyna_trigger_{name}{{{labels}}} {value}\n";
        return Metric("lag_seconds", "gauge", LagSeconds) + Metric("shards", "gauge", Shards)
            + Metric("updated_timestamp_seconds", "gauge", Now)
            + string.Concat(s_metrics.Select((name, at) => Metric(name + "_total", "counter", _counts[at])));
    }
}
