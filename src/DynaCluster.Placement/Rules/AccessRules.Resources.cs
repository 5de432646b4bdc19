using System.Globalization;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules for the policies that name principals: those of tables and streams, and trust policies.</summary>
public sealed partial class AccessRules
{
    private const string NoPolicy = "NO_POLICY";

    /// <summary>Makes the checks of a resource policy that do not depend on the catalog.</summary>
    /// <param name="arn">The table or stream.</param>
    public static Outcome<PolicyDocument> ParseResourcePolicy(string text, string arn)
    {
        if (Encoding.UTF8.GetByteCount(text) > Limits.ResourcePolicyBytesMax)
        {
            return ApiErrors.ResourcePolicyTooLarge;
        }

        try
        {
            PolicyDocument document = PolicyDocument.Parse(text, PolicyKind.Resource);
            return PolicyScope.FindPublic(document) is { } open ? ApiErrors.ResourcePolicyPublic(open.Label)
                : PolicyScope.FindUnrelated(document, arn) is { } unrelated ? ApiErrors.ResourcePolicyInvalid(
                    $"No Resource of statement {unrelated.Label} matches {arn}, so it would have no effect")
                : document;
        }
        catch (PolicyException e)
        {
            return e.IsOfPrincipal
                ? ApiErrors.ResourcePolicyPrincipalInvalid(e.Message)
                : ApiErrors.ResourcePolicyInvalid(e.Message);
        }
    }

    /// <summary>A table's policy and tags as one record.</summary>
    public static AccessRecord RulesOf(TableDefinition table, AccessRecord? policy) => new(policy ?? new())
    {
        Kind = AccessKind.DeletedTable,
        Name = AccessRecords.NameOf(table.Id),
        TableName = table.Name,
        TableCreatedAtMs = table.CreatedAtMs,
        Tags = { table.Tags.ToDictionary(static tag => tag.Key, static tag => tag.Value) },
    };

    /// <summary>Keeps the policy and tags of a table that is being removed, if it may leave backups or streams.
    /// </summary>
    public static void RetainRules(CatalogEdit edit, TableDefinition table)
    {
        AccessRecord rules = RulesOf(table, edit.FindAccess(AccessKind.TablePolicy, AccessRecords.NameOf(table.Id)));
        if (rules is not { Document: "", Tags.Count: 0 }
            && (edit.ReadRecovery().ArchiveId != 0 || table.LastStreamLabel.Length > 0))
        {
            CatalogCounters counters = edit.ReadCounters();
            counters.AccessBytes += rules.CalculateSize();
            counters.IdentityRevision++;
            edit.Store(counters);
            edit.Store(rules.Kind, rules.Name, rules);
        }
    }

    /// <summary>Deletes the policy of a table or stream that is being removed from the catalog.</summary>
    public static void RemoveResourcePolicy(CatalogEdit edit, AccessKind kind, uint id)
    {
        if (edit.FindAccess(kind, AccessRecords.NameOf(id)) is { } policy)
        {
            CatalogCounters counters = edit.ReadCounters();
            counters.AccessBytes -= policy.CalculateSize();
            counters.IdentityRevision++;
            edit.Store(counters);
            edit.Store(kind, policy.Name, null);
        }
    }

    /// <returns>The revision of the policy that was stored or deleted; empty if there was none to delete.</returns>
    public Outcome<string> ChangeResourcePolicy(ResourcePolicyChange change)
    {
        bool isStream = change.StreamLabel.Length > 0;
        uint? id = isStream ? edit.FindStream(change.Table, change.StreamLabel)?.Id
            : edit.FindTable(change.Table) is { Status: not TableStatus.Deleting, Restore: null } table ? table.Id
            : null;
        if (id is null)
        {
            return isStream ? ApiErrors.StreamMissing : ApiErrors.TableNotFound(change.Table);
        }

        AccessKind kind = isStream ? AccessKind.StreamPolicy : AccessKind.TablePolicy;
        string name = AccessRecords.NameOf(id.Value);
        string target = isStream ? $"stream {change.StreamLabel}" : $"table {change.Table}";
        string? Revision() => FindStored(kind, name)?.ChangedAtMs.ToString(CultureInfo.InvariantCulture);
        string? before = Revision();
        if (change.HasExpectedRevision && change.ExpectedRevision != (before ?? NoPolicy))
        {
            return change.ExpectedRevision == NoPolicy
                ? ApiErrors.ResourcePolicyExists(target, before!) // it differs from NO_POLICY
                : ApiErrors.ResourcePolicyRevisionDiffers(change.ExpectedRevision, target, before);
        }

        string arn = TableArn(change.Table) + (isStream ? $"/stream/{change.StreamLabel}" : "");
        ApiError? error = change.Document.Length == 0
            ? Put(kind, name, null)
            : PutResourcePolicy(kind, name, arn, change.Document);
        return (error ?? Save()) is { } failed ? failed : Revision() ?? before ?? "";
    }

    /// <summary>Gives a policy to the table that this change creates.</summary>
    public ApiError? AddResourcePolicy(TableDefinition table, string text)
        => PutResourcePolicy(AccessKind.TablePolicy, AccessRecords.NameOf(table.Id), TableArn(table.Name), text)
            ?? Save();

    /// <summary>The same for the policy that the table had in a lost cluster. It keeps the ids of its principals, so it
    /// applies to them as soon as they are imported.</summary>
    public ApiError? RestoreResourcePolicy(TableDefinition table, AccessRecord policy)
        => Put(new AccessRecord(policy) { Name = AccessRecords.NameOf(table.Id) }) ?? Save();

    private string TableArn(string table) => $"arn:aws:dynamodb:{edit.Region}:{edit.Account}:table/{table}";

    private ApiError? PutResourcePolicy(AccessKind kind, string name, string arn, string text)
    {
        Outcome<PolicyDocument> document = ParseResourcePolicy(text, arn);
        if (document.Error is { } invalid)
        {
            return invalid;
        }

        if (FindUnregistered(document.Value) is { } unregistered)
        {
            return ApiErrors.ResourcePolicyInvalid(unregistered);
        }

        AccessRecord? before = FindStored(kind, name);
        AccessRecord record = new()
        {
            Kind = kind,
            Name = name,
            Document = PolicyText.Normalize(text),
            ChangedAtMs = before?.ChangedAtMs ?? 0,
        };
        return ResolvePrincipals(record, document.Value) is { } reason
            ? ApiErrors.ResourcePolicyPrincipalInvalid(reason)
            : record.Equals(before) ? null
            : Put(record);
    }

    private ApiError? ResolveTrust(AccessRecord role)
        => ResolvePrincipals(role, PolicyDocument.Parse(role.Document, PolicyKind.Trust)) is { } reason
            ? ApiErrors.PolicyInvalid("The trust policy", reason)
            : null;

    /// <summary>Notes the ids of the users, roles and providers that a policy names.</summary>
    /// <returns>Why a principal is invalid; null if none is.</returns>
    private string? ResolvePrincipals(AccessRecord record, PolicyDocument document)
    {
        record.PrincipalIds.Clear();
        foreach (PrincipalName principal in document.Principals.Where(static one => one.Kind != PrincipalKind.Everyone))
        {
            if (principal.Account.Length > 0 && principal.Account != edit.Account)
            {
                return $"{principal.Arn} is not in this cluster's account, {edit.Account} ({principal.Position})";
            }

            if (principal.Kind == PrincipalKind.Account)
            {
                continue;
            }

            AccessKind kind = AccessRecords.KindOf(principal);
            if (Find(kind, principal.Name) is not { } named)
            {
                return $"There is no {AccessRecords.WordOf(kind)} {principal.Name}. Create it first "
                    + $"({principal.Position})";
            }

            // A user without a record would be deleted with its last key, and so escape a Deny when it is recreated.
            Put(kind, named.Name, named);
            record.PrincipalIds[principal.Arn] = named.Id;
        }

        return null;
    }
}
