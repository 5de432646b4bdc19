using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules that vector indexes have in addition to <see cref="IndexRules"/>.</summary>
public static class VectorIndexRules
{
    /// <summary>A region that --hold-level keeps below the lowest level may ignore a table with a vector index
    /// (hazard V5).</summary>
    internal static ApiError? CheckRegions(
        List<RegionDefinition> regions, TableDefinition table, UpdateTableChange change)
    {
        if (change.CreateIndex?.Vector is null && !(change.Replicas.Count > 0 && table.VectorIndexes.Any()))
        {
            return null;
        }

        IEnumerable<string> members = change.CreateIndex?.Vector is null
            ? change.Replicas.Where(static one => one.Action == ReplicaAction.Create).Select(one => one.Replica.Region)
            : table.Global?.Others().Where(GlobalTables.IsDestination).Select(static one => one.Region) ?? [];
        bool IsMember(RegionDefinition region) => members.Contains(region.Name)
            || (change.Consistency == StrongTables.Strong && region.IsStretch());
        return regions.Where(IsMember).Require(FeatureLevels.Lowest);
    }

    /// <summary>Whether an added index must stay in the phase that ends so long after UpdateTable. A jump of the clock
    /// in either direction ends the phase.</summary>
    public static bool StaysInPhase(GlobalIndexDefinition index, TimeSpan phaseEnd, DateTimeOffset now)
        => index is { Status: IndexStatus.Creating, AddedAtMs: > 0 }
            && Math.Abs(now.ToUnixTimeMilliseconds() - index.AddedAtMs) < phaseEnd.TotalMilliseconds;

    /// <summary>Checks a new index of either kind against the table's other indexes.</summary>
    internal static ApiError? CheckAdded(
        TableDefinition table, GlobalIndexDefinition index, IReadOnlyCollection<GlobalIndexDefinition> others)
    {
        VectorDefinition[] vectors = [.. others.Select(static other => other.Vector).OfType<VectorDefinition>()];
        IEnumerable<string> defined = others.Append(index).SelectMany(static one => one.DefinedAttributes)
            .Concat(table.LocalIndexes.Select(static one => one.SortKey)).Append(table.PartitionKey)
            .Append(table.SortKey ?? table.PartitionKey).Select(static key => key.Name);
        if (vectors.Append(index.Vector).FirstOrDefault(one => one is not null && defined.Contains(one.Attribute))
            is { } clash)
        {
            return ApiErrors.VectorAttributeDefined(clash.Attribute);
        }

        return index.Vector is not { } added ? null
            : table.BillingMode != BillingMode.PayPerRequest ? ApiErrors.VectorIndexProvisioned
            : vectors.Length >= Limits.VectorIndexesMax ? ApiErrors.VectorIndexLimit
            : Array.Find(vectors, one => one.Attribute == added.Attribute && one.Dimensions != added.Dimensions)
                is { } other ? ApiErrors.VectorRedefined(added.Attribute, other.Dimensions, added.Dimensions)
            : null;
    }

    internal static ApiError? CheckBilling(TableDefinition table, UpdateTableChange change)
        => change is { HasBillingMode: true, BillingMode: BillingMode.Provisioned }
            && (table.VectorIndexes.Any() || change.CreateIndex?.Vector is not null)
            ? ApiErrors.VectorIndexProvisioned
            : null;
}
