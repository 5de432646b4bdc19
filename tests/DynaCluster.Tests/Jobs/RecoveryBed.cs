using DynaCluster.Jobs.Services;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Telemetry;
using DynaCluster.Tests.Node.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Jobs;

/// <summary>A whole simulated node with its jobs, an archive and one table, in virtual time.</summary>
internal sealed class RecoveryBed
{
    public const string Name = "source";

    private readonly Connection _connection;
    private readonly RunReport _report = new() { Seed = 1 };
    private TableDefinition _table = new();
    private int _names;

    private RecoveryBed(SimulatedWorld world, NodeForms forms)
    {
        BackupForms backups = (forms.Backups ?? new BackupForms()) with
        {
            Through = jobs => new ForgedMessages(jobs.Channel, Intercept, static _ => { }),
        };
        Cluster = new SimulatedCluster(world, forms with { Backups = backups, ComparesStates = false }, Find);
        _connection = new Connection(world, Cluster, site: 0);
        Client = new BackupClient(Cluster, _connection);
    }

    public SimulatedCluster Cluster { get; }

    public BackupClient Client { get; }

    public SimulatedArchive Archive => Cluster.Archive;

    public SimulatedNode Node => Cluster.Nodes[0];

    public BackupsService Service => Node.Serving!.Jobs!.Service;

    public CatalogSnapshot Catalog => Node.Serving!.Host!.Catalog.Current;

    /// <summary>The table as it is, or as it last was.</summary>
    public TableDefinition Table => _table = Catalog.Find(Name)?.Definition ?? _table;

    /// <summary>Sees every request of the jobs.</summary>
    public Action<IGroupRequest> Sent { get; set; } = static _ => { };

    /// <summary>Selects the requests of the jobs that are lost.</summary>
    public Func<IGroupRequest, bool> Rejects { get; set; } = static _ => false;

    /// <summary>Collects the violated invariants. If it is null, they fail the test.</summary>
    public List<string>? Violations { get; set; }

    /// <param name="files">What the archive contains before the node starts.</param>
    public static void Run(
        Func<RecoveryBed, Task> scenario, NodeForms? forms = null, SortedDictionary<string, byte[]>? files = null)
    {
        SimulatedWorld world = new(1);
        Queue<string> events = [];
        world.Trace.Listener = events.Enqueue;
        RecoveryBed bed = new(world, forms ?? NodeForms.Real);
        foreach ((string key, byte[] content) in files ?? [])
        {
            bed.Archive.Files.Add(key, content);
        }

        try
        {
            world.Run(async () =>
            {
                bed.Cluster.Start();
                await bed.Client.RegisterNodesAsync();
                await bed.Client.ChangeAsync(
                    new CatalogRequest { CreateTable = new CreateTableChange { Draft = NodeItems.Draft(Name) } },
                    static catalog => catalog.Find(Name)?.Definition.Status == TableStatus.Active);
                await scenario(bed);
            });
        }
        finally
        {
            bed._report.Conclude(world, [bed.Cluster]);
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', events.TakeLast(10)));
            Assert.Empty(bed._report.Findings);
        }
    }

    public Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Cluster.World.Time);

    /// <summary>Kills the node, and starts it again with a clock that is off by so many seconds.</summary>
    public async Task RestartAsync(double skewSeconds = 0)
    {
        Node.Kill();
        Node.Skew = TimeSpan.FromSeconds(skewSeconds);
        Node.Start();
        await Client.UntilAsync(_ => Node.Serving is not null);
    }

    /// <summary>Moves the node's clock and the retention time ahead, and lets the jobs delete what has expired.
    /// </summary>
    public async Task AgeAsync(TimeSpan age)
    {
        await RestartAsync(age.TotalSeconds);
        long nowMs = (Cluster.World.Time.GetUtcNow() + age).ToUnixTimeMilliseconds();
        await Client.AskAsync(new JobRequest { RetentionTimeMs = nowMs });
        await PassAsync(3);
    }

    public async Task<IReadOnlyList<Job>> ListAsync(JobKind kind) => (await Client.AskAsync(
        new JobRequest { Query = new JobQuery { Id = new JobId { Kind = kind }, Limit = 10 } })).Jobs;

    /// <summary>Enables point-in-time recovery, and waits for the first base copy.</summary>
    public async Task ProtectAsync(string table = Name)
    {
        await Client.ProtectAsync(table, days: 1);
        await Client.UntilAsync(catalog => catalog.Find(table)!.Definition.RecoveryWindow.CopiedAtMs > 0);
    }

    /// <summary>Moves the cluster to a new timeline, as if it had met a clone.</summary>
    public async Task ForkAsync()
    {
        for (string old = Catalog.Recovery.Timeline; Catalog.Recovery.Timeline == old;)
        {
            TimelineChange fork = new() { Timeline = old, Sequence = Catalog.Recovery.Sequence, Forks = true };
            await Client.AskAsync(new JobRequest { Timeline = fork });
        }
    }

    public string KeyIn(uint group) => Enumerable.Range(0, 1000).Select(static number => $"key-{number}")
        .First(key => NodeItems.GroupOf(Catalog, NodeItems.Key(key)) == group);

    public async Task PutAsync(byte[] item)
        => Assert.True(await _connection.WriteAsync(NodeItems.Put(Catalog, Table, item)) is { Error: null });

    /// <summary>Writes the value to the first keys.</summary>
    public Task FillAsync(long value, int count = 20)
        => Task.WhenAll(Enumerable.Range(0, count).Select(key => PutAsync(NodeItems.Item($"key-{key}", value))));

    public async Task DeleteAsync(string key)
        => Assert.True(await _connection.WriteAsync(WriteOf(NodeItems.Key(key), WriteKind.Delete)) is { Error: null });

    /// <param name="settles">If false, the participants must find out the outcome by themselves, some time later.
    /// </param>
    public async Task TransactAsync(IEnumerable<byte[]> items, WriteKind kind = WriteKind.Put, bool settles = true)
    {
        TransactRequest request = new()
        {
            Token = ByteString.CopyFromUtf8($"token-{++_names}"),
            Actions = { items.Select(item => WriteOf(item, kind)) },
        };
        Outcome<TransactResponse> outcome = await _connection
            .Transactions(settles ? null : Mutant.AnswersBeforeTheEnd(NodeForms.Real).TransactsThrough)
            .WriteAsync(request, [.. items.Select(HashOf)], CancellationToken.None);
        Assert.Null(outcome.Error);
        Assert.Equal(TransactVerdict.Done, outcome.Value.Verdict);
    }

    public Task<SortedDictionary<string, string>> ReadAsync() => Client.ReadTableAsync(Table.Id);

    public async Task<Job> BackUpAsync()
    {
        Job backup = await Client.WaitAsync(await Client.BeginBackupAsync(Name));
        Assert.Equal((JobPhase.Completed, ""), (backup.Phase, backup.FailureMessage));
        await Client.UntilAsync(static catalog => catalog.Find(Name)!.Definition.Recording.IsSettled);
        return backup;
    }

    /// <param name="backup">Null for the latest point in time.</param>
    public Task<JobResponse> BeginRestoreAsync(Job? backup = null)
        => Client.BeginRestoreAsync(backup?.Table ?? Table, $"target-{++_names}", backup?.Id);

    /// <inheritdoc cref="BeginRestoreAsync"/>
    public async Task<SortedDictionary<string, string>> RestoreAsync(Job? backup = null)
        => await Client.ReadRestoredAsync(await BeginRestoreAsync(backup));

    /// <summary>Deletes the table, and returns its system backup, which may not be complete yet.</summary>
    public async Task<JobResponse> DeleteTableAsync()
    {
        await Client.ChangeAsync(
            new CatalogRequest { DeleteTable = new DeleteTableChange { Name = Name } },
            static catalog => catalog.Find(Name) is null);
        return new JobResponse { Job = Assert.Single(await ListAsync(JobKind.Backup)) };
    }

    public Task<JournalResponse> MarkAsync(uint group, ulong follow = 0)
        => Client.AskAsync(new JournalRequest { Group = group, Mark = new JournalMark { Follow = follow } });

    /// <summary>The log index and the commit time of every change that a group ever had.</summary>
    public (long Index, ulong Time)[] ChangesOf(uint group) =>
    [
        .. Cluster.Changes.Of(group, Table.Id).Select(
            static change => (change.Place.Index, new ChangeRecord(change.Record).CommitTime)),
    ];

    public string[] FilesWith(string text) => [.. Archive.Files.Keys.Where(key => key.Contains(text))];

    private static ulong HashOf(byte[] item)
    {
        new MapView(item).TryGet("pk"u8, out AttributeView key);
        return KeyCodec.Hash(key);
    }

    private void Find(Checker checker, string text)
    {
        if (Violations is not null && text.Contains(StepInvariants.EventName, StringComparison.Ordinal))
        {
            Violations.Add(text);
        }
        else
        {
            _report.Find(checker, text);
        }
    }

    private IGroupAnswer? Intercept(IGroupRequest request)
    {
        Sent(request);
        return Rejects(request) ? request.Refused(new RequestError { Fate = RequestFate.Unknown }) : null;
    }

    private WriteRequest WriteOf(byte[] item, WriteKind kind)
    {
        WriteRequest request = NodeItems.Put(Catalog, Table, item);
        request.Kind = kind;
        return request;
    }
}
