using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules for access keys, the sealing key and invitations.</summary>
public sealed partial class AccessRules
{
    /// <summary>Invitations that are open at a time. Beyond this, the oldest is dropped.</summary>
    public const int InvitationsMax = 16;

    private static readonly TimeSpan s_invitationAgeMax = TimeSpan.FromHours(1);

    /// <summary>Null: there is no such key.</summary>
    public static (UserDefinition User, AccessKeyDefinition Key)? FindKey(Identities all, string id)
    {
        foreach (UserDefinition user in all.Users)
        {
            if (user.Keys.FirstOrDefault(key => key.Id == id) is { } key)
            {
                return (user, key);
            }
        }

        return null;
    }

    private ApiError? AddKey(AddKeyChange change)
    {
        if (change.OnlyAsFirst && _all.Users.Any(static user => user.Keys.Count > 0))
        {
            return null;
        }

        // A request that began before a rotation must not bring the replaced key back.
        if ((_all.RetiredKeys.Contains(change.Key.SealingKey) ? ApiErrors.KeysChangedMeanwhile : EnsureUser(change))
            is { } error)
        {
            return error;
        }

        UserDefinition user = FindUser(change.User)!; // EnsureUser has found or created it
        _all.SealingKey = change.Key.SealingKey;
        if (FindKey(_all, change.Key.Id) is var (owner, known))
        {
            (known.SealingKey, known.SealedSecret) = (change.Key.SealingKey, change.Key.SealedSecret);
            return owner == user ? null : ApiErrors.KeyExists(known.Id);
        }

        _all.NoteAdded(user.Id, change.Key.Id);
        user.Keys.Add(new AccessKeyDefinition(change.Key)
        {
            CreatedAtMs = change.Key.CreatedAtMs > 0 ? change.Key.CreatedAtMs : now.ToUnixTimeMilliseconds(),
        });
        return user.Keys.Count > Limits.KeysOfUserMax ? ApiErrors.TooManyKeys(user.Name) : null;
    }

    /// <summary>A new user with a basic policy gets no record, and is deleted with its last key.</summary>
    private ApiError? EnsureUser(AddKeyChange change)
    {
        string policy = change.Policy.Length > 0 ? change.Policy : ManagedPolicies.FullAccess;
        AccessRecord record = new() { Kind = AccessKind.User, Name = change.User, Policies = { policy } };
        if (AccessRecordChecks.CheckName(record) is { } invalid)
        {
            return invalid;
        }

        if (Find(AccessKind.User, change.User) is { } known)
        {
            return change.Policy.Length == 0 || known.Policies.Contains(policy)
                ? null
                : ApiErrors.UserHasOtherPolicy(known.Name, known.Policies);
        }

        if (!ManagedPolicies.IsBasic(policy))
        {
            return Create(record);
        }

        record.Id = NewId(PrefixOf(AccessKind.User));
        ApiError? error = Register(record);
        FindUser(record.Name)?.Policies.Add(policy);
        return error;
    }

    private ApiError? DisableKey(string id, bool isDisabled)
    {
        if (FindKey(_all, id) is not var (_, key))
        {
            return ApiErrors.KeyNotFound;
        }

        key.Disabled = isDisabled;
        return null;
    }

    private ApiError? DeleteKey(string id)
    {
        if (FindKey(_all, id) is not var (user, key))
        {
            return ApiErrors.KeyNotFound;
        }

        user.Keys.Remove(key);
        _all.NoteDeleted(user.Id, [key]);
        if (user.Keys.Count == 0 && FindStored(AccessKind.User, user.Name) is null)
        {
            _all.Users.Remove(user);
        }

        return null;
    }

    private ApiError? Reseal(ResealChange change)
    {
        if (change.Revision != _all.Revision)
        {
            return ApiErrors.KeysChangedMeanwhile;
        }

        Dictionary<string, AccessKeyDefinition> resealed = change.Keys.ToDictionary(static key => key.Id);
        AccessKeyDefinition[] keys = [.. _all.Users.SelectMany(static user => user.Keys)];
        _all.RetiredKeys.Add([.. keys.Select(static key => key.SealingKey).Append(_all.SealingKey)
            .Except(_all.RetiredKeys).Where(static key => key != 0)]);
        _all.SealingKey = change.SealingKey;
        foreach (AccessKeyDefinition key in keys.Where(key => resealed.ContainsKey(key.Id)))
        {
            (key.SealingKey, key.SealedSecret) = (change.SealingKey, resealed[key.Id].SealedSecret);
        }

        return null;
    }

    private ApiError? Invite(ByteString hash)
    {
        if (_all.Invitations.Count >= InvitationsMax)
        {
            _all.Invitations.RemoveAt(0);
        }

        _all.Invitations.Add(
            new Invitation { SecretHash = hash, EndsAtMs = (now + s_invitationAgeMax).ToUnixTimeMilliseconds() });
        return null;
    }
}
