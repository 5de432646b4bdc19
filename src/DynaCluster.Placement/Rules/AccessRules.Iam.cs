using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules of the IAM API and of providers: preconditions, policy versions and claims.</summary>
public sealed partial class AccessRules
{
    /// <summary>Stores the owner's record, so that deleting its last key does not delete it (hazard I13).</summary>
    private ApiError? CheckOwner(IdentityChange change)
    {
        string key = change.DisableKey + change.EnableKey + change.DeleteKey;
        return change.Owner.Length == 0 ? null
            : Find(AccessKind.User, change.Owner) is not { } user ? ApiErrors.AccessRecordMissing("user", change.Owner)
            : key.Length > 0 && FindKey(_all, key)?.User.Name != change.Owner ? ApiErrors.KeyNotFound
            : Put(user.Kind, user.Name, user);
    }

    /// <summary>IAM's preconditions (hazard I13).</summary>
    private ApiError? CheckStrict(AccessChange change, AccessRecord? known)
    {
        (AccessRecord given, string word) = (change.Record, AccessRecords.WordOf(change.Record.Kind));
        return (change.Action, known) switch
        {
            (AccessAction.Create, null) => ReserveName(given),
            (AccessAction.Create, _) or (_, null) => null,
            _ when given.Id.Length > 0 && given.Id != known.Id => ApiErrors.AccessRecordMissing(word, given.Name),
            (AccessAction.Delete, _) when FindAttachment(known) is { } remedy
                => ApiErrors.DeleteConflict($"Cannot delete the {word} {known.Name}. {remedy} first."),
            _ => null,
        };
    }

    private string? FindAttachment(AccessRecord record)
        => record.Kind == AccessKind.User && FindUser(record.Name)?.Keys.Count > 0 ? "Delete its access keys"
            : record.Policies.Count > 0 ? "Detach its policies"
            : record.InlinePolicies.Count > 0 ? "Delete its inline policies"
            : record.Groups.Count > 0 ? "Remove it from its groups"
            : record.Versions.Count > 1 ? "Delete all versions but the default one"
            : null;

    /// <summary>Decides between concurrent creations of names that differ only in case. The rules cannot list records,
    /// so the caller has compared the name with those that existed before its request.</summary>
    private ApiError? ReserveName(AccessRecord record)
    {
        byte[] key = CatalogKeys.IamName(record.Kind, record.Name);
        if (edit.Find(key, IdentityName.Parser) is { } taken)
        {
            return ApiErrors.AccessRecordExists(AccessRecords.WordOf(record.Kind), taken.Name);
        }

        edit.Store(key, new IdentityName { Kind = record.Kind, Name = record.Name });
        return null;
    }

    private void ReleaseName(AccessRecord record)
    {
        byte[] key = CatalogKeys.IamName(record.Kind, record.Name);
        if (edit.Find(key, IdentityName.Parser)?.Name == record.Name)
        {
            edit.Store(key, null);
        }
    }

    private ApiError? ChangeVersions(AccessChange change, AccessRecord policy)
    {
        List<PolicyVersion> all = PolicyVersions.Of(policy);
        uint current = PolicyVersions.DefaultOf(policy);
        uint number = change.Action == AccessAction.AddVersion ? Math.Max(1, policy.LastVersion) + 1 : change.Version;
        if (change.Action == AccessAction.AddVersion)
        {
            long createdAtMs = now.ToUnixTimeMilliseconds();
            all.Add(new() { Number = number, Document = change.Record.Document, CreatedAtMs = createdAtMs });
        }

        if (all.Find(version => version.Number == number) is not { } named)
        {
            return ApiErrors.NoSuchEntity($"The policy {policy.Name} has no version v{number}. List its versions.");
        }

        AccessRecord given = new() { Kind = policy.Kind, Name = policy.Name };
        if (change.Action != AccessAction.DeleteVersion)
        {
            given.Document = named.Document;
            current = change.Action == AccessAction.SetDefaultVersion || change.AsDefault ? number : current;
        }
        else if (number == current)
        {
            return ApiErrors.DeleteConflict(
                "The default version cannot be deleted. Make another one the default, or delete the policy.");
        }
        else
        {
            all.Remove(named);
        }

        PolicyVersions.Store(policy, all, current);
        return AccessRecordChecks.Check(policy) ?? CheckIssuers(given) ?? Put(policy);
    }

    /// <param name="record">Its documents are valid.</param>
    private ApiError? CheckIssuers(AccessRecord record)
        => (from one in AccessRecordChecks.DocumentsOf(record)
            let reason = FindUnregistered(PolicyDocument.Parse(one.Text, one.Kind))
            where reason is not null
            select ApiErrors.PolicyInvalid(one.Name, reason)).FirstOrDefault();

    /// <returns>Why a claim belongs to no provider (hazard I6); null if each has one.</returns>
    private string? FindUnregistered(PolicyDocument document)
        => document.Claims.FirstOrDefault(
            key => !WebClaims.IssuersOf(key).Any(issuer => FindStored(AccessKind.Provider, issuer) is not null))
            is { } unknown
            ? $"The key {unknown} belongs to no provider. Correct its issuer, or run `dyna providers create` first"
            : null;
}
