using System.Net;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Regions;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>The real log and the real store below one node.</summary>
public sealed class NodeSliceTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("dynacluster-node-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task An_item_that_was_put_is_there_after_a_restart()
    {
        TableDefinition table;
        await using (ClusterNode node = await StartAsync())
        {
            CatalogResponse created = await node.Host.Partitions.AskAsync(
                new CatalogRequest { CreateTable = new CreateTableChange { Draft = NodeItems.Draft("slice") } }, Token);
            Assert.Equal("", created.ErrorType);
            table = created.Table;
            WriteResponse put = await node.Host.Partitions.AskAsync(
                NodeItems.Put(node.Host.Catalog.Current, table, NodeItems.Item("a", 1)), Token);
            Assert.Null(put.Error);
        }

        await using (ClusterNode node = await StartAsync())
        {
            GetResponse got = await node.Host.Partitions.AskAsync(
                NodeItems.Get(node.Host.Catalog.Current, table, "a", consistent: true), Token);
            Assert.Equal(NodeItems.Item("a", 1), got.Item.ToByteArray());
        }
    }

    [Fact]
    public async Task What_was_put_is_shipped_and_what_is_delivered_is_there()
    {
        await using ClusterNode node = await StartAsync();
        TableDefinition table = await MakeGlobalAsync(node);
        await node.Host.Partitions.AskAsync(
            NodeItems.Put(node.Host.Catalog.Current, table, NodeItems.Item("a", 1)), Token);
        uint group = NodeItems.GroupOf(node.Host.Catalog.Current, NodeItems.Key("a"));
        ReplicationResponse shipped = await node.Host.Partitions.AskAsync(
            new ReplicationRequest
            {
                Group = group,
                Shipment = new ShipmentRequest { Table = table.Id, Region = OtherRegion, Shipper = 1, WaitMs = 9_000 },
            },
            Token);
        VersionedItem change = shipped.Shipment.Changes.Single();
        Assert.Equal(NodeItems.Item("a", 1), change.Item.ToByteArray());

        VersionedItem answer = RegionsBed.Version("a", 2, change.Time + 1, OtherRegion);
        Assert.Equal(1u, (await DeliverAsync(node, table, answer)).Batch.Taken);
        GetResponse got = await node.Host.Partitions.AskAsync(
            NodeItems.Get(node.Host.Catalog.Current, table, "a", consistent: true), Token);
        Assert.Equal(NodeItems.Item("a", 2), got.Item.ToByteArray());
    }

    [Fact]
    public async Task Hazard23_On_a_full_disk_other_regions_keep_their_items_and_the_deletes_that_free_nothing()
    {
        await using ClusterNode node = await StartAsync(reserve: 1L << 50);
        TableDefinition table = await MakeGlobalAsync(node);
        await DeliverAsync(node, table, RegionsBed.Version("a", null, 40, OtherRegion)); // brings the schema
        RequestError error = (await DeliverAsync(node, table, RegionsBed.Version("a", 1, 50, OtherRegion))).Error;
        ReplicationResponse deleted = await DeliverAsync(node, table, RegionsBed.Version("a", null, 50, OtherRegion));
        Assert.Equal((RequestFate.Refused, RequestFate.Refused), (error.Fate, deleted.Error.Fate));
        Assert.Equal(ApiErrors.DeleteIsStreamed(table.Name).Message, deleted.Error.Message);
    }

    private static uint OtherRegion => RegionId.Of("eu-west-1");

    private static async Task<ReplicationResponse> DeliverAsync(
        ClusterNode node, TableDefinition table, VersionedItem change)
    {
        uint group = NodeItems.GroupOf(node.Host.Catalog.Current, NodeItems.Key("a"));
        return await node.Host.Partitions.AskAsync(
            new ReplicationRequest
            {
                Group = group,
                Batch = new ReplicatedBatchRequest { Target = NodeItems.Target(table, group), Changes = { change } },
            },
            Token);
    }

    /// <summary>A table that another region is to have, too.</summary>
    private static async Task<TableDefinition> MakeGlobalAsync(ClusterNode node)
    {
        var other = new RegionDefinition
        {
            Name = "eu-west-1",
            Id = OtherRegion,
            ClusterId = Guid.AllBitsSet.ToString("N"),
            Account = "000000000000",
            Endpoints = { "10.0.0.1:8001" },
        };
        var replica = new ReplicaChange
        {
            Action = ReplicaAction.Create,
            Replica = new TableReplica { Region = other.Name },
        };
        CatalogResponse changed = new();
        foreach (CatalogRequest change in (CatalogRequest[])[
            new() { AddRegion = new AddRegionChange { Region = other } },
            new() { CreateTable = new CreateTableChange { Draft = NodeItems.Draft("slice") } },
            new() { UpdateTable = new UpdateTableChange { Name = "slice", Replicas = { replica } } }])
        {
            changed = await node.Host.Partitions.AskAsync(change, Token);
            Assert.Equal("", changed.ErrorType);
        }

        return changed.Table;
    }

    private async Task<ClusterNode> StartAsync(long reserve = 0)
    {
        ClusterNode node = await ClusterNode.OpenAsync(
            new DiskNodeSettings
            {
                Folder = _folder,
                Owner = new SilentOwner(),
                Site = "",
                RequiresCredentials = false,
                Region = "us-east-1",
                Account = "000000000000",
                NodePort = new IPEndPoint(IPAddress.Loopback, 0),
                Entry = new ClusterEntrySettings([], Bootstraps: false, DataGroups: 2),
                Memory = MemoryShares.Of(512L * 1024 * 1024),
                Time = TimeProvider.System,
                Random = new Random(1),
                ReserveBytes = reserve,
                HasBallast = false,
            },
            NullLoggerFactory.Instance,
            static (message, cause) => throw new InvalidOperationException(message, cause),
            Token);
        await node.StartAsync(Token);
        return node;
    }
}
