using DynaCluster.Placement.Catalog;

namespace DynaCluster.Capacity.Coordinating;

/// <summary>The coordinators of the groups that this node leads. Thread-safe.</summary>
/// <param name="leadershipOf">An object that is the same for as long as this node leads a group; otherwise null.
/// </param>
internal sealed class Coordinators(CatalogView catalog, TimeProvider time, Func<uint, object?> leadershipOf)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<uint, (object Leadership, CapacityCoordinator Coordinator)> _groups = [];

    public IEnumerable<CapacityCoordinator> All
        => catalog.Current.Cluster.Groups.Select(range => Find(range.Group)).OfType<CapacityCoordinator>();

    public bool LeadsCatalog => leadershipOf(0) is not null;

    /// <returns>Null if this node does not lead the group.</returns>
    public CapacityCoordinator? Find(uint group)
    {
        lock (_lock)
        {
            if (leadershipOf(group) is not { } leadership)
            {
                _groups.Remove(group);
                return null;
            }

            // Another node may have coordinated in between, so nothing is kept from an earlier leadership.
            if (!_groups.TryGetValue(group, out (object Leadership, CapacityCoordinator Coordinator) known)
                || !known.Leadership.Equals(leadership))
            {
                _groups[group] = known = (leadership, new CapacityCoordinator(group, catalog, time));
            }

            return known.Coordinator;
        }
    }
}
