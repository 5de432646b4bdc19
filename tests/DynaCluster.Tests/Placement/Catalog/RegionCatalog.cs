using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Tests.Placement.Catalog;

/// <summary>The catalog of one of several regions, in memory and changed by the real rules. Its groups do what the
/// catalog says when <see cref="Settle"/> lets them.</summary>
internal sealed class RegionCatalog
{
    private readonly SortedDictionary<string, byte[]> _state = new(StringComparer.Ordinal);
    private readonly Random _random;

    public RegionCatalog(string name)
    {
        Name = name;
        _random = new Random(unchecked((int)RegionId.Of(name)));
        Apply(edit => NodeRules.DefineCluster(edit, ClusterOf(name), first: null));
    }

    public string Name { get; }

    public List<CatalogNotice> Notices { get; } = [];

    public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public TimeSpan SeedHold { get; init; } = GroupSettings.DefaultSeedHold;

    /// <summary>Whether the other regions get a deleted replica's last writes, so that it can go.</summary>
    public bool DeliversWrites { get; set; } = true;

    /// <summary>The table "tab", or null.</summary>
    public TableDefinition? Table => Edit().FindTable("tab");

    /// <summary>What the others are told.</summary>
    public IReadOnlyList<TableDefinition> News
        => Table is { Global: not null } table ? [.. Edit().ReadAbsentTables(), table] : Edit().ReadAbsentTables();

    public IReadOnlyList<RegionDefinition> Known => Edit().ReadRegions();

    /// <summary>Regions that know each other; the first has the table "tab".</summary>
    public static RegionCatalog[] Make(params string[] names) => Make(GroupSettings.DefaultSeedHold, names);

    /// <inheritdoc cref="Make(string[])"/>
    public static RegionCatalog[] Make(TimeSpan seedHold, params string[] names)
    {
        RegionCatalog[] regions = [.. names.Select(name => new RegionCatalog(name) { SeedHold = seedHold })];
        foreach (RegionCatalog region in regions)
        {
            foreach (string other in names.Where(name => name != region.Name))
            {
                region.Add(Definition(other));
            }
        }

        regions[0].Create();
        regions[0].Settle();
        return regions;
    }

    /// <summary>The same, and all of them have the table.</summary>
    public static RegionCatalog[] MakeGlobal(TimeSpan seedHold, params string[] names)
    {
        RegionCatalog[] regions = Make(seedHold, names);
        foreach (string name in names.Skip(1))
        {
            Assert.Null(regions[0].AddReplica(name).Error);
            regions[0].Settle();
        }

        MeetAndCopy(regions);
        return regions;
    }

    public static RegionDefinition Definition(string name)
    {
        ClusterDefinition cluster = ClusterOf(name);
        RegionDefinition region = new()
        {
            Name = name,
            Id = RegionId.Of(name),
            ClusterId = cluster.ClusterId,
            Account = cluster.Account,
            Level = FeatureLevels.Supported,
            StretchZones = { cluster.StretchZones },
        };
        region.Endpoints.Add("10.0.0.1:8001");
        return region;
    }

    /// <summary>All tell all others everything, until nobody has anything new, and all groups follow.</summary>
    public static void Meet(params RegionCatalog[] regions)
    {
        for (int round = 0; round < 5; round++)
        {
            foreach (RegionCatalog from in regions)
            {
                foreach (RegionCatalog to in regions.Where(to => to != from))
                {
                    to.Hear(from.News);
                }
            }

            Array.ForEach(regions, region => region.Settle());
        }
    }

    /// <summary>The same, and everything is copied to new replicas.</summary>
    public static void MeetAndCopy(params RegionCatalog[] regions)
    {
        Meet(regions);
        string[] names = [.. regions.Select(region => region.Name)];
        Array.ForEach(regions, region => region.Hear(region.News, copied: names));
        Meet(regions);
    }

    public Outcome<RegionDefinition> Add(RegionDefinition region)
        => Apply(edit => RegionRules.AddRegion(edit, new AddRegionChange { Region = region }, Now));

    public Outcome<RegionDefinition> Forget(string region, bool isLost = false, bool acceptsIncomplete = false)
        => Apply(edit => RegionRules.RemoveRegion(
            edit, new() { Name = region, Lost = isLost, AcceptsIncomplete = acceptsIncomplete }, ["tab"]));

    /// <summary>A table of this region alone.</summary>
    public Outcome<TableDefinition> Create(
        BillingMode mode = BillingMode.PayPerRequest, StreamView stream = StreamView.Unspecified)
    {
        TableDefinition draft = new()
        {
            Name = "tab",
            PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
            BillingMode = mode,
            Stream = stream == StreamView.Unspecified ? null : new TableStream { View = stream },
        };
        return Apply(edit => TableRules.CreateTable(edit, new CreateTableChange { Draft = draft }, Now, _random));
    }

    public Outcome<TableDefinition> Update(UpdateTableChange change)
    {
        change.Name = "tab";
        return Apply(edit => TableRules.UpdateTable(edit, change, Now, _random, SeedHold));
    }

    public Outcome<TableDefinition> AddReplica(string region)
        => Replica(ReplicaAction.Create, new TableReplica { Region = region });

    public Outcome<TableDefinition> DeleteReplica(string region)
        => Replica(ReplicaAction.Delete, new TableReplica { Region = region });

    public Outcome<TableDefinition> Replica(ReplicaAction action, TableReplica replica)
    {
        UpdateTableChange change = new();
        change.Replicas.Add(new ReplicaChange { Action = action, Replica = replica });
        return Update(change);
    }

    public Outcome<TableDefinition> AddIndex(string attribute, KeyType type = KeyType.String, int projected = 0)
    {
        GlobalIndexDefinition index = IndexCatalog.Index(attribute, Table?.BillingMode ?? BillingMode.PayPerRequest);
        index.Name += type == KeyType.String ? "" : $"-{type}";
        index.NonKeyAttributes.Add(Enumerable.Range(0, projected).Select(static number => $"p{number}"));
        KeyAttribute key = new() { Name = attribute, Type = type };
        return Update(new UpdateTableChange { CreateIndex = index, AttributeDefinitions = { key } });
    }

    /// <summary>Switches the table and its indexes to provisioned units.</summary>
    public Outcome<TableDefinition> Provision(long units) => Update(new UpdateTableChange
    {
        BillingMode = BillingMode.Provisioned,
        ReadCapacityUnits = units,
        WriteCapacityUnits = units,
        UpdateIndexes =
        {
            from index in Table?.GlobalIndexes ?? []
            select new IndexThroughputChange { Name = index.Name, ReadCapacityUnits = units, WriteCapacityUnits = 1 },
        },
    });

    /// <summary>Ends the disassociation that a definition shows, as the replicator does.</summary>
    public void EndDisassociation(TableDefinition seen, string unreachable = "") => Apply(edit =>
    {
        RegionRules.EndDisassociation(edit, new()
        {
            Table = "tab",
            TableId = seen.Id,
            Version = seen.Version,
            SinceMs = seen.DisassociatingSinceMs,
            UnreachableRegion = unreachable,
        });
    });

    /// <param name="epoch">The one under which the step was decided; null for the current one.</param>
    /// <returns>Whether the step was taken.</returns>
    public bool HandOver(HandoverStep step, ulong? epoch = null)
    {
        HandoverChange change =
            new() { Table = "tab", TableId = Table!.Id, Epoch = epoch ?? Table.Global.Ownership.Epoch, Step = step };
        return Apply(edit => (Outcome<CatalogResponse>)RegionRules.HandOver(edit, change, Now)).Value.Table is not null;
    }

    public Outcome<TableDefinition> EndDrain(string region)
        => Apply(edit => RegionRules.EndDrain(edit, new() { Table = "tab", Region = region }, Now));

    public Outcome<NodeDefinition> Register(NodeDefinition node)
        => Apply(edit => NodeRules.RegisterNode(edit, new() { Node = node }, Now));

    public Outcome<TableDefinition> Promote(PromotionStep step = default, ulong claim = 0)
        => Apply(edit => RegionRules.PromoteTable(
            edit,
            new()
            {
                Table = "tab",
                Step = step,
                Claim = claim,
                GlobalId = Table?.Promotion?.GlobalId ?? ByteString.Empty,
            }));

    public Outcome<JobResponse> BeginBulkPut() => Apply(edit => new JobRules(edit, Now, _random).Apply(new()
    {
        Begin = new()
        {
            Job = new()
            {
                Id = JobId.Create(JobKind.BulkPut, Now, _random),
                Table = new() { Name = "tab" },
                BulkPut = new() { Request = new() },
            },
        },
    }));

    public void Merge(MergeTableChange change)
        => Assert.Null(Apply(edit => RegionRules.MergeTable(edit, change, Now, _random)).Error);

    public Outcome<TableDefinition> Expire(string attribute, bool enabled) => Apply(edit =>
        TableRules.UpdateTimeToLive(
            edit,
            new UpdateTimeToLiveChange { Table = "tab", Attribute = attribute, Enabled = enabled },
            Now,
            TimeSpan.Zero));

    public Outcome<TableDefinition> Tag(string key, string value) => Apply(edit
        => TableRules.TagTable(
            edit, new() { Table = "tab", Tags = { new TableTag { Key = key, Value = value } } }, Now));

    public Outcome<TableDefinition> Delete() => Apply(
        edit => TableRules.DeleteTable(edit, new DeleteTableChange { Name = "tab" }, Now, SeedHold));

    public TableReplicaStatus? StatusOf(string region) => Table?.Global?.Find(RegionId.Of(region))?.Status;

    public void Hear(IEnumerable<TableDefinition> news, params string[] copied)
    {
        foreach (TableDefinition theirs in news)
        {
            MergeTableChange change = new() { Theirs = theirs };
            change.Copied.Add(copied.Select(RegionId.Of).Select(region => new CopiedReplica
            {
                Region = region,
                Membership = theirs.Global.Find(region)?.Version ?? 0,
            }));
            Merge(change);
        }
    }

    /// <summary>Every group has done what the catalog wants.</summary>
    /// <returns>How many steps it took.</returns>
    public int Settle()
    {
        int steps = 0;
        if (DeliversWrites && Table is { } own && own.IsDraining())
        {
            Assert.Null(EndDrain(Name).Error);
        }

        while (Table is { } table && TableFacts.IsUnfinished(table))
        {
            Assert.True(++steps < 20, $"The table does not come to rest: {table}");
            Apply(edit => Step(edit, table));
        }

        return steps;
    }

    private static void Step(CatalogEdit edit, TableDefinition table)
    {
        if (table.Status == TableStatus.Deleting)
        {
            TableRules.Remove(edit, table);
        }
        else if (TableFacts.IsSchemaUnfinished(table))
        {
            TableRules.Activate(edit, table);
        }
        else if (table.GlobalIndexes.First(index => index.Status != IndexStatus.Active) is { } index)
        {
            IndexRules.SettleIndex(edit, table, index.Id);
            IndexRules.RemoveIndex(edit, table, index.Id);
        }
    }

    private static ClusterDefinition ClusterOf(string region)
    {
        Guid id = new(Encoding.UTF8.GetBytes(region.PadLeft(16)));
        ClusterDefinition cluster = ClusterDefinitions.Create(id, region, "000000000000", 4, DateTimeOffset.UnixEpoch);
        cluster.StretchZones.Add(region == "stretch" ? ["us", "eu", "ap"] : []);
        return cluster;
    }

    private CatalogEdit Edit() => new(key => _state.TryGetValue(Convert.ToHexString(key), out byte[]? value)
        ? value.AsMemory()
        : default(ReadOnlyMemory<byte>?));

    private void Apply(Action<CatalogEdit> rule) => Apply(edit =>
    {
        rule(edit);
        return new Outcome<int>();
    });

    private Outcome<T> Apply<T>(Func<CatalogEdit, Outcome<T>> rule)
    {
        CatalogEdit edit = Edit();
        Outcome<T> outcome = rule(edit);
        Notices.AddRange(edit.Notices);
        foreach (CatalogMutation mutation in outcome.Error is null ? edit.Mutations : [])
        {
            string key = Convert.ToHexString(mutation.Key);
            _state.Remove(key);
            if (mutation.Value is { } value)
            {
                _state.Add(key, value);
            }
        }

        return outcome;
    }
}
