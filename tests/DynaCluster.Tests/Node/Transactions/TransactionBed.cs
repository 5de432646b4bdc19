using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Transactions;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Transactions;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>
/// Three groups of one node and the way to them, in virtual time. A test holds messages, loses answers and changes
/// leaders. Items are numbers under the keys x, y and z, one in each group; x lies in the one that decides.
/// </summary>
internal sealed class TransactionBed : IPartitionChannel
{
    private static readonly string[] s_names = ["x", "y", "z"];

    private readonly ExpressionCompiler _compiler = new();
    private readonly List<Gate> _gates = [];
    private readonly TableDefinition _table;
    private readonly string[] _keys;
    private readonly SequencerBed[] _beds;
    private readonly GroupReplica[] _replicas;
    private readonly SimulatedWorld _world;
    private readonly TransactionClient _router;
    private int _seed;

    private TransactionBed(SimulatedWorld world, TableDefinition table, SequencerBed[] beds)
    {
        _world = world;
        _table = table;
        _router = NewRouter();
        _beds = beds;
        _keys = [.. Enumerable.Range(1, beds.Length).Select(group => Enumerable.Range(0, 1000)
            .Select(static number => $"key-{number}").First(key => Map.GroupOf(HashOf(key)) == group))];
        _replicas = [.. beds.Select(static (bed, at) => bed.CreateReplica((uint)at + 1))];
    }

    public static PartitionMap Map { get; } = new([(1u, 0ul), (2u, 1ul << 62), (3u, 1ul << 63)]);

    /// <summary>Groups that have no leader, as far as anybody knows.</summary>
    public HashSet<uint> Away { get; } = [];

    /// <summary>The group applies the first such request, and becomes unreachable before it responds.</summary>
    public Func<IGroupRequest, bool>? CutsOffAfter { get; set; }

    public Func<IGroupRequest, bool> Throttles { get; set; } = static _ => false;

    /// <summary>All requests, in order.</summary>
    public List<IGroupRequest> Asked { get; } = [];

    /// <param name="keeps">Whether groups ask what became of old locks.</param>
    public static void Run(Func<TransactionBed, Task> scenario, bool keeps = true, TableDefinition? table = null)
    {
        SimulatedWorld world = new(1);
        world.Run(async () =>
        {
            TableDefinition definition = table ?? SequencerBed.Table();
            SequencerBed[] beds = await Task.WhenAll(Enumerable.Range(0, s_names.Length)
                .Select(_ => SequencerBed.OpenAsync(world, definition, region: 7, TimeSpan.Zero)));
            TransactionBed bed = new(world, definition, beds);
            TransactionResolver[] keepers =
                [.. beds.Where(_ => keeps).Select(one => new TransactionResolver(one.Core, bed, static () => Map))];
            Array.ForEach(keepers, static keeper => keeper.Start());
            await bed.WriteAsync("x-", "first");
            await scenario(bed);
            foreach (TransactionResolver keeper in keepers)
            {
                await keeper.DisposeAsync();
            }

            foreach (SequencerBed one in beds)
            {
                await one.Sequencer.DisposeAsync();
                Assert.Null(one.Fault);
                one.Dispose();
            }
        });
    }

    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        Asked.Add(request);
        return await DeliverAsync(request).WaitAsync(token); // it arrives also when nobody waits for it any more
    }

    private async Task<IGroupAnswer> DeliverAsync(IGroupRequest request)
    {
        Gate? gate = _gates.Find(one => one.Concerns(request));
        await (gate?.Arrived(request) ?? Task.CompletedTask);
        if (Away.Contains(request.Group))
        {
            return request.Refused(RequestErrors.NotApplied());
        }

        if (Throttles(request))
        {
            return request.Refused(new RequestError { Fate = RequestFate.Refused, Type = "ThrottlingException" });
        }

        IGroupAnswer answer = await _replicas[request.Group - 1].AnswerAsync(request, CancellationToken.None);
        if (CutsOffAfter?.Invoke(request) == true)
        {
            // What PartitionLink does with a repeatable request when its connection breaks.
            CutsOffAfter = null;
            Away.Add(request.Group);
            request.NoteUnanswered();
            return request.Refused(RequestErrors.NotApplied());
        }

        return gate is { LosesAnswer: true } ? request.Refused(RequestErrors.Unknown()) : answer;
    }

    /// <summary>A router that has heard of nothing yet.</summary>
    /// <param name="registers">False for a router of the previous version, or one whose level is held.</param>
    public TransactionClient NewRouter(bool registers = false) => new(
        new PartitionClient(
            this, new ScriptedView(static () => Map) { HasSafeguards = registers }, _world.Time, new Random(++_seed)),
        new Random(++_seed));

    /// <summary>The node of a group has no rest any more until the gate is opened.</summary>
    /// <param name="concerns">Selects the requests to block.</param>
    public Gate Hold(Func<IGroupRequest, bool> concerns, bool losesAnswer = false)
    {
        Gate gate = new(concerns, losesAnswer);
        _gates.Add(gate);
        return gate;
    }

    public async Task PassAsync(TimeSpan time) => await Task.Delay(time, _world.Time);

    /// <summary>Until nothing more happens by itself.</summary>
    public Task IdleAsync() => PassAsync(TimeSpan.FromMilliseconds(200));

    /// <summary>The group of an item gets another leader.</summary>
    public async Task LeadAnewAsync(string name)
    {
        SequencerBed bed = _beds[Array.IndexOf(s_names, name)];
        bed.Log.Depose();
        await bed.IdleAsync();
        await bed.LeadAsync();
    }

    /// <summary>Makes the clock of an item's group wrong.</summary>
    public void Skew(string name, TimeSpan ahead) => ((SimulatedTime)BedOf(name).Time).Skew = ahead;

    public SequencerBed BedOf(string name) => _beds[Array.IndexOf(s_names, name)];

    /// <summary>"x+1 y+1" adds to two items; "x=1" asks that one has a value, "x-" deletes it, "x*" makes it where
    /// there is none.</summary>
    /// <param name="router">Null: one that has heard of the group that decides.</param>
    /// <param name="patience">Of the caller; null: without end.</param>
    public async Task<Outcome<TransactResponse>> WriteAsync(
        string actions, string token = "t", TransactionClient? router = null, TimeSpan? patience = null)
    {
        string[] all = actions.Split(' ');
        TransactRequest request = new()
        {
            Token = ByteString.CopyFromUtf8(token),
            Digest = ByteString.CopyFromUtf8(actions),
            Actions = { all.Select(ActionOf) },
        };
        using CancellationTokenSource caller = new(patience ?? Timeout.InfiniteTimeSpan, _world.Time);
        return await (router ?? _router).WriteAsync(
            request, [.. all.Select(action => HashOf(KeyOf(action)))], caller.Token);
    }

    /// <summary>One write of one item, as its own operation does it.</summary>
    public async Task<WriteResponse> WriteAloneAsync(string action)
    {
        WriteRequest request = ActionOf(action);
        request.Target.Group = Map.GroupOf(HashOf(KeyOf(action)));
        return await this.AskAsync(request, CancellationToken.None);
    }

    /// <returns>The values at one moment; null: others were in the way.</returns>
    public async Task<string?> ReadAsync(string names)
    {
        string[] all = names.Split(' ');
        Outcome<IReadOnlyList<GetResponse>> read = await _router.ReadAsync(
            [.. all.Select(GetOf)], [.. all.Select(name => HashOf(KeyOf(name)))], CancellationToken.None);
        return read.Error is null
            ? string.Join(' ', read.Value.Select(static one => one.Found ? SequencerBed.NumberOf(one.Item, "v") : 0))
            : null;
    }

    /// <summary>The applied value of an item; 0: there is none.</summary>
    public long this[string name]
        => BedOf(name).Stored(NodeItems.Key(KeyOf(name))) is { } item
            ? SequencerBed.NumberOf(ByteString.CopyFrom(item), "v")
            : 0;

    /// <summary>One round of a read of one item.</summary>
    public async Task<TransactReadResponse> ReadOnceAsync(string name, long seen)
    {
        TransactReadRequest request = new()
        {
            Items = { GetOf(name) },
            Seen = seen,
        };
        request.Target.Group = Map.GroupOf(HashOf(KeyOf(name)));
        return await this.AskAsync(request, CancellationToken.None);
    }

    public int LocksOf(string name) => BedOf(name).Sequencer.Locks?.Tries.Count ?? 0;

    private static ulong HashOf(string key)
    {
        new MapView(NodeItems.Key(key)).TryGet("pk"u8, out AttributeView value);
        return KeyCodec.Hash(value);
    }

    private string KeyOf(string action) => _keys[Array.IndexOf(s_names, action[..1])];

    public byte[] StorageKeyOf(string action) => NodeItems.StorageKey(_table, NodeItems.Key(KeyOf(action)));

    private GetRequest GetOf(string name) => new()
    {
        Target = NodeItems.Target(_table, 0),
        Key = ByteString.CopyFrom(StorageKeyOf(name)),
    };

    private WriteRequest ActionOf(string action)
    {
        WriteRequest request = new()
        {
            Target = NodeItems.Target(_table, 0),
            Key = ByteString.CopyFrom(StorageKeyOf(action)),
            Item = ByteString.CopyFrom(NodeItems.Key(KeyOf(action))),
        };
        switch (action[1])
        {
            case '+':
                request.Kind = WriteKind.Update;
                request.Update = ByteString.CopyFrom(_compiler.CompileUpdate(
                    "ADD v :n"u8,
                    new Substitutions(default, NodeItems.Map((":n", long.Parse(action[2..], provider: null)))),
                    TableSchemas.From(_table)).Value);
                break;
            case '-':
                request.Kind = WriteKind.Delete;
                break;
            case '*':
                request.Kind = WriteKind.Put;
                request.Item = ByteString.CopyFrom(NodeItems.Item(KeyOf(action), 1));
                request.Condition = ByteString.CopyFrom(BedOf(action[..1]).Condition("attribute_not_exists(pk)"));
                break;
            default:
                request.Kind = WriteKind.Check;
                request.Condition = ByteString.CopyFrom(_compiler.CompileCondition(
                    "v = :n"u8,
                    new Substitutions(default, NodeItems.Map((":n", long.Parse(action[2..], provider: null))))).Value);
                break;
        }

        return request;
    }

    /// <summary>Where messages wait.</summary>
    internal sealed class Gate(Func<IGroupRequest, bool> concerns, bool losesAnswer)
    {
        private readonly TaskCompletionSource _open = new();

        public List<IGroupRequest> Waiting { get; } = [];

        public bool LosesAnswer => losesAnswer;

        public bool Concerns(IGroupRequest request) => !_open.Task.IsCompleted && concerns(request);

        public Task Arrived(IGroupRequest request)
        {
            Waiting.Add(request);
            return losesAnswer ? Task.CompletedTask : _open.Task;
        }

        public void Open() => _open.TrySetResult();
    }
}
