using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Requests backups and restores from a simulated cluster, and reads tables and the archive. A table's content
/// maps storage keys without the table id to encoded items, both in hexadecimal.</summary>
public sealed class BackupClient(SimulatedCluster cluster, Connection connection)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    private readonly IPartitionChannel _channel =
        new Connection(cluster.World, cluster, site: 0) { Patience = TimeSpan.FromSeconds(30) }.Channel;

    private readonly IObjectStore _store = cluster.Archive.Open(cluster.World.Time);

    /// <summary>Waits until all nodes see the archive. The nodes of a scripted cluster are first added to the catalog,
    /// so that node N has the id N + 1.</summary>
    public async Task RegisterNodesAsync()
    {
        foreach (SimulatedNode node in cluster.Forms.HasController ? [] : cluster.Nodes)
        {
            await ChangeAsync(Registration(node.Number), catalog => catalog.Nodes.Count > node.Number);
        }

        await UntilAsync(static catalog => RecoveryFacts.CheckArchive(catalog.Recovery, catalog.Nodes.Values) is null);
    }

    private static CatalogRequest Registration(int node) => new()
    {
        RegisterNode = new RegisterNodeChange
        {
            Node = new NodeDefinition
            {
                Zone = "a",
                Storage = true,
                Kinesis = true,
                Level = FeatureLevels.Supported,
                NodeAddress = $"127.0.0.{node + 1}:8002",
                Incarnation = ByteString.CopyFrom([.. Enumerable.Repeat((byte)(node + 1), 16)]),
            },
        },
    };

    /// <summary>Sets the recovery period, and returns the table when all groups know it.</summary>
    public async Task<TableDefinition> ProtectAsync(string table, int days)
    {
        CatalogSnapshot changed = await ChangeAsync(
            new CatalogRequest { ProtectTable = new ProtectTableChange { Table = table, RecoveryPeriodDays = days } },
            catalog => catalog.Find(table)?.Definition is { Recording.IsSettled: true } found
                && found.RecoveryPeriodDays == days);
        return changed.Find(table)!.Definition; // the condition found it
    }

    /// <summary>Repeats a change until the catalog shows it.</summary>
    public async Task<CatalogSnapshot> ChangeAsync(CatalogRequest request, Func<CatalogSnapshot, bool> isDone)
    {
        for (long begun = cluster.World.Now; ; await PauseAsync(begun, request))
        {
            if (await connection.CatalogAsync(revisionMin: 0) is { } catalog && isDone(catalog))
            {
                return catalog;
            }

            await connection.ChangeCatalogAsync(request);
        }
    }

    public async Task<CatalogSnapshot> UntilAsync(Func<CatalogSnapshot, bool> isDone)
    {
        for (long begun = cluster.World.Now; ; await PauseAsync(begun, "a state of the catalog"))
        {
            if (await connection.CatalogAsync(revisionMin: 0) is { } catalog && isDone(catalog))
            {
                return catalog;
            }
        }
    }

    /// <summary>Repeats a request until a leader has responded.</summary>
    public async Task<TAnswer> AskAsync<TAnswer>(IGroupRequest<TAnswer> request)
        where TAnswer : class, IGroupAnswer, new()
    {
        for (long begun = cluster.World.Now; ; await PauseAsync(begun, request))
        {
            TAnswer answer = await _channel.AskAsync(request, CancellationToken.None);
            if (answer.Error is not ({ Fate: RequestFate.Unknown } or { Fate: RequestFate.NotApplied, Type: "" }))
            {
                return answer;
            }
        }
    }

    public Task<JobResponse> BeginBackupAsync(string table) => BeginAsync(
        JobKind.Backup, new Job { Table = new TableDefinition { Name = table }, Backup = new() { Name = "b" } }, null);

    /// <summary>Begins a backup as the table's schedule would, without waiting for its interval.</summary>
    public async Task<JobResponse> BeginScheduledAsync(string table)
    {
        BackupSchedule? schedule = (await UntilAsync(static _ => true)).Find(table)?.Definition.BackupSchedule;
        Job job = new() { Table = new() { Name = table, BackupSchedule = schedule } };
        job.Backup = new() { Name = "scheduled", IsScheduled = true };
        return await BeginAsync(JobKind.Backup, job, null);
    }

    /// <summary>Lists all jobs of a kind that have read a table, oldest first.</summary>
    public async Task<List<Job>> ListAsync(JobKind kind, string table)
    {
        List<Job> jobs = [];
        JobQuery query = new() { Id = new JobId { Kind = kind }, Limit = int.MaxValue, TableName = table };
        while ((await AskAsync(new JobRequest { Query = query })).Jobs is [.., var last] page)
        {
            jobs.AddRange(page);
            query = new JobQuery(query) { Id = last.Id };
        }

        return jobs;
    }

    /// <param name="backup">Null for a point in time.</param>
    /// <param name="time">A hybrid time in whole milliseconds; 0 for the latest.</param>
    public Task<JobResponse> BeginRestoreAsync(TableDefinition table, string target, JobId? backup, ulong time = 0)
        => BeginAsync(
            JobKind.Restore,
            new Job
            {
                Table = new TableDefinition { Name = table.Name },
                Time = time,
                Source = new JobSource { Backup = backup, AllowsInexact = true },
                Restore = new RestoreJob { TargetName = target },
            },
            RecoveryFacts.DraftOf(table, target));

    public Task<JobResponse> BeginRewindAsync(string table, RewindJob window)
        => BeginAsync(JobKind.Rewind, new Job { Table = new TableDefinition { Name = table }, Rewind = window }, null);

    /// <summary>Waits until a job has reached a phase or a later one.</summary>
    /// <param name="isExcused">While it is true, the time does not count against the limit.</param>
    public async Task<Job> WaitAsync(
        JobResponse begun, JobPhase phase = JobPhase.Completed, Func<bool>? isExcused = null)
    {
        Job job = begun.Job ?? throw new SimulationException($"A job was rejected: {begun.Error}");
        for (long since = cluster.World.Now; job.Phase < phase; await PauseAsync(since, job))
        {
            job = (await AskAsync(new JobRequest { Query = new JobQuery { Id = job.Id } })).Job;
            since = isExcused?.Invoke() == true ? cluster.World.Now : since;
        }

        return job;
    }

    /// <summary>Waits for a restore, and returns the content of its table.</summary>
    public async Task<SortedDictionary<string, string>> ReadRestoredAsync(JobResponse begun)
    {
        Job job = await WaitAsync(begun);
        if (job.Phase != JobPhase.Completed)
        {
            throw new SimulationException($"A restore failed: {job.FailureMessage}");
        }

        await UntilAsync(catalog => catalog.Find(job.Restore.Target)?.Definition.Status == TableStatus.Active);
        return await ReadTableAsync(job.Restore.Target);
    }

    public async Task<SortedDictionary<string, string>> ReadTableAsync(uint table)
    {
        SortedDictionary<string, string> items = [];
        foreach (uint group in cluster.DataGroups)
        {
            await AskAsync(new JournalRequest { Group = group }); // the group has a leader that has applied everything
            using IStorageCursor cursor = cluster.Copy(group)!.State.OpenCursor(
                ColumnFamily.Items, KeyCodec.HashEdge(table, 0), KeyCodec.TableEnd(table), reverse: false);
            while (cursor.MoveNext())
            {
                items.Add(
                    Convert.ToHexString(cursor.Key[sizeof(uint)..]),
                    Convert.ToHexString(ItemHeader.ItemOf(cursor.Value)));
            }
        }

        return items;
    }

    /// <param name="store">Null for the cluster's archive.</param>
    public async Task<SortedDictionary<string, string>> ReadBackupAsync(Job backup, IObjectStore? store = null)
    {
        store ??= _store;
        ArchiveManifest manifest = await Manifests.ReadAsync(store, $"{backup.Directory}/{Manifests.Backup}", default);
        return await ReadAsync(
            await FullBackups.OpenAsync(store, SimulatedNode.SortSpace, backup.Directory, manifest, default));
    }

    /// <exception cref="ArchiveDamagedException">The archive does not cover the time.</exception>
    public async Task<SortedDictionary<string, string>> ReadAsOfAsync(PointInTime point)
    {
        CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
        (string directory, ArchiveManifest manifest) = await BaseCopies.FindAsync(
            _store, point, [.. catalog.Jobs.Select(static job => job.Directory)], default);
        return await ReadAsync(manifest.Ranges.Select(
            range => new TableAsOf(_store, SimulatedNode.SortSpace, directory, range) { Point = point }));
    }

    private static async Task<SortedDictionary<string, string>> ReadAsync(IEnumerable<TableAsOf> ranges)
    {
        SortedDictionary<string, string> items = [];
        foreach (TableAsOf range in ranges)
        {
            await foreach (ArchiveRecord item in range.ReadAsync(default, default))
            {
                items.Add(Convert.ToHexString(item.Key.Span), Convert.ToHexString(item.New.Span));
            }
        }

        return items;
    }

    private Task<JobResponse> BeginAsync(JobKind kind, Job job, TableDefinition? target)
    {
        job.Id = JobId.Create(kind, cluster.World.Time.GetUtcNow(), cluster.World.Random);
        return AskAsync(new JobRequest { Begin = new BeginJob { Job = job, Target = target } });
    }

    private Task PauseAsync(long begun, object awaited) => cluster.World.Now - begun > s_patience.Ticks
        ? throw new SimulationException($"Waited too long for {awaited}")
        : Task.Delay(s_pause, cluster.World.Time);
}
