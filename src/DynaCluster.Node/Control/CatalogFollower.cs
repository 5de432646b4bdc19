using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Control;

/// <summary>Where <see cref="CatalogFollower"/> fetches the catalog from, and where it stores its copy.</summary>
/// <param name="Node">This node's id.</param>
/// <param name="Seeds">Nodes (host:port) to contact while no catalog is known.</param>
/// <param name="Peer">Returns the node at an address.</param>
/// <param name="HasOwn">Whether the node has an up-to-date catalog replica, and so needs no copy. A replica that is no
/// longer a voter receives no updates, not even the one that removes it from its node.</param>
internal sealed record CatalogSource(
    Guid Cluster, ulong Node, IReadOnlyList<string> Seeds, Func<string, IClusterPeer> Peer, Func<bool> HasOwn)
{
    /// <summary>Returns the saved copy, or null if there is no usable one.</summary>
    public required Func<CatalogCopy?> Load { get; init; }

    public required Action<CatalogCopy> Save { get; init; }
}

/// <summary>
/// Updates the node's copy of the catalog when no local replica does. Watches a node that has a replica, and fails over
/// to the next if that node is lost. The latest copy is saved on disk, so that the node finds its cluster after a
/// restart.
/// </summary>
internal sealed class CatalogFollower(
    CatalogView view, CatalogSource source, TimeProvider time, ILogger events, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private readonly Outage _outage = new(time);
    private int _next;

    /// <summary>Starts from the saved copy, if there is one. It may be outdated.</summary>
    public void LoadSaved()
    {
        if (source.Load() is { } copy)
        {
            view.Advance(CatalogCopies.Apply(copy, CatalogSnapshot.Empty));
        }
    }

    protected override async Task ActAsync()
    {
        try
        {
            if (!source.HasOwn() && NextSource() is { } address)
            {
                await WatchAsync(address);
            }
            else
            {
                _outage.End();
            }
        }
        catch (IOException e)
        {
            if (_outage.NoteFailure())
            {
                events.CatalogUnreachable(_outage.IsPersistent ? LogLevel.Warning : LogLevel.Information, e.Message);
            }
        }

        await Task.Delay(Limits.CatalogWatchPause, time, Stopping);
    }

    private async Task WatchAsync(string address)
    {
        CatalogSnapshot before = CatalogSnapshot.Empty;
        bool isSaved = false;
        await foreach (CatalogCopy copy in source.Peer(address).WatchCatalogAsync(source.Cluster, Stopping))
        {
            _outage.End();
            isSaved &= HasSameTopology(copy, before);
            before = CatalogCopies.Apply(copy, before);

            // A replica that was down serves an older catalog for a while, which must not replace the saved one.
            if (view.Advance(before) && !isSaved)
            {
                isSaved = true;
                source.Save(CatalogCopies.Of(before, null));
            }

            if (source.HasOwn())
            {
                return;
            }
        }
    }

    private static bool HasSameTopology(CatalogCopy copy, CatalogSnapshot before)
        => copy.Nodes.Count == before.Nodes.Count
            && copy.Nodes.All(
                node => before.Nodes.TryGetValue(node.Id, out NodeDefinition? known) && known.Equals(node))
            && copy.Placements.All(place => before.Placements.TryGetValue(place.Group, out GroupPlacement? known)
                && known.Equals(place));

    /// <summary>Returns in turn each node that may have the catalog: the catalog's replicas and the seeds.</summary>
    private string? NextSource()
    {
        CatalogSnapshot known = view.Current;
        List<string> addresses = [];
        if (known.Placements.TryGetValue(0, out GroupPlacement? placement))
        {
            addresses.AddRange(placement.Replicas
                .Where(replica => replica.Node != source.Node)
                .Select(replica => known.Nodes[replica.Node].NodeAddress));
        }

        addresses.AddRange(source.Seeds.Except(addresses));
        return addresses.Count == 0 ? null : addresses[_next++ % addresses.Count];
    }
}
