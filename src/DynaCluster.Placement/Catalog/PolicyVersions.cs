using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The versions of a stored policy. The default version's document is stored as that of the record.</summary>
public static class PolicyVersions
{
    public static uint DefaultOf(AccessRecord policy) => Math.Max(1, policy.DefaultVersion);

    /// <returns>Copies, each with its document, in ascending order.</returns>
    public static List<PolicyVersion> Of(AccessRecord policy) =>
    [
        .. policy.Versions.DefaultIfEmpty(new() { Number = 1, CreatedAtMs = policy.CreatedAtMs })
            .Select(version => new PolicyVersion(version)
            {
                Document = version.Number == DefaultOf(policy) ? policy.Document : version.Document,
            }),
    ];

    /// <param name="all">As <see cref="Of"/> returns them.</param>
    /// <param name="current">The number of one of them, which becomes the default.</param>
    public static void Store(AccessRecord policy, List<PolicyVersion> all, uint current)
    {
        (policy.DefaultVersion, policy.Document) = (current, all.Single(one => one.Number == current).Document);
        policy.LastVersion = Math.Max(policy.LastVersion, all[^1].Number);
        policy.Versions.Clear();
        policy.Versions.Add(all.Select(one => one.Number == current ? new PolicyVersion(one) { Document = "" } : one));
    }
}
