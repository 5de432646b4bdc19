using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Hosting;

/// <summary>On the catalog's leader, updates the settings of streams after an upgrade, and removes expired streams.
/// </summary>
internal sealed class StreamCatalogMaintainer(ReplicaTable replicas, CatalogAuthority catalog, NodeParts parts)
{
    private CatalogSnapshot Current => parts.Catalog.Current;

    public async Task MaintainAsync(CancellationToken token)
    {
        if (!catalog.IsLed)
        {
            return;
        }

        foreach (IGrouping<uint, StreamDefinition> streams in Current.Streams.GroupBy(static stream => stream.Table))
        {
            if (Current.Find(streams.Key)?.Definition is { } table && TableRules.HasOutdatedStreamSettings(table))
            {
                await DecideAsync((edit, now) => TableRules.UpdateStreamSettings(edit, table.Name, now), table, token);
            }
            else
            {
                await RemoveExpiredAsync(streams, token);
            }
        }
    }

    /// <param name="streams">The streams of one table.</param>
    private async Task RemoveExpiredAsync(IEnumerable<StreamDefinition> streams, CancellationToken token)
    {
        if (replicas.Find(CatalogAuthority.Group)?.Core.Clock.ExpiryTime is not { } expiry)
        {
            return;
        }

        TimeSpan period = StreamRetention.PeriodOf(
            streams.MaxBy(static stream => stream.Id)?.Retention, expiry, parts.Groups.Streams.Retention);
        foreach (StreamDefinition stream in streams.Where(one => TableRules.HasPassed(one, period, expiry)))
        {
            await DecideAsync((edit, now) => TableRules.RemoveStream(edit, stream, period, now), stream, token);
        }
    }

    private async Task DecideAsync(Action<CatalogEdit, DateTimeOffset> change, IMessage record, CancellationToken token)
    {
        if (catalog.IsLed)
        {
            await catalog.DecideAsync(
                (edit, now, _) =>
                {
                    change(edit, now);
                    return new CatalogResponse();
                },
                record.CalculateSize(),
                token);
        }
    }
}
