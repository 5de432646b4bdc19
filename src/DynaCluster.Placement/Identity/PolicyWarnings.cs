using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>Finds what is valid in a record's policies, but probably not what their author means.</summary>
public static class PolicyWarnings
{
    /// <param name="record">Its documents must be valid.</param>
    public static IEnumerable<string> Of(AccessRecord record, AccessDirectory directory)
        => AccessRecordChecks.DocumentsOf(record).SelectMany(one
            => Of(PolicyDocument.Parse(one.Text, one.Kind), directory).Select(warning => $"{one.Name}: {warning}"));

    public static IEnumerable<string> OfDeletedNetwork(string name, CatalogSnapshot catalog)
    {
        int count = Enum.GetValues<AccessKind>().SelectMany(catalog.Access.Of).Count(record => record.InlinePolicies
            .Values.Append(record.Document).Any(text => text.Contains($"\"{name}\"", StringComparison.Ordinal)
                && text.Contains("SourceVpce", StringComparison.OrdinalIgnoreCase)));
        return count == 0
            ? []
            : [$"{count} stored policies still name the network {name}. No request comes from it any more."];
    }

    public static IEnumerable<string> Of(PolicyDocument document, AccessDirectory directory) => document.Warnings
        .Concat(PolicyScope.FindForeign(document, directory.Region, directory.Account).Select(statement
            => $"Statement {statement.Label} names a resource of another region or account. ARNs here begin with "
                + $"{directory.TableArn("")}."))
        .Concat(PolicyScope.NetworksOf(document).Where(name => directory.Find(AccessKind.Network, name) is null)
            .Select(static name => $"There is no network {name}. Create it with `dyna networks add`."));
}
