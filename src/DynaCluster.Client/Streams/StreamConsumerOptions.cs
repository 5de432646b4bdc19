using System.Security.Cryptography;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>The settings of a <see cref="StreamConsumer"/>.</summary>
public sealed record StreamConsumerOptions
{
    /// <summary>The table whose stream is read.</summary>
    public required string Table { get; init; }

    /// <summary>
    /// The application name. Workers with the same application name share the shards, and each application receives
    /// every change. This is also the name of the checkpoint table, which the first worker creates.
    /// </summary>
    public required string Application { get; init; }

    /// <summary>
    /// The worker's ID, which must be unique among running workers. The default consists of the machine name, the
    /// process ID and a random suffix.
    /// </summary>
    public string Worker { get; init; }
        = $"{Environment.MachineName}-{Environment.ProcessId}-{RandomNumberGenerator.GetHexString(8)}";

    /// <summary>
    /// Where an application without checkpoints starts: at the oldest retained change if true (the default), or with
    /// new changes only if false.
    /// </summary>
    public bool FromHorizon { get; init; } = true;

    /// <summary>
    /// If set, an application without checkpoints starts with the changes of this second, whatever
    /// <see cref="FromHorizon"/> says. The time must not be in the future.
    /// </summary>
    public DateTimeOffset? FromTime { get; init; }

    /// <summary>The maximum number of records in a batch. The default is 1,000.</summary>
    public int BatchMax { get; init; } = 1000;

    /// <summary>
    /// How long a batch waits for more records after its first one. A batch is delivered earlier if it reaches
    /// <see cref="BatchMax"/> records or 6 MiB, or if its shard ends. The default is zero.
    /// </summary>
    public TimeSpan BatchWindow { get; init; }

    /// <summary>
    /// Selects the records to deliver. Other records are skipped and do not count towards a batch. It is called
    /// concurrently for different shards. The default selects all records.
    /// </summary>
    public Func<StreamRecord, bool> Filter { get; init; } = static _ => true;

    /// <summary>
    /// How long a lease lasts without renewal. After that, other workers take over the shard. The default is 20
    /// seconds.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The delay between polls of the shards and leases. The default is 2 seconds.</summary>
    public TimeSpan LookPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The delay before the next read of a shard that had no new records. The default is 250 milliseconds.
    /// </summary>
    public TimeSpan IdlePause { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The delay before a failed batch handler or shard read is retried. The default is 1 second.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Called when a batch handler, a shard read, or a poll of shards and leases fails. The operation is retried.
    /// </summary>
    public Action<Exception> Failed { get; init; } = static _ => { };

    /// <summary>
    /// Called with the shard ID when records of a shard were trimmed before they were read. The consumer then continues
    /// with the oldest remaining record. The default ends it with a <see cref="StreamGapException"/> instead.
    /// </summary>
    public Action<string> Lost { get; init; } = static shard => throw new StreamGapException(
        $"Records of {shard} expired before they were read. Rebuild the data that depends on them from a Scan, and set "
        + "StreamConsumerOptions.Lost to continue with the oldest remaining record.");

    /// <summary>
    /// Called after each poll of the shards and leases, with the number of shards that this worker reads. By the first
    /// call the starting position is stored, so every later change will be delivered.
    /// </summary>
    public Action<int> Polled { get; init; } = static _ => { };

    /// <summary>The clock for leases and delays. The default is the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The reads are those of dyna trigger, which usage reports leave out.</summary>
    internal bool IsTrigger { get; init; }

    /// <summary>Runs before each poll of the shards. If it throws, no further lease is taken.</summary>
    internal Func<LeaseTable, CancellationToken, Task>? Polling { get; init; }

    internal string CheckpointTable => Application;
}
