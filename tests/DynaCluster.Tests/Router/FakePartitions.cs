using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Router;

/// <summary>A double of all partition groups: the catalog is real and in memory, items are what the test
/// says.</summary>
internal sealed class FakePartitions : IPartitionChannel
{
    public const string Account = "000000000000";

    private readonly Dictionary<string, byte[]> _state = new(StringComparer.Ordinal);
    private readonly Random _random = new(7);
    private readonly TimeProvider _time;
    private long _revision;

    public FakePartitions(TimeProvider time, int groups = 4)
    {
        _time = time;
        var cluster = new ClusterDefinition { ClusterId = "test", Region = "us-east-1", Account = Account };
        ulong width = (ulong.MaxValue / (ulong)groups) + 1;
        for (uint i = 0; i < groups; i++)
        {
            cluster.Groups.Add(new GroupRange { Group = i + 1, LowHash = unchecked(i * width) });
        }

        var edit = new CatalogEdit(Find);
        NodeRules.DefineCluster(edit, cluster, first: null);
        Commit(edit);
    }

    public CatalogView View { get; } = new();

    /// <summary>False: a new or changed table stays CREATING or UPDATING.</summary>
    public bool TablesSettle { get; set; } = true;

    /// <summary>Called before a question for the newest catalog is answered.</summary>
    public Action OnRefresh { get; set; } = static () => { };

    /// <summary>How many of these questions still find no leader.</summary>
    public int LeaderlessRefreshes { get; set; }

    /// <summary>What becomes of the answer when a table was changed.</summary>
    public Func<CatalogResponse, CatalogResponse> OnTableChanged { get; set; } = static answer => answer;

    /// <summary>Another region is known from now on.</summary>
    public void Introduce(string region)
    {
        var edit = new CatalogEdit(Find);
        RegionDefinition definition = RegionCatalog.Definition(region);
        Assert.Null(RegionRules.AddRegion(
            edit, new AddRegionChange { Region = definition }, _time.GetUtcNow()).Error);
        Commit(edit);
    }

    public Func<WriteRequest, WriteResponse> OnWrite { get; set; } = _ => new WriteResponse();

    /// <summary>The response to a write is delayed until the returned task completes.</summary>
    public Func<Task>? HoldWrite { get; set; }

    public Func<GetRequest, GetResponse> OnGet { get; set; } = _ => new GetResponse();

    public Func<RangeRequest, RangeResponse> OnRange { get; set; } = _ => new RangeResponse();

    public Func<TableStatisticsRequest, TableStatisticsResponse> OnStatistics { get; set; } = _ => new();

    public Func<ChangesRequest, ChangesResponse> OnChanges { get; set; } = _ => new() { NoShard = true };

    public Func<ShardsRequest, ShardsResponse> OnShards { get; set; } = _ => new();

    public Func<JournalRequest, JournalResponse> OnJournal { get; set; }
        = _ => new() { State = new() { Archived = new() } };

    /// <summary>Receives a job request and the function that applies it.</summary>
    public Func<JobRequest, Func<JobRequest, JobResponse>, JobResponse> OnJob { get; set; }
        = static (request, apply) => apply(request);

    /// <summary>False: a new job stays STARTING.</summary>
    public bool JobsStart { get; set; } = true;

    /// <summary>Changes the catalog directly.</summary>
    public void Edit(Action<CatalogEdit> change)
    {
        CatalogEdit edit = new(Find);
        change(edit);
        Commit(edit);
    }

    /// <summary>Applies a rule to the catalog, unless it returns an error.</summary>
    public ApiError? Apply(Func<CatalogEdit, ApiError?> rule)
    {
        CatalogEdit edit = new(Find);
        ApiError? error = rule(edit);
        if (error is null)
        {
            Commit(edit);
        }

        return error;
    }

    /// <summary>Called before a change of a table or its policy is evaluated.</summary>
    public Action OnChanging { get; set; } = static () => { };

    /// <summary>Moves an open job to a later phase.</summary>
    public void Advance(Job job, JobPhase phase)
    {
        Job next = new(job) { Phase = phase, Time = job.Time == 0 ? HybridTime.Of(_time.GetUtcNow()) : job.Time };
        ChangeJobs(new JobRequest { Note = new JobNote { Id = job.Id, Phase = job.Phase, Next = next } });
    }

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        => request is WriteRequest && HoldWrite is { } hold ? AnswerAfterAsync(hold(), request) : new(Answer(request));

    private async ValueTask<IGroupAnswer> AnswerAfterAsync(Task released, IGroupRequest request)
    {
        await released;
        return Answer(request);
    }

    private IGroupAnswer Answer(IGroupRequest request) => request switch
    {
        WriteRequest write => OnWrite(write),
        TransactRequest transaction => new TransactResponse
        {
            Verdict = TransactVerdict.Done,
            Actions = { transaction.Actions.Select(OnWrite) },
        },
        TransactReadRequest read => new TransactReadResponse { Items = { read.Items.Select(OnGet) } },
        GetRequest get => OnGet(get),
        RangeRequest range => OnRange(range),
        TableStatisticsRequest statistics => OnStatistics(statistics),
        ChangesRequest changes => OnChanges(changes),
        ShardsRequest shards => OnShards(shards),
        CatalogRequest change => ChangeCatalog(change),
        JobRequest job => OnJob(job, ChangeJobs),
        JournalRequest journal => OnJournal(journal),
        _ => throw new NotSupportedException(request.Name),
    };

    private CatalogResponse ChangeCatalog(CatalogRequest request)
    {
        if (request.ChangeCase == CatalogRequest.ChangeOneofCase.Refresh)
        {
            if (LeaderlessRefreshes > 0)
            {
                LeaderlessRefreshes--;
                return CatalogResponse.Failed(new RequestError { Fate = RequestFate.NotApplied });
            }

            OnRefresh();
            return new CatalogResponse { Revision = _revision };
        }

        OnChanging();
        var edit = new CatalogEdit(Find) { RequestId = request.RequestId };
        DateTimeOffset now = _time.GetUtcNow();
        if (TableRules.CheckGuard(edit, request.Guard) is { } stale)
        {
            return Refusal(stale);
        }

        if (request.Identity is { } identity)
        {
            return Apply(own => new AccessRules(own, now, _random).Apply(identity)) is { } rejection
                ? Refusal(rejection)
                : new CatalogResponse();
        }

        if (request.ResourcePolicy is { } policy)
        {
            Outcome<string> revision = new AccessRules(edit, now, _random).ChangeResourcePolicy(policy);
            if (revision.Error is { } invalid)
            {
                return Refusal(invalid);
            }

            Commit(edit);
            return new CatalogResponse { PolicyRevision = revision.Value };
        }

        Outcome<TableDefinition> answer = request.ChangeCase switch
        {
            CatalogRequest.ChangeOneofCase.CreateTable
                => TableRules.CreateTable(edit, request.CreateTable, now, _random),
            CatalogRequest.ChangeOneofCase.UpdateTable
                => TableRules.UpdateTable(edit, request.UpdateTable, now, _random, GroupSettings.DefaultSeedHold),
            CatalogRequest.ChangeOneofCase.UpdateTtl => TableRules.UpdateTimeToLive(
                edit, request.UpdateTtl, now, TimeSpan.FromHours(1)),
            CatalogRequest.ChangeOneofCase.TagTable => TableRules.TagTable(edit, request.TagTable, now),
            CatalogRequest.ChangeOneofCase.ProtectTable => Protect(edit, request.ProtectTable),
            CatalogRequest.ChangeOneofCase.NoteImport => TableRules.NoteImport(edit, request.NoteImport, now),
            _ => TableRules.DeleteTable(edit, request.DeleteTable, now, GroupSettings.DefaultSeedHold),
        };
        if (answer.Error is { } error)
        {
            return Refusal(error);
        }

        TableDefinition table = answer.Value.Clone();
        Commit(edit);
        Settle(table);
        return OnTableChanged(new CatalogResponse { Table = table });
    }

    private static CatalogResponse Refusal(ApiError error) => CatalogResponse.Failed(
        new() { Fate = RequestFate.Refused, Type = error.Type, Message = error.Message, Code = (uint)error.Code });

    /// <summary>The recovery window starts at once, as if the first base copy had.</summary>
    private Outcome<TableDefinition> Protect(CatalogEdit edit, ProtectTableChange change)
    {
        Outcome<TableDefinition> table = new JobRules(edit, _time.GetUtcNow(), _random).Protect(change);
        if (table.Error is null && table.Value.RecoveryWindow is { Since: 0 } window)
        {
            window.Since = HybridTime.Of(_time.GetUtcNow());
            edit.Store(table.Value);
            if (edit.ReadRecovery() is { ArchiveId: 0, Reports.Count: 0 } unbound) // this fake has no storage node
            {
                edit.Store(new RecoveryState(unbound) { ArchiveId = 1 });
            }
        }

        return table;
    }

    private JobResponse ChangeJobs(JobRequest request)
    {
        CatalogEdit edit = new(Find);
        if (request.Query is { } query)
        {
            string after = Convert.ToHexString(CatalogKeys.Job(query.Id));
            string end = Convert.ToHexString(CatalogKeys.Job(new JobId { Kind = query.Id.Kind, CreatedAtMs = -1 }));
            IEnumerable<Job> jobs = _state
                .Where(one => string.CompareOrdinal(after, one.Key) < 0 && string.CompareOrdinal(one.Key, end) < 0)
                .OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry => Job.Parser.ParseFrom(entry.Value))
                .Where(job => query.TableName.Length == 0 || job.Table.Name == query.TableName);

            // The catalog may return fewer jobs than the limit.
            return query.Limit == 0 ? new() { Job = edit.FindJob(query.Id) } : new() { Jobs = { jobs.Take(2) } };
        }

        Outcome<JobResponse> outcome = new JobRules(edit, _time.GetUtcNow(), _random).Apply(request);
        if (outcome.Error is { } error)
        {
            return new() { Error = new() { Fate = RequestFate.Refused, Type = error.Type, Message = error.Message } };
        }

        Commit(edit);
        if (JobsStart && request.Begin is not null)
        {
            Advance(outcome.Value.Job, JobPhase.Running);
        }

        return outcome.Value;
    }

    private void Settle(TableDefinition table)
    {
        if (!TablesSettle)
        {
            return;
        }

        var edit = new CatalogEdit(Find);
        TableRules.Activate(edit, table);
        TableRules.Remove(edit, table);
        Commit(edit);
    }

    private ReadOnlyMemory<byte>? Find(ReadOnlySpan<byte> key)
        => _state.TryGetValue(Convert.ToHexString(key), out byte[]? value)
            ? value
            : default(ReadOnlyMemory<byte>?);

    private void Commit(CatalogEdit edit)
    {
        foreach (CatalogMutation mutation in edit.Mutations)
        {
            string key = Convert.ToHexString(mutation.Key);
            if (mutation.Value is null)
            {
                _state.Remove(key);
            }
            else
            {
                _state[key] = mutation.Value;
            }
        }

        View.Advance(Snapshot());
    }

    private CatalogSnapshot Snapshot()
    {
        CatalogEdit edit = new(Find);
        ClusterDefinition cluster = edit.FindCluster()!; // defined in the constructor
        string prefix = Convert.ToHexString([(byte)CatalogRecord.Table]);
        TableEntry[] tables =
        [
            .. _state.Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(entry => TableDefinition.Parser.ParseFrom(entry.Value))
                .OrderBy(table => table.Name, StringComparer.Ordinal)
                .Select(table => new TableEntry(table, TableSchemas.From(table))),
        ];
        return new CatalogSnapshot
        {
            Revision = ++_revision,
            Cluster = cluster,
            Map = new PartitionMap(cluster.Groups.Select(range => (range.Group, range.LowHash))),
            Tables = CatalogTables.Empty.With([], tables),
            Regions = edit.ReadRegions(),
            Identities = edit.ReadIdentities(),
            Access = AccessRecords.Empty.With([], [.. _state
                .Where(entry => entry.Key.StartsWith(
                    Convert.ToHexString([(byte)CatalogRecord.Access]), StringComparison.Ordinal))
                .Select(entry => AccessRecord.Parser.ParseFrom(entry.Value))]),
            Nodes = System.Collections.Frozen.FrozenDictionary.ToFrozenDictionary(edit.ReadNodes(), node => node.Id),
            Recovery = edit.ReadRecovery(),
            Jobs = [.. edit.ReadRecovery().OpenJobs.Select(edit.FindJob).OfType<Job>()],
            Streams =
            [
                .. _state.Where(entry => entry.Key.StartsWith(
                        Convert.ToHexString([(byte)CatalogRecord.Stream]), StringComparison.Ordinal))
                    .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                    .Select(entry => StreamDefinition.Parser.ParseFrom(entry.Value)),
            ],
        };
    }
}
