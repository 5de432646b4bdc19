using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Jobs.Driving;

/// <summary>What the jobs on one node work with; the simulator supplies its own implementations.</summary>
public sealed record JobContext
{
    public required ulong Node { get; init; }

    public required CatalogView Catalog { get; init; }

    public required PartitionClient Partitions { get; init; }

    public required IJobHost Host { get; init; }

    public required IJobRouter Router { get; init; }

    /// <summary>The way to the owners of strongly consistent tables.</summary>
    public GatewayCall Gateways { get; init; } = GatewayCalls.None;

    /// <summary>This node's archive.</summary>
    public required IObjectStore Store { get; init; }

    /// <summary>The operator named the archive, so other nodes may share it. Otherwise it is in the data directory.
    /// </summary>
    public required bool IsArchiveNamed { get; init; }

    /// <summary>The node's run record; null if it has no data directory.</summary>
    public required RunLedger? Runs { get; init; }

    /// <summary>Null unless the node uses S3.</summary>
    public S3Settings? S3 { get; init; }

    /// <inheritdoc cref="S3Connection.FindObjectLockDaysAsync"/>
    public required Func<CancellationToken, Task<int>> FindObjectLockDaysAsync { get; init; }

    public required SortSpace SortSpace { get; init; }

    /// <summary>The buckets for imports and exports; null if the node has none.</summary>
    public IBuckets? Buckets { get; init; }

    public JobSettings Settings { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>Decides whether anything may be deleted by time.</summary>
    public required GroupClock Clock { get; init; }

    /// <summary>Not thread-safe: use <see cref="NewRandom"/>.</summary>
    public required Random Random { private get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Called with an exception that stopped the job driver itself.</summary>
    public required Action<Exception> Failed { get; init; }

    internal JobSummaries Summaries => LazyInitializer.EnsureInitialized(ref field, () => new JobSummaries(this));

    public IClusterView Cluster => Partitions.Cluster;

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether a wrong clock has put a time so far ahead that nothing should wait for it.</summary>
    public bool IsInFuture(long timeMs)
        => HybridClock.IsInFuture(HybridTime.Of(Math.Max(0, timeMs)), Time.GetUtcNow(), Clock.OffsetMax);

    /// <summary>Whether another node has been unreachable for long enough that its work should be taken over.</summary>
    public bool IsDown(ulong node) => Cluster.IsUnreachable(node, Settings.TakeoverDelay);

    public Random NewRandom() => Random.Fork();

    public JobId NewId(JobKind kind) => JobId.Create(kind, Time.GetUtcNow(), NewRandom());

    public Task DelayAsync(TimeSpan duration, CancellationToken token) => Task.Delay(duration, Time, token);

    /// <summary>Waits for a task, but not longer than the duration.</summary>
    public async Task WaitAsync(Task task, TimeSpan duration, CancellationToken token)
    {
        // A cancelled delay continues on the thread pool, where the simulator cannot see it.
        TaskCompletionSource cancelled = new();
        using CancellationTokenSource timer = new();
        using CancellationTokenRegistration registration = token.Register(cancelled.SetResult);
        await Task.WhenAny(task, Task.Delay(duration, Time, timer.Token), cancelled.Task);
        timer.Cancel();
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Passes records on in small portions, at the rate that the host allows.</summary>
    public async IAsyncEnumerable<ArchiveRecord> PaceAsync(
        IAsyncEnumerable<ArchiveRecord> records, [EnumeratorCancellation] CancellationToken token)
    {
        int bytes = 0;
        await foreach (ArchiveRecord record in records.WithCancellation(token))
        {
            yield return record;
            if ((bytes += record.Length) >= Limits.ArchivePageBytes)
            {
                await Task.Yield(); // a local source may never give up the thread by itself
                await Host.ThrottleAsync(bytes, token);
                bytes = 0;
            }
        }
    }

    /// <summary>Sends a request that names its group.</summary>
    /// <exception cref="ApiException">The group rejected the request or did not respond in time.</exception>
    public Task<TAnswer> AskAsync<TAnswer>(IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
        => WithDeadlineAsync(deadline => Partitions.AskAsync(request, deadline), token);

    /// <summary>Sends a request to the catalog, and waits until this node's copy shows the result.</summary>
    /// <inheritdoc cref="AskAsync" path="/exception"/>
    public Task<JobResponse> AskCatalogAsync(JobRequest request, CancellationToken token)
        => WithDeadlineAsync(deadline => Partitions.AskJobsAsync(request, deadline), token);

    /// <summary>Lists all jobs of a kind, oldest first.</summary>
    public Task<List<Job>> ListJobsAsync(JobKind kind, CancellationToken token) => ListJobsAsync(kind, "", token);

    /// <param name="table">The name of their source table; empty for all.</param>
    public async Task<List<Job>> ListJobsAsync(JobKind kind, string table, CancellationToken token)
    {
        List<Job> jobs = [];
        for (int count = -1; count < jobs.Count;)
        {
            count = jobs.Count;
            JobQuery query = new() { Id = jobs.LastOrDefault()?.Id ?? new JobId { Kind = kind }, Limit = int.MaxValue };
            query.TableName = table;
            jobs.AddRange((await AskCatalogAsync(new JobRequest { Query = query }, token)).Jobs);
        }

        return jobs;
    }

    /// <inheritdoc cref="AskAsync" path="/exception"/>
    public async Task<T> WithDeadlineAsync<T>(
        Func<CancellationToken, ValueTask<Outcome<T>>> call, CancellationToken token)
    {
        using CancellationTokenSource late = new(Settings.RequestDeadline, Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            Outcome<T> outcome = await call(either.Token);
            return outcome.Error is { } error ? throw new ApiException(error) : outcome.Value;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new ApiException(ApiErrors.InternalFailure);
        }
    }
}
