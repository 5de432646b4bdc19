using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// The catalog's rules for users, keys, groups, roles, policies, networks and providers. An instance evaluates one
/// change. It stores what has changed only at the end, so one rule can build on another. The caller discards all
/// changes if a rule returns an error.
/// </summary>
public sealed partial class AccessRules(CatalogEdit edit, DateTimeOffset now, Random random)
{
    /// <summary>After the prefix, as in IAM.</summary>
    private const int IdCharacters = 17;

    private readonly Identities _all = edit.ReadIdentities();
    private readonly Dictionary<(AccessKind Kind, string Name), AccessRecord?> _changed = [];

    /// <summary>The record of a user that has only been given keys, and has no stored record.</summary>
    public static AccessRecord RecordOf(UserDefinition user)
        => new() { Kind = AccessKind.User, Name = user.Name, Id = user.Id, Policies = { user.Policies } };

    /// <returns>Null on success.</returns>
    public ApiError? Apply(IdentityChange change)
    {
        _all.CredentialsRequired |= change.RequireCredentials;
        return CheckOwner(change) ?? change.ChangeCase switch
        {
            IdentityChange.ChangeOneofCase.AddKey => AddKey(change.AddKey),
            IdentityChange.ChangeOneofCase.DisableKey => DisableKey(change.DisableKey, true),
            IdentityChange.ChangeOneofCase.EnableKey => DisableKey(change.EnableKey, false),
            IdentityChange.ChangeOneofCase.DeleteKey => DeleteKey(change.DeleteKey),
            IdentityChange.ChangeOneofCase.Invite => Invite(change.Invite),
            IdentityChange.ChangeOneofCase.RequireCredentials => null,
            IdentityChange.ChangeOneofCase.Reseal => Reseal(change.Reseal),
            IdentityChange.ChangeOneofCase.Access => Apply(change.Access),
            _ => ApiErrors.OperationNotSupported("This change to users or access keys"),
        } ?? Save();
    }

    /// <summary>The beginning of the ids of a kind, as in IAM.</summary>
    public static string PrefixOf(AccessKind kind) => kind switch
    {
        AccessKind.User => "AIDA",
        AccessKind.Group => "AGPA",
        AccessKind.Role => "AROA",
        AccessKind.Policy => "ANPA",
        _ => "OIDC",
    };

    private static bool NeedsId(AccessRecord record)
        => record.Kind is AccessKind.User or AccessKind.Role or AccessKind.Provider;

    private static string PathOf(AccessRecord given) => given.Path == "/" ? "" : given.Path;

    private static IEnumerable<(AccessKind Kind, string Name)> ReferencesOf(AccessRecord? record) => record is null
        ? []
        : record.Policies.Concat(record.Boundary.Length > 0 ? [record.Boundary] : [])
            .Where(static name => !ManagedPolicies.Documents.ContainsKey(name))
            .Select(static name => (AccessKind.Policy, name))
            .Concat(record.Groups.Select(static name => (AccessKind.Group, name)));

    private ApiError? Apply(AccessChanges all)
    {
        _all.SealingKey = _all.SealingKey == 0 ? all.SealingKey : _all.SealingKey;
        _all.NoteDeleted(all.DeletedKeys);
        return all.Changes.Select(Apply).FirstOrDefault(static error => error is not null);
    }

    private ApiError? Apply(AccessChange change)
    {
        AccessRecord given = change.Record ?? new AccessRecord();
        if (given.Kind == AccessKind.DeletedTable && change.Action == AccessAction.Delete)
        {
            return Find(given.Kind, given.Name) is { } kept && kept.TableName == given.TableName
                ? Put(given.Kind, given.Name, null)
                : ApiErrors.Validation("No deleted table has that id and name. Run `dyna policies retained list`.");
        }

        if (AccessRecordChecks.CheckName(given) is { } invalid)
        {
            return invalid;
        }

        string word = AccessRecords.WordOf(given.Kind);
        AccessRecord? known = Find(given.Kind, given.Name);
        return (change.Strict ? CheckStrict(change, known) : null) ?? (change.Action, known) switch
        {
            (AccessAction.Import, _) => Import(change, known),
            (AccessAction.Create, null) => Create(given, change.Strict),
            (AccessAction.Create, _) => ApiErrors.AccessRecordExists(word, given.Name),
            (_, null) => ApiErrors.AccessRecordMissing(word, given.Name),
            (AccessAction.Update, _) when given.Path.Length > 0 && PathOf(given) != known.Path
                => ApiErrors.Validation($"The path of a {word} cannot be changed. Create another {word}."),
            (AccessAction.Update, _)
                => AccessRecordEdits.Remove(known, change.Removed ?? new(), change.Strict) ?? Update(known, given),
            (AccessAction.AddVersion or AccessAction.DeleteVersion or AccessAction.SetDefaultVersion,
                { Kind: AccessKind.Policy }) => ChangeVersions(change, known),
            (AccessAction.Delete, { References: > 0 })
                => ApiErrors.AccessRecordInUse(word, known.Name, known.References),
            (AccessAction.Delete, _) => Delete(known),
            (AccessAction.RevokeSessions, { Kind: AccessKind.User or AccessKind.Role })
                => Put(new AccessRecord(known) { SessionGeneration = known.SessionGeneration + 1 }),
            _ => ApiErrors.OperationNotSupported($"This change to a {word}"),
        };
    }

    private ApiError? Create(AccessRecord given, bool isStrict = false)
    {
        AccessRecord record = new()
        {
            Kind = given.Kind,
            Name = given.Name,
            Path = PathOf(given),
            MaxSessionSeconds = given.Kind == AccessKind.Role ? Limits.SessionSecondsDefault : 0,
            CreatedAtMs = now.ToUnixTimeMilliseconds(),
            Id = NeedsId(given) || (isStrict && given.Kind != AccessKind.Network) ? NewId(PrefixOf(given.Kind)) : "",
        };

        // It is stored first, so that a role can trust itself.
        return Register(record) ?? Put(record) ?? Update(record.Clone(), given);
    }

    private ApiError? Update(AccessRecord record, AccessRecord given)
    {
        bool changesTrust = record.Kind == AccessKind.Role && given.Document.Length > 0
            && given.Document != record.Document;
        AccessRecordEdits.Add(record, given);
        ApiError? error = AccessRecordChecks.Check(record);
        if (error is null && record.Kind == AccessKind.Role && given.Document.Length > 0)
        {
            error = changesTrust && PolicyDocument.Parse(given.Document, PolicyKind.Trust).OpenTrust is { } open
                ? ApiErrors.PolicyInvalid("The trust policy", open)
                : ResolveTrust(record);
        }

        return error ?? CheckIssuers(given) ?? Put(record);
    }

    private ApiError? Import(AccessChange change, AccessRecord? known)
    {
        AccessRecord record = new(change.Record) { References = known?.References ?? 0 };
        if (known is not null)
        {
            (record.ChangedAtMs, record.SessionGeneration) = (known.ChangedAtMs, known.SessionGeneration);
            record.CreatedAtMs = known.CreatedAtMs; // both clusters may have created the same policy or group
        }
        else if (NeedsId(record))
        {
            // The id may have existed here, with later generations. Their sessions must not come back.
            record.SessionGeneration = Math.Max(record.SessionGeneration, (uint)now.ToUnixTimeSeconds()) + 1;
        }

        return (known is null ? Register(record)
                : known.Equals(record) ? null
                : ApiErrors.AccessRecordDiffers(AccessRecords.WordOf(record.Kind), record.Name))
            ?? (record.Id.Length > (record.Kind == AccessKind.Network ? 0 : Limits.KeyTextLengthMax)
                || (NeedsId(record) && record.Id.Length == 0)
                ? ApiErrors.Validation($"{record.Name} has an invalid id. Export the identities again.")
                : null)
            ?? AccessRecordChecks.Check(record)
            ?? Put(record)
            ?? change.Keys.Where(key => !_all.WasDeleted(record.Id, key.Id) || FindKey(_all, key.Id) is not null)
                .Select(key => AddKey(new AddKeyChange { User = record.Name, Key = key }))
                .FirstOrDefault(static error => error is not null);
    }

    private ApiError? Delete(AccessRecord record)
    {
        if (record.Kind == AccessKind.User)
        {
            _all.NoteDeleted(record.Id, FindUser(record.Name)?.Keys ?? []);
            _all.Users.Remove(FindUser(record.Name));
        }

        ReleaseName(record);
        return Put(record.Kind, record.Name, null);
    }

    /// <summary>Adds a new user to the list that holds the keys. Does nothing for other kinds.</summary>
    private ApiError? Register(AccessRecord record)
    {
        if (record.Kind == AccessKind.User)
        {
            _all.Users.Insert(
                _all.Users.Count(one => string.CompareOrdinal(one.Name, record.Name) < 0),
                new UserDefinition { Name = record.Name, Id = record.Id });
        }

        return _all.Users.Count > Limits.UsersMax ? ApiErrors.TooManyUsers : null;
    }

    private string NewId(string prefix)
    {
        byte[] bytes = new byte[IdCharacters];
        random.NextBytes(bytes);
        return AccessCredentials.IdOf(prefix, bytes);
    }

    private UserDefinition? FindUser(string name) => _all.Users.FirstOrDefault(user => user.Name == name);

    /// <summary>Returns a copy that belongs to the caller, or null.</summary>
    private AccessRecord? FindStored(AccessKind kind, string name)
        => _changed.TryGetValue((kind, name), out AccessRecord? record) ? record?.Clone() : edit.FindAccess(kind, name);

    /// <inheritdoc cref="FindStored"/>
    private AccessRecord? Find(AccessKind kind, string name)
        => FindStored(kind, name) ?? (kind == AccessKind.User && FindUser(name) is { } user ? RecordOf(user) : null);

    private ApiError? Put(AccessRecord record)
    {
        record.ChangedAtMs = Math.Max(now.ToUnixTimeMilliseconds(), record.ChangedAtMs + 1);
        return Put(record.Kind, record.Name, record);
    }

    /// <summary>Replaces or deletes a record, and counts its references to policies and groups.</summary>
    private ApiError? Put(AccessKind kind, string name, AccessRecord? record)
    {
        foreach (((AccessKind Kind, string Name) key, bool isAdded) in ReferencesOf(FindStored(kind, name))
            .Select(static key => (key, false)).Concat(ReferencesOf(record).Select(static key => (key, true))))
        {
            if (FindStored(key.Kind, key.Name) is not { } target)
            {
                return ApiErrors.AccessRecordMissing(AccessRecords.WordOf(key.Kind), key.Name);
            }

            target.References = isAdded ? target.References + 1 : target.References - 1;
            _changed[key] = target;
        }

        if (kind == AccessKind.User)
        {
            FindUser(name)?.Policies.Clear(); // the record has them now
        }

        _changed[(kind, name)] = record;
        return null;
    }

    private ApiError? Save()
    {
        CatalogCounters counters = edit.ReadCounters();
        long bytesBefore = counters.AccessBytes;
        bool hasStored = false;
        foreach (((AccessKind kind, string name), AccessRecord? record) in _changed)
        {
            AccessRecord? before = edit.FindAccess(kind, name);
            if (!Equals(before, record))
            {
                counters.AccessBytes += (record?.CalculateSize() ?? 0) - (before?.CalculateSize() ?? 0);
                edit.Store(kind, name, record);
                hasStored |= kind != AccessKind.DeletedTable;
            }
        }

        _all.HasPolicies |= hasStored;
        bool haveUsersChanged = !_all.Equals(edit.ReadIdentities());
        counters.IdentityRevision += haveUsersChanged ? 0u : 1u; // storing them raises it otherwise
        edit.Store(counters);
        if (haveUsersChanged)
        {
            edit.Store(_all);
        }

        return counters.AccessBytes > Math.Max(bytesBefore, Limits.AccessBytesMax) ? ApiErrors.AccessStoreFull : null;
    }
}
