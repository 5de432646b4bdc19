using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Catalog;

/// <summary>Queries about the promotion of a strongly consistent table's replica.</summary>
public static class Promotions
{
    /// <returns>Null unless the table exists, and has been promoted in this region.</returns>
    /// <param name="region">The id of this region. An earlier version copies the claim to new replicas.</param>
    public static Promotion? FinishedPromotion(this TableDefinition table, uint region)
        => table is { Status: not TableStatus.Deleting, Promotion: { IsDone: true } done } && done.Region == region
            ? done
            : null;

    /// <summary>Whether the table may be a replica that an earlier version has promoted without a claim.</summary>
    /// <param name="absent">The catalog's absent tables.</param>
    public static bool MayBeUnclaimed(
        this TableDefinition table, ByteString globalId, IEnumerable<TableDefinition> absent)
        => table is { Status: not TableStatus.Deleting, IsReadOnly: false, Promotion: null }
            && table.Global?.Id != globalId
            && absent.Any(one => one.Id == 0 && one.Global.Id == globalId
                && one.Global.Own()?.Status == TableReplicaStatus.Removed);

    /// <summary>What a promotion of a mirror or a read-only table claims.</summary>
    /// <param name="absent">The catalog's absent tables, which have the former global id of a read-only one.</param>
    public static Promotion Draft(TableDefinition table, uint region, IEnumerable<TableDefinition> absent) => new()
    {
        GlobalId = (table.Global ?? absent.LastOrDefault(one => one.Name == table.Name)?.Global)?.Id
            ?? ByteString.Empty,
        Region = region,
        Members =
        {
            from member in table.Global?.Replicas ?? []
            where member.RegionId != region && !table.Global!.IsHidden(member) // it has members
            select member.RegionId,
        },
    };
}
