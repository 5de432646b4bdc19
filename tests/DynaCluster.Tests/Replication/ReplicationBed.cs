using System.Buffers.Binary;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Routing.Links;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Replication;

/// <summary>The region "here" with four groups and the table "things", which "there" has, too. Groups and the other
/// region are doubles; the clock is the test's.</summary>
internal sealed class ReplicationBed
{
    public const uint Table = 7;
    public const ulong Membership = 20;

    public static readonly ByteString GlobalId = ByteString.CopyFrom(new byte[16]);

    public ReplicationBed()
    {
        Parts = new ReplicatorParts
        {
            Node = 1,
            Catalog = Catalog,
            Partitions = Groups,
            Client = new PartitionClient(
                Groups, ScriptedView.Of(Catalog) with { Leaders = group => Leaders.GetValueOrDefault(group, 1UL) },
                Time, new Random(1)),
            Connect = _ => Other,
            Runs = null,
            Trust = new(null, AllowsClearText: true) { AsksForCredentials = static () => false },
            Time = Time,
            Random = new Random(2),
            Log = NullLogger.Instance,
        };
        Know(TableReplicaStatus.Active);
    }

    public static uint Here { get; } = RegionId.Of("here");

    public static uint There { get; } = RegionId.Of("there");

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public ScriptedGroups Groups { get; } = new();

    public ScriptedRegion Other { get; } = new();

    public CatalogView Catalog { get; } = new();

    /// <summary>Nodes by group; 1 (this one) where none is said.</summary>
    public Dictionary<uint, ulong> Leaders { get; } = [];

    public ReplicatorParts Parts { get; }

    /// <summary>Whether the next catalog knows the region there.</summary>
    public bool IsIntroduced { get; set; } = true;

    /// <summary>The region there and its endpoints.</summary>
    public static RegionDefinition Region => new()
    {
        Name = "there",
        Id = There,
        ClusterId = "c2",
        Endpoints = { "10.0.0.1:8001" },
    };

    /// <summary>Replaces the catalog.</summary>
    /// <param name="status">Of the replica there.</param>
    public void Know(TableReplicaStatus status, params NodeDefinition[] nodes)
    {
        CatalogCopy copy = new()
        {
            Whole = true,
            Revision = Catalog.Current.Revision + 1,
            Cluster = new ClusterDefinition { Region = "here", ClusterId = "c1", Account = "000000000000" },
        };
        for (uint group = 1; group <= 4; group++)
        {
            copy.Cluster.Groups.Add(new GroupRange { Group = group, LowHash = (ulong)(group - 1) << 62 });
        }

        copy.Tables.Add(new TableDefinition
        {
            Id = Table,
            Version = 3,
            Name = "things",
            PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
            Status = TableStatus.Active,
            Global = new GlobalTable
            {
                Id = GlobalId,
                OwnRegion = Here,
                Replicas = { Replica("here", TableReplicaStatus.Active), Replica("there", status) },
            },
        });
        copy.Nodes.Add(nodes);
        copy.Regions.Add(IsIntroduced ? [Region] : []);
        Catalog.Advance(CatalogCopies.Apply(copy, Catalog.Current));
    }

    public static TableReplica Replica(string region, TableReplicaStatus status) => new()
    {
        Region = region,
        RegionId = RegionId.Of(region),
        Version = Membership,
        Status = status,
    };

    /// <summary>A version of an item whose key lies at a place of the hash ring.</summary>
    public static VersionedItem Version(ulong hash, ulong time = 1)
    {
        byte[] key = new byte[11];
        BinaryPrimitives.WriteUInt64BigEndian(key, hash);
        key[8] = (byte)'a';
        key[10] = 1;
        return new VersionedItem { Key = ByteString.CopyFrom(key), Time = time, Region = Here };
    }
}
