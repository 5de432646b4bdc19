using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>
/// The principals, policies and networks of one revision of the identities. Everything is compiled on first use, and
/// discarded with the directory when an identity or a policy changes. Thread-safe.
/// </summary>
public sealed class AccessDirectory(CatalogSnapshot catalog)
{
    /// <summary>Combinations of caller, action and table whose matching statements a node caches.</summary>
    private const int CachedEvaluatorsMax = 32_768;

    /// <summary>By the instance of the text, which the catalog's snapshots share until its record changes.</summary>
    private static readonly ConditionalWeakTable<string, PolicyDocument> s_compiled = [];

    private readonly Identities _identities = catalog.Identities;
    private readonly AccessRecords _records = catalog.Access;
    private readonly ConcurrentDictionary<string, Principal> _users = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<EvaluatorKey, PolicyEvaluator> _evaluators = new();
    private int _evaluatorCount;

    public string Account { get; } = catalog.Cluster.Account;

    public string Region { get; } = catalog.Cluster.Region;

    public long Revision { get; } = catalog.Revision;

    public Principal Root { get; } = Principal.Root(catalog.Cluster.Account);

    /// <summary>The narrowest first, and by name among equals.</summary>
    private (IPNetwork Range, string Name)[] Networks => field ??=
    [
        .. _records.Of(AccessKind.Network)
            .SelectMany(static network => network.Ranges.Select(AddressRange.Parse).OfType<IPNetwork>()
                .Select(range => (range, network.Name)))
            .OrderByDescending(static one => one.range.PrefixLength),
    ];

    public bool IsOf(CatalogSnapshot other)
        => ReferenceEquals(_identities, other.Identities) && ReferenceEquals(_records, other.Access);

    /// <summary>Also finds built-in policies, and users that have only keys.</summary>
    public AccessRecord? Find(AccessKind kind, string name) => _records.Find(kind, name) ?? kind switch
    {
        AccessKind.User when _identities.Users.FirstOrDefault(one => one.Name == name) is { } user
            => AccessRules.RecordOf(user),
        AccessKind.Policy when ManagedPolicies.Documents.TryGetValue(name, out string? document)
            => new AccessRecord { Kind = kind, Name = name, Document = document },
        _ => null,
    };

    /// <summary>Ascending by name.</summary>
    public IEnumerable<AccessRecord> All(AccessKind kind) => kind switch
    {
        AccessKind.User
            => _identities.Users.Select(user => _records.Find(kind, user.Name) ?? AccessRules.RecordOf(user)),
        AccessKind.Policy => ManagedPolicies.Documents.Keys.Select(name => Find(kind, name)).OfType<AccessRecord>()
            .Concat(_records.Of(kind)).OrderBy(static one => one.Name, StringComparer.Ordinal),
        _ => _records.Of(kind),
    };

    public Principal? FindUser(string name) => _users.TryGetValue(name, out Principal? known) ? known
        : Find(AccessKind.User, name) is { } user ? _users.GetOrAdd(name, PrincipalOf(user, null))
        : null;

    /// <summary>The policies are those of this revision, not those of the time when the token was issued.</summary>
    public Outcome<Principal> PrincipalOf(SessionToken session)
        => Find(session.Kind, session.Name) is not { } record || record.Id != session.Id ? ApiErrors.UnknownKey
            : session.WebIdentity is { } web && !HasProviderOf(web) ? ApiErrors.UnknownKey // hazard I9
            : session.Generation < record.SessionGeneration ? ApiErrors.SessionRevoked
            : PrincipalOf(record, session);

    /// <param name="kind">The policy of a table or of a stream.</param>
    public AttachedPolicy? PolicyOf(AccessKind kind, uint id)
        => _records.Find(kind, AccessRecords.NameOf(id)) is { } record ? PolicyOf(record, "resource policy") : null;

    public static AttachedPolicy PolicyOf(AccessRecord record, string name)
        => new(name, PolicyLayer.Resource, Compile(record.Document, PolicyKind.Resource))
        {
            PrincipalIds = record.PrincipalIds,
        };

    /// <summary>The ARN of a user, group, role, policy or provider; for anything else, one that stands for all of them.
    /// </summary>
    /// <param name="path">Applies if there is no such record yet. Otherwise the stored one does (hazard I14).</param>
    public string IdentityArn(AccessKind kind, string? name, string path = "")
        => kind is (>= AccessKind.User and <= AccessKind.Policy) or AccessKind.Provider && name is { Length: > 0 }
            ? (_records.Find(kind, name) ?? new AccessRecord { Kind = kind, Name = name, Path = path }).ArnIn(Account)
            : $"arn:aws:iam::{Account}:*";

    public static AttachedPolicy TrustOf(AccessRecord role)
        => new($"trust policy of {role.Name}", PolicyLayer.Trust, Compile(role.Document, PolicyKind.Trust))
        {
            PrincipalIds = role.PrincipalIds,
        };

    /// <summary>Whether a user or role that a stored policy names still exists with the same id.</summary>
    public bool Has(PrincipalName principal, AccessRecord policy)
        => !policy.PrincipalIds.TryGetValue(principal.Arn, out string? id)
            || Find(AccessRecords.KindOf(principal), principal.Name)?.Id == id;

    public bool TrustsDeletedProvider(AccessRecord role, string issuer) => role.PrincipalIds.Keys
        .Select(PrincipalName.ParseFederated).Any(provider => provider?.Name == issuer && !Has(provider, role));

    /// <returns>The name of the narrowest network that contains the address, or null.</returns>
    public string? NetworkOf(IPAddress? address)
    {
        foreach ((IPNetwork range, string name) in address is null ? [] : Networks)
        {
            if (range.Contains(address!)) // the list is empty otherwise
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>The cached evaluator for a table or one of its indexes.</summary>
    /// <param name="index">Null for the table itself. The table must have the index.</param>
    public PolicyEvaluator EvaluatorOf(Principal principal, PolicyAction action, TableDefinition table, string? index)
    {
        EvaluatorKey key = new(principal, action, table.Id, index);
        if (_evaluators.TryGetValue(key, out PolicyEvaluator? known))
        {
            return known;
        }

        if (Interlocked.Increment(ref _evaluatorCount) % CachedEvaluatorsMax == 0)
        {
            _evaluators.Clear();
        }

        return _evaluators[key] = new PolicyEvaluator(
            principal, action, TableArn(table.Name, index), PolicyOf(AccessKind.TablePolicy, table.Id));
    }

    public string TableArn(string table, string? index = null)
        => $"arn:aws:dynamodb:{Region}:{Account}:table/{table}{(index is null ? "" : "/index/")}{index}";

    /// <summary>A policy that is missing or that this version cannot compile denies everything.</summary>
    private static PolicyDocument Compile(string? text, PolicyKind kind) => text is null
        ? PolicyDocument.DenyAll
        : s_compiled.GetValue(text, _ => PolicyDocument.ParseStored(text, kind));

    private bool HasProviderOf(WebIdentity web) => Find(AccessKind.Provider, web.Provider) is { } provider
        && (provider.Id, provider.SessionGeneration) == (web.ProviderId, web.ProviderGeneration);

    private Principal PrincipalOf(AccessRecord record, SessionToken? session)
    {
        List<AttachedPolicy> policies = [.. PoliciesOf(record)];
        foreach (string name in record.Groups)
        {
            policies.AddRange(Find(AccessKind.Group, name) is { } group
                ? PoliciesOf(group)
                : [new AttachedPolicy($"group {name}", PolicyLayer.Identity, PolicyDocument.DenyAll)]);
        }

        if (record.Boundary.Length > 0)
        {
            policies.Add(Named(record.Boundary, PolicyLayer.Boundary, "permissions boundary"));
        }

        policies.AddRange(session?.Policies.Select(name => Named(name, PolicyLayer.Session, "session policy")) ?? []);
        if (session is { Policy.Length: > 0 })
        {
            policies.Add(new("session policy", PolicyLayer.Session, Compile(session.Policy, PolicyKind.Identity)));
        }

        return new Principal
        {
            Kind = record.Kind == AccessKind.User ? PrincipalKind.User : PrincipalKind.Session,
            Account = Account,
            Name = record.Name,
            Id = record.Id,
            Path = record.Path is ['/', .. var path] ? path : "",
            Claims = session?.WebIdentity is not { } web ? null : new Dictionary<string, string[]>
            {
                [$"{web.Provider}:sub"] = [web.Subject],
                [$"{web.Provider}:aud"] = [web.Audience],
            },
            SessionName = session?.SessionName ?? "",
            IssuedAt = session is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(session.IssuedAtMs),
            Tags = [.. session?.Tags ?? [], .. record.Tags],
            Policies = policies,
        };
    }

    private IEnumerable<AttachedPolicy> PoliciesOf(AccessRecord record)
    {
        string owner = $"{AccessRecords.WordOf(record.Kind)} {record.Name}";
        return record.Policies.Select(name => Named(name, PolicyLayer.Identity, owner)).Concat(
            record.InlinePolicies.Select(inline => new AttachedPolicy(
                $"{inline.Key} (inline in {owner})", PolicyLayer.Identity,
                Compile(inline.Value, PolicyKind.Identity))));
    }

    private AttachedPolicy Named(string name, PolicyLayer layer, string owner)
        => new($"{name} ({owner})", layer, Compile(Find(AccessKind.Policy, name)?.Document, PolicyKind.Identity));

    private readonly record struct EvaluatorKey(Principal Principal, PolicyAction Action, uint Table, string? Index);
}
