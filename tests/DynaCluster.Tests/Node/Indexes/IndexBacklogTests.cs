using System.Diagnostics.Metrics;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Hosting;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using DynaCluster.Tests.Placement.Catalog;
using DynaCluster.Tests.Routing.Links;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Indexes;

/// <summary>A group that leads a table whose global index is in another group, which answers or does not.</summary>
public sealed class IndexBacklogTests
{
    private const uint Group = 1;
    private const int BacklogBytesMax = 10_000;

    private static readonly TimeSpan s_while = TimeSpan.FromSeconds(10); // virtual

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Writes_of_a_table_are_throttled_while_its_index_is_too_far_behind() => Run(static async bed =>
    {
        bed.IsSilent = true;
        RequestError refused = await bed.FillAsync();
        Assert.Equal("ProvisionedThroughputExceededException", refused.Type);
        Assert.InRange(refused.Throttle.Index, DynaCluster.Model.Tables.GlobalIndexSchema.FirstId, uint.MaxValue);
        bed.IsSilent = false;
        await bed.PassAsync();
        Assert.Null((await bed.PutAsync()).Error);
    });

    [Fact]
    public void A_new_leader_counts_what_the_one_before_left() => Run(static async bed =>
    {
        bed.IsSilent = true;
        await bed.FillAsync();
        bed.Log.Depose();
        await bed.PassAsync();
        (bed.IsSilent, bed.TakesNothing) = (false, true); // it tells what it has
        await bed.LeadAsync();
        Assert.Equal("ProvisionedThroughputExceededException", (await bed.PutAsync()).Error?.Type);
        bed.TakesNothing = false;
        await bed.PassAsync();
        Assert.Null((await bed.PutAsync()).Error);
    });

    [Fact]
    public void A_new_leader_asks_no_destination_about_a_table_that_is_delivered() => Run(static async bed =>
    {
        Assert.Equal(0, bed.Requests);
        await bed.PutAsync();
        await bed.PassAsync();
        await bed.PassAsync();
        (ChangeOffset stored, int requests) = (bed.Stored, bed.Requests);
        bed.Log.Depose();
        await bed.PassAsync();
        await bed.LeadAsync();
        Assert.Equal((2, 2), (requests, bed.Requests)); // one question and one batch

        await bed.PutAsync();
        await bed.PassAsync();
        Assert.True(bed.Stored > stored);
    });

    [Theory]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(20)]
    public void A_change_after_a_quiet_time_is_delivered(int periods) => Run(async bed =>
    {
        await bed.PutAsync();
        for (int period = 0; period < periods; period++)
        {
            await bed.PassAsync();
        }

        ChangeOffset stored = bed.Stored;
        await bed.PutAsync();
        await bed.PassAsync();
        Assert.True(bed.Stored > stored);
    });

    [Fact]
    public void The_lag_of_an_index_is_among_the_metrics() => Run(static async bed =>
    {
        await bed.PassAsync();
        bed.TakesNothing = true;
        await bed.PutAsync();
        await bed.PassAsync();
        Assert.InRange(Measure("dynacluster.index.lag"), s_while.TotalSeconds, 2 * s_while.TotalSeconds);
        Assert.InRange(Measure("dynacluster.index.backlog"), Bed.TextBytes, 2 * Bed.TextBytes);
        bed.TakesNothing = false;
        await bed.PassAsync();
        Assert.Equal((0, 0), (Measure("dynacluster.index.lag"), Measure("dynacluster.index.backlog")));
    });

    [Fact]
    public void A_group_that_gets_nothing_of_an_index_stores_how_far_it_is_all_the_same() => Run(static async bed =>
    {
        int large = Limits.ItemBytesMax - 1000;
        for (long bytes = 0; bytes < IndexLane.IndexPassedBytesMax; bytes += large)
        {
            Assert.Null((await bed.PutAsync(large, isIndexed: false)).Error);
            await bed.PassAsync();
        }

        Assert.NotEqual(default, bed.Stored);
    });

    private static void Run(Func<Bed, Task> scenario)
    {
        var world = new SimulatedWorld(1);
        world.Run(async () =>
        {
            Bed bed = new(world);
            await bed.Host.StartAsync(Token);
            await bed.Host.OpenReplicaAsync(
                new ReplicaPlacement(new ReplicaIdentity(default, Group, 1)) { Founding = new Membership(1) }, Token);
            await bed.LeadAsync();
            await scenario(bed);
            await bed.Host.DisposeAsync();
        });
    }

    /// <summary>Of the index of these tests: other tests have tables, too.</summary>
    private static double Measure(string name)
    {
        double seen = double.NaN;
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            foreach ((string key, object? tag) in tags)
            {
                seen = key == "table" && Equals(tag, Bed.TableName) ? value : seen;
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return seen;
    }

    private sealed class Bed
    {
        public const string TableName = "backlog-bed";
        public const int TextBytes = 1000;

        private readonly TableDefinition _table = Table();
        private readonly SimulatedWorld _world;
        private int _items;

        public Bed(SimulatedWorld world)
        {
            _world = world;
            CatalogView catalog = new();
            CatalogCopy copy = Catalogs.CopyOf(1, [Catalogs.Node(1)]);
            copy.Tables.Add(_table);
            catalog.Advance(CatalogCopies.Apply(copy, CatalogSnapshot.Empty));
            ScriptedGroups others = new() { OnIndex = Take };
            Host = new NodeHost(
                new NodeSettings
                {
                    ClusterId = default,
                    Region = "us-east-1",
                    Account = "000000000000",
                    DataGroups = 1,
                    Replicas = [],
                },
                new ManualNode(Open)
                {
                    Catalog = catalog,
                    Adjust = cluster => cluster with { Channel = others },
                }.Parts(world.Time) with
                { Groups = new GroupSettings { IndexBacklogBytesMax = BacklogBytesMax } });
        }

        public NodeHost Host { get; }

        public ManualLog Log { get; private set; } = new();

        /// <summary>The group of the index does not answer.</summary>
        public bool IsSilent { get; set; }

        /// <summary>It tells what it has, and takes no changes.</summary>
        public bool TakesNothing { get; set; }

        /// <summary>What it has taken.</summary>
        public ChangeOffset Stored { get; private set; }

        public int Requests { get; private set; }

        public async Task LeadAsync()
        {
            Log.CommitsAtOnce = true;
            Log.Lead();
            await PassAsync();
        }

        public Task PassAsync() => Task.Delay(s_while, _world.Time);

        public async Task<WriteResponse> PutAsync(int bytes = TextBytes, bool isIndexed = true)
        {
            byte[] item = NodeItems.Map(
                (isIndexed ? "by" : "of", "all"), ("pk", $"{_items++}"), ("text", new string('x', bytes)));
            return await Host.Partitions.AskAsync(
                new WriteRequest
                {
                    Target = NodeItems.Target(_table, Group),
                    Kind = WriteKind.Put,
                    Key = ByteString.CopyFrom(NodeItems.StorageKey(_table, item)),
                    Item = ByteString.CopyFrom(item),
                },
                Token);
        }

        /// <summary>Writes until it is refused.</summary>
        public async Task<RequestError> FillAsync()
        {
            for (int i = 0; i <= 2 * BacklogBytesMax / TextBytes; i++)
            {
                if ((await PutAsync()).Error is { } error)
                {
                    return error;
                }
            }

            throw new InvalidOperationException("Nothing was refused.");
        }

        private static TableDefinition Table()
        {
            TableDefinition table = IndexCatalog.Active(BillingMode.PayPerRequest, "by").Table;
            table.Name = TableName;
            return table;
        }

        private ManualLog Open(ReplicaIdentity replica, Membership? founding, ReplicatedState state)
            => Log = new ManualLog { Group = replica.Group, State = state };

        private IndexBatchResponse Take(IndexBatchRequest request)
        {
            Requests++;
            if (IsSilent || (TakesNothing && !request.Ask))
            {
                return new IndexBatchResponse { Error = ScriptedGroups.NotApplied() };
            }

            if (!request.Ask && ChangePositions.PlaceOf(request.Previous) == Stored)
            {
                Stored = ChangePositions.PlaceOf(request.Last);
            }

            return new IndexBatchResponse { Stored = ChangePositions.Of(Stored) };
        }
    }
}
