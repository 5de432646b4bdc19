using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Tests.Capacity;

/// <summary>One region's catalog in memory, changed by the real rules. Tables are ACTIVE at once.</summary>
internal sealed class CapacityCatalog
{
    private readonly CatalogSnapshots _snapshots;
    private readonly TimeProvider _time;
    private readonly Random _random;

    public CapacityCatalog(TimeProvider time, int nodes = 1, ThroughputMode mode = default, string region = "us-east-1")
    {
        (_time, _random, Region) = (time, new Random((int)(RegionId.Of(region) >> 1)), region);
        Engine = NewEngine();
        State = new PartitionState(0, Engine, time, faults: null);
        _snapshots = new CatalogSnapshots(State);
        ClusterDefinition cluster = ClusterDefinitions.Create(Guid.Empty, region, "000000000000", 1, Now);
        cluster.Throughput = mode;
        Apply(edit =>
        {
            NodeRules.DefineCluster(edit, cluster, first: null);
            edit.Store(Enumerable.Range(1, nodes).Select(static id => new NodeDefinition
            {
                Id = (ulong)id,
                State = NodeState.Active,
                HttpAddress = "127.0.0.1:8000",
                Level = FeatureLevels.Supported,
            }));
        });
    }

    public string Region { get; }

    public CatalogView View { get; } = new();

    public PartitionState State { get; }

    /// <summary>The number of changes that have stored something.</summary>
    public int Entries { get; private set; }

    /// <summary>The table "tab".</summary>
    public TableDefinition Table => View.Current.Find("tab")!.Definition;

    public CapacityResource Resource => new(Table);

    private MemoryEngine Engine { get; }

    private DateTimeOffset Now => _time.GetUtcNow();

    /// <param name="units">Of reads and writes; 0 for on demand.</param>
    public TableDefinition Create(long units, string name = "tab", Action<TableDefinition>? change = null)
    {
        TableDefinition draft = new()
        {
            Name = name,
            PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
            BillingMode = units == 0 ? BillingMode.PayPerRequest : BillingMode.Provisioned,
            ReadCapacityUnits = units,
            WriteCapacityUnits = units,
        };
        change?.Invoke(draft);
        Apply(edit => Assert.Null(TableRules.CreateTable(edit, new() { Draft = draft }, Now, _random).Error));
        return Activate(name);
    }

    public ApiError? Update(UpdateTableChange change)
    {
        ApiError? error = null;
        change.Name = "tab";
        Apply(edit => error = TableRules.UpdateTable(edit, change, Now, _random, TimeSpan.Zero).Error);
        Activate("tab");
        return error;
    }

    public ApiError? SetUnits(long units) => Update(new() { ReadCapacityUnits = units, WriteCapacityUnits = units });

    public void Delete()
    {
        Apply(edit => TableRules.DeleteTable(edit, new DeleteTableChange { Name = "tab" }, Now, TimeSpan.Zero));
        Apply(edit => TableRules.Remove(edit, Table));
    }

    public ApiError? Change(CapacityChange change)
    {
        CatalogEdit edit = NewEdit();
        change = new CapacityChange(change) { Table = change.Table.Length > 0 ? change.Table : "tab" };
        ApiError? error = CapacityRules.Apply(edit, change, Now, _random).Error;
        if (error is null)
        {
            Store(edit);
        }

        return error;
    }

    public void Edit(ScalingEdit edit) => Assert.Null(Change(new() { Scaling = new() { Edits = { edit } } }));

    /// <summary>Registers a target of the table, with a policy at 70 %.</summary>
    public void Scale(long min, long max, bool isWrite = true)
    {
        Edit(new() { IsWrite = isWrite, Register = new() { MinUnits = min, MaxUnits = max } });
        Edit(new() { IsWrite = isWrite, PutPolicy = new() { Name = "seventy", TargetPercent = 70 } });
    }

    public List<ScalingActivityRecord> Activities() => [.. ScalingActivities.Query(State, new() { Limit = 1000 })];

    /// <summary>Merges another region's definition, and treats every replica as copied.</summary>
    public void Hear(CapacityCatalog other)
    {
        MergeTableChange change = new() { Theirs = SharedSettings.WithoutLocalFields(other.Table) };
        change.Copied.Add(other.Table.Global.Replicas.Select(
            static one => new CopiedReplica { Region = one.RegionId, Membership = one.Version }));
        Apply(edit => Assert.Null(RegionRules.MergeTable(edit, change, Now, _random).Error));
        Activate("tab");
    }

    public ApiError? AddReplica(CapacityCatalog other)
    {
        Apply(edit => edit.Store([new RegionDefinition { Name = other.Region, Id = RegionId.Of(other.Region) }]));
        ApiError? error = Update(new()
        {
            Replicas =
                { new ReplicaChange { Action = ReplicaAction.Create, Replica = new() { Region = other.Region } } },
        });
        for (int round = 0; error is null && round < 2; round++)
        {
            other.Hear(this);
            Hear(other);
        }

        return error;
    }

    public void Apply(Action<CatalogEdit> rule)
    {
        CatalogEdit edit = NewEdit();
        rule(edit);
        Store(edit);
    }

    /// <summary>It holds only managed memory, so nothing disposes of it.</summary>
    private static MemoryEngine NewEngine() => new();

    private TableDefinition Activate(string name)
    {
        Apply(edit => TableRules.Activate(edit, edit.FindTable(name)!));
        return View.Current.Find(name)!.Definition;
    }

    private CatalogEdit NewEdit()
        => new(key => Engine.Get(ColumnFamily.Catalog, key) is { } value ? value : default(ReadOnlyMemory<byte>?));

    private void Store(CatalogEdit edit)
    {
        using StorageBatch batch = Engine.CreateBatch();
        foreach ((byte[] key, byte[]? value) in edit.Mutations)
        {
            if (value is null)
            {
                batch.Delete(ColumnFamily.Catalog, key);
            }
            else
            {
                batch.Put(ColumnFamily.Catalog, key, value);
            }

            State.CatalogChanged!(key, value);
        }

        Engine.Write(batch);
        Entries += edit.Mutations.Count > 0 ? 1 : 0;
        CatalogSnapshot built = _snapshots.Build();
        View.Advance(new CatalogSnapshot
        {
            Revision = Entries,
            Cluster = built.Cluster,
            Map = built.Map,
            Tables = built.Tables,
            Nodes = built.Nodes,
        });
    }
}
