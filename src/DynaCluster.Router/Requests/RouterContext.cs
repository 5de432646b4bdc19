using DynaCluster.Archive.Stores;
using DynaCluster.Capacity.Services;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Owners;
using DynaCluster.Routing;
using DynaCluster.Routing.Caching;
using DynaCluster.Routing.Items;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Router.Requests;

/// <summary>State shared by the operations of one router. Created once, by the server or a test.</summary>
public sealed class RouterContext
{
    public required RouterOptions Options { get; init; }

    public required CatalogView Catalog { get; init; }

    public required PartitionClient Partitions { get; init; }

    /// <summary>The cache through which <see cref="Partitions"/> sends; null if there is none.</summary>
    public CachingChannel? Cache { get; init; }

    public required ExpressionCompiler Expressions { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Not thread-safe. Used only during startup, to seed thread-safe components.</summary>
    public required Random Random { get; init; }

    /// <summary>Id of this node.</summary>
    public ulong Node { get; init; }

    /// <summary>The memory budget for the requests of this process.</summary>
    public required MemoryBudget Memory { get; init; }

    /// <summary>The node's capacity meters. A router without a node creates its own.</summary>
    public NodeCapacity Capacity { get => field ??= new NodeCapacity(Catalog, Time); init; }

    /// <summary>The fair queue in which long pages are encoded.</summary>
    public ReadScheduler LargeReads { get; init; } = ReadScheduler.Inline;

    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>The buckets of imports and exports; null if the server has none.</summary>
    public IBuckets? Buckets { get; init; }

    public ProviderNetwork ProviderNetwork { get; init; } = ProviderNetwork.Sockets;

    /// <summary>This node is a storage node or has --archive.</summary>
    public bool HasArchive { get; init; } = true;

    /// <summary>Set before the first request; null if this node cannot call other regions.</summary>
    public ReplicaPolicySource? ReplicaPolicies { get; set; }

    /// <summary>Calls the regions that own strongly consistent tables.</summary>
    public GatewayCall Gateways { get; init; } = GatewayCalls.None;

    /// <summary>Provides access to the items of all tables. Created at startup, with the first operation.</summary>
    internal TableOwners Items => field ??= new(Catalog, Partitions, Gateways, Time, new Random(Random.Next()));

    /// <summary>Null unless this is an ephemeral server that has been reset.</summary>
    internal ResetMark? LastReset { get; set; }

    /// <summary>Looks up a table for a control operation. Finds only tables that the request was authorized
    /// for.</summary>
    internal TableEntry? FindTable(RequestAccess access, string name)
        => Catalog.Current.Find(name) is { } table && access.Covers(table.Definition) ? table : null;

    /// <summary>For decoding keys that have no names. It authorizes nothing, so the caller must learn nothing from it
    /// before the request is authorized.</summary>
    internal TableLookup FindKeysOf(ReadOnlyMemory<byte> name)
        => TableLookup.Find(Catalog.Current, Options, name, all: false);

    /// <inheritdoc cref="FindTable"/>
    internal StreamDefinition? FindStream(RequestAccess access, string table, string label)
        => Catalog.Current.FindStream(table, label) is { } stream && access.Covers(stream) ? stream : null;

    /// <summary>Changes a table, unless it is no longer the one that the request was authorized for.</summary>
    internal async ValueTask<Outcome<TableDefinition>> ChangeTableAsync(
        RequestAccess access, string name, CatalogRequest change, CancellationToken token)
    {
        (change.Guard, change.Origin) = (change.CreateTable is null ? access.GuardOf(name) : null, access.Origin);
        ApiError? error = await new ChangeAuthorizer(this, access, name).AuthorizeAsync(change, token);

        uint id = Catalog.Current.Find(name)?.Schema.Id ?? 0;

        // These shared settings have a part that belongs to this region, but an isolated region must not change them.
        error ??= change.UpdateTable is { HasEncrypted: true }
            || change.Capacity?.Scaling?.Edits.Any(static edit => edit.IsWrite) == true
            ? await Items.CheckOwnerAsync(id, token)
            : null;
        Outcome<TableDefinition> changed = error ?? await Partitions.ChangeTableAsync(name, change, token);
        return changed.Error?.Code == ErrorCode.NotOwner ? await Items.ChangeAtOwnerAsync(id, change, token) : changed;
    }

    /// <summary>Changes a table's capacity settings.</summary>
    internal ValueTask<Outcome<TableDefinition>> ChangeCapacityAsync(
        RequestAccess access, string name, CapacityChange change, CancellationToken token)
    {
        change.Table = name;
        return ChangeTableAsync(access, name, new CatalogRequest { Capacity = change }, token);
    }

    /// <summary>The meter of a request for a table's items.</summary>
    internal TableCharges Charges(RequestAccess access, TableSchema table)
    {
        TableCharges charges = new(this, Capacity.Meters.Of(table), access.Permit.Metered
            ?? throw new InvariantBrokenException("an operation that consumes capacity declares its meter"));
        access.FirstCharges ??= charges;
        return charges;
    }

    /// <summary>Whether a throttled read may run anyway, because it would be a cache hit. An overloaded node throttles
    /// cache hits too.</summary>
    /// <param name="hash">A hash in the range of the request's group.</param>
    internal bool IsFree(Throttle throttle, ulong hash, IReplicaRead read)
    {
        if (Cache is null || throttle.Cause == ThrottleCause.Overload || Partitions.Map is not { } map
            || read.Target is not { } target)
        {
            return false;
        }

        if (target.RangeEpoch == 0)
        {
            (target.Group, target.RangeEpoch) = map.OwnerOf(hash);
        }

        return Cache.Holds(read);
    }

    /// <summary>With --strict-validation, rejects a transaction that uses a strongly consistent table.</summary>
    internal ApiError? CheckTransaction(IEnumerable<TableSchema> tables)
        => Options.IsStrict && tables.Any(table => Catalog.Current.Find(table.Id)?.Definition.IsStrong() == true)
            ? ApiErrors.StrongLacks("Transactions are")
            : null;

    /// <summary>While a restore creates a table, DynamoDB hides it from UpdateTable and from tag and TTL operations.
    /// </summary>
    internal bool IsBeingRestored(string table) => Catalog.Current.Find(table)?.Definition.Restore is not null;
}

/// <summary>The wording style of validation errors.</summary>
public enum ErrorStyle
{
    /// <summary>The wording that nearly all AWS regions use today.</summary>
    Current,

    /// <summary>DynamoDB's earlier wording, which tools that compare messages may expect.</summary>
    Earlier,
}

/// <summary>Bound configuration of the router role.</summary>
public sealed record RouterOptions
{
    public string Region { get; init; } = "us-east-1";

    /// <summary>Twelve digits; part of every ARN.</summary>
    public string Account { get; init; } = "000000000000";

    public PageOrigins Origins { get; init; } = PageOrigins.OfThisMachine;

    public ErrorStyle ErrorStyle { get; init; }

    /// <summary>ARN patterns (with * and ?) of the customer managed keys that map to the master key.</summary>
    public IReadOnlyList<string> KmsKeys { get; init; } = [];

    /// <summary>Whether the server's data is discarded when its process exits.</summary>
    public bool IsEphemeral { get; init; }

    /// <summary>Serves a request that is signed for another connected region like one for this region.</summary>
    public bool AcceptsOtherRegions { get; init; }

    /// <summary>Rejects the requests that DynamoDB rejects although they have a correct result here.</summary>
    public bool IsStrict { get; init; }

    /// <summary>How long a request may take before its outcome is reported as unknown. It exceeds a group's waits for a
    /// write's log position and then for its outcome (<see cref="Model.Limits.WriteDeadlineMilliseconds"/> each),
    /// because the group's error is more precise.</summary>
    public TimeSpan RequestDeadline { get; init; } = TimeSpan.FromSeconds(25);

    public static TimeSpan SlowRequestTimeDefault { get; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Requests for items that take at least this long are logged.</summary>
    public TimeSpan SlowRequestTime { get; init; } = SlowRequestTimeDefault;

    public string StreamArn(string table, string label) => $"{TableArn(table)}/stream/{label}";

    public string BackupArn(string table, string backup) => $"{TableArn(table)}/backup/{backup}";

    public string TableArn(string name) => $"arn:aws:dynamodb:{Region}:{Account}:table/{name}";
}
