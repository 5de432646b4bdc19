using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Rules;

public static partial class NodeRules
{
    /// <returns>Why a registered node cannot move to a zone; null if it can, or is there already.</returns>
    public static ApiError? CheckZone(
        NodeDefinition node, string zone, IEnumerable<GroupPlacement> placements, List<NodeDefinition> nodes)
        => node.Zone == zone ? null : (
            from placement in placements.OrderBy(static one => one.Group)
            let members = MembersOf(placement, nodes)
            let others = members.FindAll(member => member.Id != node.Id)
            where others.Count < members.Count && !ZoneRule.Admits(others, zone, members.Count)
            select ApiErrors.ZoneTaken(node.Id, node.Zone, zone, placement.Group)).FirstOrDefault();

    /// <summary>All nodes must have the cluster's timing, and every zone must be a region (hazards G3 and G4).
    /// </summary>
    private static ApiError? CheckStretch(CatalogEdit edit, NodeDefinition node)
        => edit.FindCluster()?.StretchZones is { } zones
            && (!zones.Equals(node.StretchZones) || (zones.Count > 0 && !zones.Contains(node.Zone)))
            ? ApiErrors.StretchDiffers(string.Join(',', zones))
            : null;
}
