using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Bulk;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Security;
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

    /// <summary>The way to the owners of strongly consistent tables.</summary>
    public GatewayCall Gateways { get; init; } = GatewayCalls.None;

    /// <summary>This node's archive.</summary>
    public required IObjectStore Store { get; init; }

    /// <summary>The identities with their secrets, for an encrypted archive; null if the node has no keyring.</summary>
    public Func<IdentityExport>? ExportIdentities { get; init; }

    /// <summary>Returns an error if the identities were not stored.</summary>
    public Func<IdentityExport, RequestOrigin?, CancellationToken, Task<Outcome<AccessChangeResponse>>>?
        ImportIdentities
    { get; init; }

    /// <summary>The operator named the archive, so other nodes may share it. Otherwise it is in the data directory.
    /// </summary>
    public required bool IsArchiveNamed { get; init; }

    /// <summary>The node's run record; null if it has no data directory.</summary>
    public RunLedger? Runs { get; init; }

    /// <summary>For how long some process of the cluster has always been running.</summary>
    public Func<TimeSpan> ClusterUptime { get; init; } = static () => TimeSpan.MaxValue;

    /// <summary>Returns the id of the cluster that responds at a node address, or null.</summary>
    public Func<string, CancellationToken, Task<string?>> FindClusterAsync { get; init; }
        = static (_, _) => Task.FromResult<string?>(null);

    /// <summary>Null unless the node uses S3.</summary>
    public S3Settings? S3 { get; init; }

    public required SortSpace SortSpace { get; init; }

    /// <summary>Converts an encoded item to its message.</summary>
    public required Func<ReadOnlyMemory<byte>, AttributeMap> ToMessage { get; init; }

    /// <summary>Validates the key of an item of a table, and returns its storage key.</summary>
    public required Func<TableDefinition, AttributeMap, Outcome<byte[]>> ToKey { get; init; }

    /// <summary>Waits until this many more bytes may be copied.</summary>
    public Func<int, CancellationToken, ValueTask> Throttle { get; init; } = static (_, _) => default;

    /// <summary>Waits while the node is close to being overloaded.</summary>
    public Func<CancellationToken, ValueTask> WaitWhileStrainedAsync { get; init; } = static _ => default;

    /// <summary>The buckets for imports and exports; null if the node has none.</summary>
    public IBuckets? Buckets { get; init; }

    /// <summary>Validates and stores the rows of an import. It returns an error if the request must be repeated. Null
    /// if the node runs no imports.</summary>
    public Func<LoadRequest, LoadResponse, CancellationToken, ValueTask<ApiError?>>? LoadRows { get; init; }

    /// <summary>Validates and authorizes the records of a bulk put, up to the first that ends its object. It returns an
    /// error if the table is gone, or the job's caller may no longer write to it.</summary>
    public Func<Job, IReadOnlyList<BulkRecord>, Outcome<List<CheckedRecord>>>? CheckRecords { get; init; }

    /// <summary>Returns an error unless the caller of a bulk put may list its input, read the objects with these keys,
    /// and write its output.</summary>
    public Func<Job, IEnumerable<string>, ApiError?>? AuthorizeObjects { get; init; }

    /// <summary>Returns the Denies of a rewind's caller on the items of a table, or null if there are none. It returns
    /// an error if the caller or the table is gone.</summary>
    public required Func<Job, Outcome<RewindDenial?>> FindRewindDenial { get; init; }

    /// <summary>Validates and compiles the filter of an export from a table.</summary>
    public Func<FilterSpecification, TableDefinition, Outcome<ExportFilter>> CompileFilter { get; init; }
        = static (_, _) => ApiErrors.MemberNotSupported("FilterSpecification");

    public JobSettings Settings { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>Decides whether anything may be deleted by time. By default, <see cref="Time"/> is trusted.</summary>
    public GroupClock Clock { get => field ??= GroupClock.Of(Time); init; }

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

    public Random NewRandom()
    {
        lock (Random)
        {
            return new Random(Random.Next());
        }
    }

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

    /// <summary>Passes records on in small portions, at the rate that <see cref="Throttle"/> allows.</summary>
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
                await Throttle(bytes, token);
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
        => Catalog.Current.Nodes.Values.Require(FeatureLevels.Recovery) is { } unsupported
            ? throw new ApiException(unsupported)
            : WithDeadlineAsync(deadline => Partitions.AskJobsAsync(request, deadline), token);

    /// <summary>Lists all jobs of a kind, oldest first.</summary>
    public async Task<List<Job>> ListJobsAsync(JobKind kind, CancellationToken token)
    {
        List<Job> jobs = [];
        for (int count = -1; count < jobs.Count;)
        {
            count = jobs.Count;
            JobQuery query = new() { Id = jobs.LastOrDefault()?.Id ?? new JobId { Kind = kind }, Limit = int.MaxValue };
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
