using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Node.Expiry;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>
/// A group in each of several regions that have one table, in one thread and virtual time. The test is their
/// replicators and their catalogs. Regions are 1, 2, …; table ids differ, as they do in real regions.
/// </summary>
internal sealed class RegionsBed
{
    /// <summary>Version of the memberships that are there from the start.</summary>
    public const ulong Founding = 1;

    private readonly SimulatedWorld _world;
    private readonly SortedDictionary<uint, SequencerBed> _regions = [];
    private readonly List<TableReplica> _replicas = [];
    private readonly Action<TableDefinition>? _change;

    private RegionsBed(SimulatedWorld world, Action<TableDefinition>? change) => (_world, _change) = (world, change);

    public TimeProvider Time => _world.Time;

    /// <summary>By how much the clock of each region is ahead of that of the one before.</summary>
    public TimeSpan Ahead { get; init; }

    /// <summary>Unix seconds that have just passed.</summary>
    public long Expired => Time.GetUtcNow().ToUnixTimeSeconds() - 1;

    public IEnumerable<uint> Regions => _regions.Keys;

    public SequencerBed this[uint region] => _regions[region];

    /// <param name="change">What the table has beside its key and time to live.</param>
    public static void Run(uint regions, Func<RegionsBed, Task> scenario, Action<TableDefinition>? change = null)
        => Run(new RegionsBed(new SimulatedWorld(1), change), regions, scenario);

    /// <summary>With clocks that differ.</summary>
    public static void Run(int seed, TimeSpan ahead, uint regions, Func<RegionsBed, Task> scenario)
        => Run(new RegionsBed(new SimulatedWorld(seed), null) { Ahead = ahead }, regions, scenario);

    private static void Run(RegionsBed bed, uint regions, Func<RegionsBed, Task> scenario) => bed._world.Run(
        async () =>
        {
            for (uint region = 1; region <= regions; region++)
            {
                bed._replicas.Add(Replica(region, TableReplicaStatus.Active));
            }

            for (uint region = 1; region <= regions; region++)
            {
                await bed.OpenAsync(region);
            }

            await scenario(bed);
            foreach (SequencerBed one in bed._regions.Values)
            {
                await one.Regions.StopAsync();
                await one.Sequencer.DisposeAsync();
                Assert.Null(one.Fault);
                one.Dispose();
            }
        });

    /// <summary>The table is in all regions, with time to live.</summary>
    public TableDefinition DefinitionOf(uint region, uint version)
    {
        TableDefinition table = SequencerBed.Table();
        table.Id = 4 + region;
        table.Version = version;
        table.Ttl = new TableTtl { Attribute = "expires", Status = TtlStatus.Enabled, Generation = 1 };
        table.Global = new GlobalTable { OwnRegion = region };
        table.Global.Replicas.AddRange(_replicas.Select(replica => replica.Clone()));
        _change?.Invoke(table);
        return table;
    }

    /// <summary>A region becomes a replica, with a group that has nothing; everybody knows of it.</summary>
    public async Task JoinAsync(uint region, uint seed)
    {
        TableReplica joining = Replica(region, TableReplicaStatus.Creating);
        joining.Seed = NameOf(seed);
        _replicas.Add(joining);
        await OpenAsync(region);
        await TellAsync([.. Regions.Where(other => other != region)]);
    }

    /// <summary>Everything was copied to a region.</summary>
    public async Task ActivateAsync(uint region)
    {
        _replicas.Single(replica => replica.RegionId == region).Status = TableReplicaStatus.Active;
        await TellAsync([.. Regions]);
    }

    public async Task LeaveAsync(uint region)
    {
        _replicas.RemoveAll(replica => replica.RegionId == region);
        await TellAsync([.. Regions.Where(other => other != region)]);
    }

    /// <summary>What a region's replicator asks its group.</summary>
    public async Task<ReplicationResponse> AskAsync(uint region, ReplicationRequest request)
    {
        request.Group = 1;
        return await _regions[region].Regions.AnswerAsync(request, CancellationToken.None);
    }

    /// <param name="confirmed">Null: as far as the group knows.</param>
    public async Task<ShipmentResponse> ShipAsync(
        uint from, uint to, ShippingPlace? confirmed = null, Action<ShipmentRequest>? change = null)
    {
        var request = new ShipmentRequest
        {
            Table = _regions[from].Definition.Id,
            Region = to,
            Shipper = 1,
            Confirmed = confirmed,
            MayCopy = true,
        };
        change?.Invoke(request);
        ReplicationResponse response = await AskAsync(from, new ReplicationRequest { Shipment = request });
        Assert.Null(response.Error);
        return response.Shipment;
    }

    /// <summary>What arrives from another region.</summary>
    public async Task<ReplicationResponse> DeliverAsync(uint to, IEnumerable<VersionedItem> changes)
    {
        TableDefinition table = _regions[to].Definition;
        var batch = new ReplicatedBatchRequest { Target = NodeItems.Target(table, 1), Changes = { changes } };
        return await AskAsync(to, new ReplicationRequest { Batch = batch });
    }

    /// <summary>Ships until the other region has everything.</summary>
    public async Task DrainAsync(uint from, uint to)
    {
        ShippingPlace? confirmed = null;
        while (true)
        {
            ShipmentResponse shipment = await ShipAsync(from, to, confirmed);
            if (shipment.Changes.Count == 0 && shipment.Next.Copied)
            {
                return;
            }

            Assert.Null((await DeliverAsync(to, shipment.Changes)).Error);
            confirmed = shipment.Next;
        }
    }

    public async Task DrainAllAsync()
    {
        foreach (uint from in Regions)
        {
            foreach (uint to in Regions.Where(to => to != from))
            {
                await DrainAsync(from, to);
            }
        }
    }

    /// <summary>Time to live deletes what has expired.</summary>
    public async Task ExpireAsync(uint region)
    {
        SequencerBed bed = _regions[region];
        List<byte[]> entries = [];
        using (IStorageCursor cursor = bed.State.OpenCursor(
            ColumnFamily.LocalIndex,
            ExpiryKeys.Edge(bed.Definition.Id, 1, 0),
            ExpiryKeys.Edge(bed.Definition.Id, 1, Time.GetUtcNow().ToUnixTimeSeconds()),
            reverse: false))
        {
            while (cursor.MoveNext())
            {
                entries.Add(cursor.Key.ToArray());
            }
        }

        foreach (byte[] entry in entries)
        {
            await bed.Sequencer.SubmitAsync(
                new ExpireWrite(new TableVersion(bed.Definition.Id, bed.Definition.Version), entry));
        }
    }

    /// <summary>The items of a region with their stamps: "key=value@time.region".</summary>
    public string Items(uint region) => string.Join(' ', Read(region, ColumnFamily.Items, [], []));

    /// <summary>The tombstones of a region: "key@time.region".</summary>
    public string Tombstones(uint region) => string.Join(' ', Read(
        region,
        ColumnFamily.LocalIndex,
        TombstoneKeys.Edge(_regions[region].Definition.Id, []),
        TombstoneKeys.End(_regions[region].Definition.Id)));

    public static VersionedItem Version(string key, long? value, ulong time, uint region) => new()
    {
        Key = ByteString.CopyFrom(NodeItems.StorageKey(SequencerBed.Table(), NodeItems.Key(key)).AsSpan(sizeof(uint))),
        Item = value is { } number ? ByteString.CopyFrom(NodeItems.Item(key, number)) : ByteString.Empty,
        Time = time,
        Region = region,
    };

    /// <summary>Of a change: "key=value", or "key" where it is deleted.</summary>
    public static string Text(VersionedItem change)
    {
        string key = System.Text.Encoding.UTF8.GetString(change.Key.Span[sizeof(ulong)..^2]);
        return change.Item.IsEmpty ? key : $"{key}={ValueOf(change.Item.Span)}";
    }

    private static TableReplica Replica(uint region, TableReplicaStatus status)
        => new() { Region = NameOf(region), RegionId = region, Version = Founding, Status = status };

    private static string NameOf(uint region) => $"region-{region}";

    private static string ValueOf(ReadOnlySpan<byte> item)
        => new MapView(item).TryGet("v"u8, out _) ? $"{SequencerBed.NumberOf(ByteString.CopyFrom(item), "v")}" : "";

    private async Task OpenAsync(uint region)
        => _regions.Add(
            region, await SequencerBed.OpenAsync(_world, DefinitionOf(region, 1), region, Ahead * (region - 1)));

    private async Task TellAsync(IReadOnlyList<uint> regions)
    {
        foreach (uint region in regions)
        {
            SequencerBed bed = _regions[region];
            bed.Definition = DefinitionOf(region, bed.Definition.Version + 1);
            await bed.LearnTableAsync();
        }
    }

    private IEnumerable<string> Read(uint region, ColumnFamily family, byte[] low, byte[] high)
    {
        using IStorageCursor cursor = _regions[region].State.OpenCursor(family, low, high, reverse: false);
        int at = family == ColumnFamily.Items ? sizeof(uint) : sizeof(uint) + 1;
        while (cursor.MoveNext())
        {
            string key = System.Text.Encoding.UTF8.GetString(cursor.Key[(at + sizeof(ulong))..^2]);
            VersionStamp stamp = ItemHeader.Read(cursor.Value).Stamp;
            ReadOnlySpan<byte> item = ItemHeader.ItemOf(cursor.Value);
            yield return $"{key}{(item.IsEmpty ? "" : $"={ValueOf(item)}")}@{stamp.Time}.{stamp.Region}";
        }
    }
}
