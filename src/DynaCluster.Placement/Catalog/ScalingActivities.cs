using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Placement.Catalog;

/// <summary>The latest activities of each scaling target. They are read from the catalog's leader on demand.</summary>
public static class ScalingActivities
{
    /// <summary>Newest first.</summary>
    private static readonly Comparer<ScalingActivityRecord> s_order = Comparer<ScalingActivityRecord>.Create(
        static (x, y) => x.AtMs != y.AtMs ? y.AtMs.CompareTo(x.AtMs) : string.CompareOrdinal(x.Id, y.Id));

    /// <returns>Newest first.</returns>
    public static IEnumerable<ScalingActivityRecord> Query(PartitionState state, ActivityQuery query)
    {
        SortedSet<ScalingActivityRecord> page = new(s_order);
        IEnumerable<(uint Low, uint High)> ranges =
            query.Resources.Select(static id => (id, id)).DefaultIfEmpty((0u, uint.MaxValue));
        foreach ((uint low, uint high) in ranges)
        {
            using IStorageCursor cursor = state.OpenCursor(
                ColumnFamily.Catalog, CatalogKeys.ScalingActivities(low, isWrite: false),
                [.. CatalogKeys.ScalingActivities(high, isWrite: true), 0], reverse: false);
            while (cursor.MoveNext())
            {
                page.UnionWith(ScalingActivityRecords.Parser.ParseFrom(cursor.Value).Activities.Where(one
                    => (!query.HasIsWrite || one.IsWrite == query.IsWrite)
                        && (query.After is null || s_order.Compare(one, query.After) > 0)));
                while (page.Count > Math.Max(0, query.Limit))
                {
                    page.Remove(page.Max!); // it is not empty
                }
            }
        }

        return page;
    }

    internal static void Add(CatalogEdit edit, ScalingActivityRecord activity)
    {
        byte[] key = CatalogKeys.ScalingActivities(activity.Resource, activity.IsWrite);
        IEnumerable<ScalingActivityRecord> earlier = edit.Find(key, ScalingActivityRecords.Parser)?.Activities ?? [];

        // The time orders the activities, also those of one change.
        activity.AtMs = Math.Max(activity.AtMs, earlier.FirstOrDefault()?.AtMs + 1 ?? 0);
        edit.Store(
            key,
            new ScalingActivityRecords { Activities = { activity, earlier.Take(Limits.ScalingActivitiesMax - 1) } });
    }

    /// <param name="isWrite">Null for both targets.</param>
    internal static void Remove(CatalogEdit edit, CapacityResource resource, bool? isWrite = null)
    {
        foreach (bool kind in (bool[])[false, true])
        {
            if (kind == (isWrite ?? kind) && resource.Target(kind) is not null)
            {
                edit.Store(CatalogKeys.ScalingActivities(resource.Id, kind), null);
            }
        }
    }
}
