using System.Security.Cryptography;
using System.Text;
using DynaCluster.Consensus;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Time;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Items;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Telemetry;
using DynaCluster.Node.Transactions;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Storage.Records;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>A sequencer over a log that the test moves, in virtual time and one thread.</summary>
internal sealed class SequencerBed : IDisposable
{
    private readonly SimulatedWorld _world;
    private readonly ExpressionCompiler _compiler = new();
    private readonly NodeMetrics _metrics = new();

    private SequencerBed(
        SimulatedWorld world, TimeProvider time, TableDefinition table, (int Gathered, ClusterTiming Timing) pace,
        uint region = 7)
    {
        _world = world;
        Time = time;
        Definition = table;
        State = new PartitionState(1, Engine, time, faults: null);
        Log.State = new GroupState(State, InFlight, static () => { }) { Runs = null, Condition = null };
        Schemas = new GroupSchemas(State);
        Sequencer = new GroupSequencer(new SequencerParts
        {
            Serving = static () => { },
            Log = Log,
            State = State,
            Reads = new StateReads(State, Disk, _metrics),
            Schemas = Schemas,
            InFlight = InFlight,
            Definitions = id => id == Definition.Id ? Definition : null,
            Backlog = Backlog,
            Deliveries = new(new(), static () => null),
            Memory = Memory,
            CountGroups = static () => 1,
            HasSafeguards = static () => true,
            Disk = new(new(1, FreeSpace.Unlimited, new(), TimeProvider.System), Log, Schemas),
            SchemaEffects =
            [
                ExpiryGenerations.Change, ShippingPositions.Change, Tombstones.Change, StreamShards.Change,
                BulkReceipts.Change,
            ],
            Region = region,
            ClockOffsetMax = Limits.ClockOffsetMax,
            GatheredOperations = pace.Gathered,
            Timing = pace.Timing,
            Time = new SpentTime(this, time),
            Clock = GroupClock.Of(new SpentTime(this, time)),
            Random = new Random(1),
            Metrics = _metrics,
            Events = NullLogger.Instance,
            Failed = fault => Fault = fault,
        });
        var changes = new TableSignals();
        State.Changed = changes.Pulse;
        Core = new GroupCore
        {
            Log = Log,
            State = State,
            Schemas = Schemas,
            Sequencer = Sequencer,
            Changes = changes,
            SchemasChanged = new ChangeSignal(),
            Backlog = Backlog,
            Time = time,
            Metrics = _metrics,
            Events = NullLogger.Instance,
            Failed = fault => Fault = fault,
        };
        Regions = new GroupReplication(
            Core, new RegionBounds { BacklogBytesMax = BacklogBytesMax, TombstoneHold = TombstoneHold });
    }

    /// <summary>Of the group's side of the regions.</summary>
    public const long BacklogBytesMax = 100_000;

    public static TimeSpan TombstoneHold { get; } = TimeSpan.FromMinutes(1);

    public TimeProvider Time { get; }

    /// <summary>What evaluations are said to have taken, all together.</summary>
    public TimeSpan Spent { get; set; }

    /// <summary>How far the wall clock is off.</summary>
    public TimeSpan Skew
    {
        set => _world.Outside.Time.Skew = value;
    }

    public NodeMetrics Metrics => _metrics;

    public ManualLog Log { get; } = new();

    public MemoryEngine Engine { get; } = new();

    public ManualDisk Disk { get; } = new();

    public EntriesInFlight InFlight { get; } = new();

    public PartitionState State { get; }

    public GroupSchemas Schemas { get; }

    /// <summary>What the table's global indexes have not got yet.</summary>
    public ChangeBacklog Backlog { get; } = new();

    public MemoryBudget Memory { get; } = new(Limits.RequestMemoryBytesMin, TimeProvider.System);

    public GroupSequencer Sequencer { get; }

    public GroupCore Core { get; }

    public GroupReplication Regions { get; }

    /// <summary>The table that the catalog's copy knows.</summary>
    public TableDefinition Definition { get; set; }

    /// <summary>Of the requests.</summary>
    public ulong RangeEpoch { get; set; }

    public Exception? Fault { get; private set; }

    public static TableDefinition Table(params LocalIndexDefinition[] indexes)
    {
        TableDefinition table = indexes.Length == 0 ? NodeItems.Draft("bed") : NodeItems.SortedDraft("bed", indexes);
        table.Id = 5;
        table.Version = 1;
        uint id = 0;
        foreach (LocalIndexDefinition index in table.LocalIndexes)
        {
            index.Id = ++id;
        }

        return table;
    }

    /// <summary>Runs a scenario; the sequencer is started, and leads nothing.</summary>
    /// <param name="gathered">By default nothing gathers while entries are in flight.</param>
    public static void Run(
        Func<SequencerBed, Task> scenario, TableDefinition? table = null, int gathered = 1, ClusterTiming? timing =
            null)
    {
        var world = new SimulatedWorld(1);
        world.Run(async () =>
        {
            using var bed =
                new SequencerBed(world, world.Time, table ?? Table(), (gathered, timing ?? ClusterTiming.Local));
            bed.Sequencer.Start();
            await scenario(bed);
            await bed.Sequencer.DisposeAsync();
            Assert.Null(bed.Fault);
            RecordKindTests.AssertDeclared(bed.Engine);
        });
    }

    /// <summary>A group of a region among others of one world: it leads, knows the table, commits at once.</summary>
    /// <param name="ahead">How far the region's clock is off.</param>
    public static async Task<SequencerBed> OpenAsync(
        SimulatedWorld world, TableDefinition table, uint region, TimeSpan ahead)
    {
        SimulatedTime time = world.NewProcess($"region {region}").Time;
        time.Skew = ahead;
        var bed = new SequencerBed(world, time, table, (1, ClusterTiming.Local), region);
        bed.Sequencer.Start();
        bed.Log.CommitsAtOnce = true;
        await bed.LeadAsync();
        await bed.LearnTableAsync();
        return bed;
    }

    /// <summary>Runs a scenario in which the sequencer leads and its group knows the table; nothing commits by itself.
    /// </summary>
    public static void RunLeading(
        Func<SequencerBed, Task> scenario, TableDefinition? table = null, int gathered = 1) => Run(
        async bed =>
        {
            await bed.LeadAsync();
            await bed.LearnTableAsync();
            await scenario(bed);
        },
        table,
        gathered);

    /// <summary>A replica whose background tasks do not run.</summary>
    public GroupReplica CreateReplica(uint group) => new(new ReplicaIdentity(default, group, 1), Core)
    {
        Retention = new ChangeRetention(State, GroupClock.Of(Time)) { Confirmed = static _ => null },
        Regions = Regions,
        Splitter = new(Core, new Random(1), static () => false),
        VectorCodes = new(Core, new(0, static _ => { }, Time), new()),
        Memory = new(Limits.RequestMemoryBytesMin, Time),
    };

    public void Dispose()
    {
        Regions.Dispose();
        _metrics.Dispose();
        State.Dispose();
    }

    /// <summary>Lets everything run that can, in virtual time.</summary>
    public async Task IdleAsync() => await Task.Delay(TimeSpan.FromMilliseconds(50), _world.Time);

    public async Task PassAsync(TimeSpan time) => await Task.Delay(time, _world.Time);

    public async Task LeadAsync()
    {
        Log.Lead();
        await IdleAsync();
        Log.Commit();
        await IdleAsync();
    }

    public async Task LearnTableAsync()
    {
        Task<SchemaResponse> learned = Sequencer.SubmitAsync(new SchemaWrite(Definition));
        await IdleAsync();
        Log.Commit();
        await IdleAsync();
        Assert.True(learned.IsCompletedSuccessfully);
    }

    public Task<WriteResponse> PutAsync(byte[] item, string? condition = null, bool oldItem = false)
        => Sequencer.SubmitAsync(new PutItemWrite(Request(WriteKind.Put, item, item, condition, oldItem)));

    public Task<WriteResponse> DeleteAsync(byte[] key, string? condition = null)
        => Sequencer.SubmitAsync(new DeleteItemWrite(Request(WriteKind.Delete, key, key, condition, false)));

    /// <param name="values">":name" to a value of the update expression.</param>
    public Task<WriteResponse> UpdateAsync(
        byte[] key, string update, ReturnedImage returned, params (string Name, object Value)[] values)
    {
        WriteRequest request = Request(WriteKind.Update, key, key, null, false);
        request.Returned = returned;
        request.Update = ByteString.CopyFrom(_compiler.CompileUpdate(
            Encoding.UTF8.GetBytes(update),
            new Substitutions(default, values.Length == 0 ? default : NodeItems.Map(values)),
            TableSchemas.From(Definition)).Value);
        return Sequencer.SubmitAsync(new UpdateItemWrite(request));
    }

    /// <summary>Puts all of the items, or none.</summary>
    /// <param name="condition">Of each of them.</param>
    public Task<TransactResponse> TransactAsync(string token, string? condition, params byte[][] items)
        => TransactAsync(token, WriteKind.Put, condition, items);

    /// <param name="items">Items, or keys of those to delete.</param>
    public Task<TransactResponse> TransactAsync(string token, WriteKind kind, string? condition, byte[][] items)
        => TransactWrite.SubmitAsync(Core, new TransactRequest
        {
            Token = ByteString.CopyFromUtf8(token),
            Digest = ByteString.CopyFrom(SHA256.HashData([.. items.SelectMany(static item => item)])),
            Since = long.MaxValue,
            Actions = { items.Select(item => Request(kind, item, item, condition, false)) },
        });

    /// <summary>Prepares the deletion of items as one part of a transaction over several groups.</summary>
    public Task<TransactResponse> PrepareDeletesAsync(ByteString tryId, byte[][] keys)
        => TransactWrite.SubmitAsync(Core, new TransactRequest
        {
            Token = tryId,
            TryId = tryId,
            Step = TransactStep.Prepare,
            Actions = { keys.Select(key => Request(WriteKind.Delete, key, key, null, false)) },
        });

    /// <summary>The applied item, or null.</summary>
    public byte[]? Stored(byte[] key)
        => State.Get(ColumnFamily.Items, NodeItems.StorageKey(Definition, key)) is { } stored
            ? ItemHeader.ItemOf(stored.AsSpan()).ToArray()
            : null;

    public long TotalOf(int index, bool bytes = false)
    {
        TableTotals totals = TableTotals.Decode(State.Get(ColumnFamily.Meta, TableTotals.Key(Definition.Id)));
        return bytes ? totals.Bytes(index) : totals.Count(index);
    }

    public int CountOf(EntryKind kind)
        => Log.Entries.Count(entry => !entry.Payload.IsEmpty && new EntryReader(entry.Payload.Span).Kind == kind);

    public byte[] Condition(string text) => _compiler.CompileCondition(
        Encoding.UTF8.GetBytes(text), new Substitutions(default, default)).Value;

    public static long NumberOf(ByteString item, string name)
    {
        new MapView(item.Span).TryGet(Encoding.UTF8.GetBytes(name), out AttributeView value);
        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        return long.Parse(text[..NumberCodec.Format(value.Bytes, text)], provider: null);
    }

    private WriteRequest Request(WriteKind kind, byte[] key, byte[] item, string? condition, bool oldItem)
    {
        WriteRequest request = new()
        {
            Target = NodeItems.Target(Definition, 1),
            Kind = kind,
            Key = ByteString.CopyFrom(NodeItems.StorageKey(Definition, key)),
            Item = ByteString.CopyFrom(item),
            Condition = condition is null ? ByteString.Empty : ByteString.CopyFrom(Condition(condition)),
            OldItemOnFailedCondition = oldItem,
        };
        request.Target.RangeEpoch = RangeEpoch;
        return request;
    }

    /// <summary>Virtual time stands still while anything runs.</summary>
    private sealed class SpentTime(SequencerBed bed, TimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp()
            => time.GetTimestamp() + (long)(bed.Spent.TotalSeconds * time.TimestampFrequency);

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
            => time.CreateTimer(callback, state, dueTime, period);
    }
}
