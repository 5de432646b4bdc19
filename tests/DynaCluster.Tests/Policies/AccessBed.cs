using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Policies;

/// <summary>A catalog in memory that the real rules change. Like the catalog's leader, it discards the mutations of a
/// change that fails.</summary>
internal sealed class AccessBed
{
    private static readonly DateTimeOffset s_now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<string, byte[]> _state = new(StringComparer.Ordinal);
    private readonly Random _random;

    /// <param name="seed">Determines the ids of the cluster, its users and its roles.</param>
    public AccessBed(byte seed = 1)
    {
        _random = new Random(seed);
        NodeDefinition first = CatalogBed.Node(1, "a") with { Id = 1, State = NodeState.Active };
        Guid id = new([.. Enumerable.Repeat(seed, 16)]);
        Run(edit =>
        {
            NodeRules.DefineCluster(
                edit, ClusterDefinitions.Create(id, "us-east-1", PolicyBed.Account, 1, s_now), first);
            return null;
        });
    }

    /// <summary>How many mutations the last change collected, including discarded ones.</summary>
    public int LastMutations { get; private set; }

    public Identities Identities => Edit().ReadIdentities();

    public CatalogCounters Counters => Edit().ReadCounters();

    public AccessRecord[] Records =>
    [
        .. from entry in _state.OrderBy(static entry => entry.Key, StringComparer.Ordinal)
           where Convert.FromHexString(entry.Key)[0] == CatalogKeys.Access(AccessKind.User, "")[0]
           select AccessRecord.Parser.ParseFrom(entry.Value),
    ];

    public CatalogSnapshot Snapshot => new()
    {
        Revision = 1,
        Cluster = Edit().FindCluster()!, // defined by the constructor
        Identities = Identities,
        Access = AccessRecords.Empty.With([], Records),
    };

    public AccessDirectory Directory => new(Snapshot);

    public static AccessRecord User(string name, params string[] policies)
        => new() { Kind = AccessKind.User, Name = name, Policies = { policies } };

    public static AccessRecord Group(string name, params string[] policies)
        => new() { Kind = AccessKind.Group, Name = name, Policies = { policies } };

    public static AccessRecord Role(string name, string trusted = PolicyBed.Account)
        => new() { Kind = AccessKind.Role, Name = name, Document = PolicyBed.Trusting(trusted) };

    public static AccessRecord Policy(string name, string? document = null)
        => new() { Kind = AccessKind.Policy, Name = name, Document = document ?? PolicyBed.Allow() };

    public static AccessRecord Network(string name, params string[] ranges)
        => new() { Kind = AccessKind.Network, Name = name, Ranges = { ranges } };

    public static void AssertFails(string reason, ApiError? error) => Assert.Contains(reason, error?.Message);

    public AccessRecord? Find(AccessKind kind, string name) => Edit().FindAccess(kind, name);

    public ApiError? Apply(IdentityChange change) => Run(edit => new AccessRules(edit, s_now, _random).Apply(change));

    public ApiError? Apply(params IEnumerable<AccessChange> changes)
        => Apply(new IdentityChange { Access = new AccessChanges { Changes = { changes } } });

    public ApiError? Apply(AccessAction action, params IEnumerable<AccessRecord> records)
        => Apply(records.Select(record => new AccessChange { Action = action, Record = record }));

    /// <summary>Creates records, which must succeed.</summary>
    public void Create(params IEnumerable<AccessRecord> records) => Assert.Null(Apply(AccessAction.Create, records));

    public ApiError? Update(AccessRecord added, AccessRecord? removed = null)
        => Apply(new AccessChange { Action = AccessAction.Update, Record = added, Removed = removed });

    public ApiError? AddKey(string user, string id, string policy = "")
        => AddKey(user, new AccessKeyDefinition { Id = id, SealingKey = 1 }, policy);

    public ApiError? AddKey(string user, AccessKeyDefinition key, string policy = "")
        => Apply(new IdentityChange { AddKey = new AddKeyChange { User = user, Key = key, Policy = policy } });

    /// <summary>Makes a key of the keyring the cluster's sealing key.</summary>
    public ApiError? Reseal(ulong sealingKey, params AccessKeyDefinition[] keys) => Apply(new IdentityChange
    {
        Reseal = new ResealChange { SealingKey = sealingKey, Revision = Identities.Revision, Keys = { keys } },
    });

    /// <summary>Runs the logic of `dyna policies check` for a user.</summary>
    public CheckAccessResponse Check(string user, string action, params (string Key, string Value)[] context)
    {
        CatalogView view = new();
        view.Advance(Snapshot);
        CheckAccessRequest request = new()
        {
            Kind = AccessKind.User,
            Name = user,
            Action = action,
            Resource = "orders",
            Context = { context.Select(static one => new ContextValue { Key = one.Key, Value = one.Value }) },
        };
        AccessState state = new(view, new Keyring(""), AuthMode.On, new FakeTimeProvider(s_now));
        return AccessCheck.Run(request, state).Value;
    }

    private CatalogEdit Edit() => new(key => _state.TryGetValue(Convert.ToHexString(key), out byte[]? value)
        ? value.AsMemory()
        : default(ReadOnlyMemory<byte>?));

    private ApiError? Run(Func<CatalogEdit, ApiError?> rule)
    {
        CatalogEdit edit = Edit();
        ApiError? error = rule(edit);
        foreach ((byte[] key, byte[]? value) in error is null ? edit.Mutations : [])
        {
            _state.Remove(Convert.ToHexString(key));
            if (value is not null)
            {
                _state.Add(Convert.ToHexString(key), value);
            }
        }

        LastMutations = edit.Mutations.Count;
        return error;
    }
}
