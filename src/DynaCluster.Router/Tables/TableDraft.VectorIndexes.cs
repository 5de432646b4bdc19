using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Router.Tables;

/// <summary>Validation of the vector indexes of a new table.</summary>
internal static partial class TableDraft
{
    private static ApiError? CheckVectorIndexes(CreateTableWire wire)
    {
        IReadOnlyList<VectorIndex> indexes = wire.VectorIndexes;
        if (indexes.Count == 0)
        {
            return null;
        }

        string? conflicting = indexes.GroupBy(static index => index.VectorAttribute.AttributeName)
            .FirstOrDefault(static same => same.DistinctBy(static index => index.Dimensions).Count() > 1)?.Key;
        return ToBillingMode(wire.BillingMode) != BillingMode.PayPerRequest ? ApiErrors.VectorIndexProvisioned
            : indexes.Count > Limits.VectorIndexesMax ? ApiErrors.TooManyVectorIndexes
            : indexes.Select(index => VectorIndexMembers.Check(index, wire.AttributeDefinitions)).OfType<ApiError>()
                .FirstOrDefault() ?? (conflicting is null ? null : ApiErrors.VectorDimensionsDiffer(conflicting));
    }

    /// <summary>Adds the vector indexes, which share their names and their quota of attributes with the others.
    /// </summary>
    private static ApiError? AddVectorIndexes(CreateTableWire wire, TableDefinition draft)
    {
        foreach (VectorIndex member in wire.VectorIndexes)
        {
            if (draft.GlobalIndexes.Select(static one => one.Name)
                .Concat(draft.LocalIndexes.Select(static one => one.Name)).Contains(member.IndexName))
            {
                return ApiErrors.InvalidParameter($"Duplicate index name: {member.IndexName}");
            }

            GlobalIndexDefinition index = VectorIndexMembers.ToDefinition(member, wire.AttributeDefinitions);
            index.PartitionKey.Add(index.Vector.HasHashPosition ? [] : [draft.PartitionKey.Clone()]);
            draft.GlobalIndexes.Add(index);
        }

        int projected = draft.GlobalIndexes.Sum(static one => one.NonKeyAttributes.Count)
            + draft.LocalIndexes.Sum(static one => one.NonKeyAttributes.Count);
        return wire.VectorIndexes.Count > 0 && projected > Limits.ProjectedAttributesMax
            ? ApiErrors.TooManyProjectedAttributes
            : null;
    }
}
