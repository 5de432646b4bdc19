using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Node.Cluster;

/// <summary>Decides whether a quorum's clocks agree with this node's. Only nodes with replicas count, so routers can
/// neither outvote them nor prevent an agreement.</summary>
internal static class ClockQuorum
{
    public static void Compare(NodeClock clock, ulong self, CatalogSnapshot catalog, IEnumerable<PeerPoll> polls)
    {
        HashSet<ulong> holders = [.. catalog.NodesByReplica.Values];
        List<TimeSpan> ahead = [.. polls.Where(poll => holders.Contains(poll.Node.Id))
            .Select(static poll => poll.Clock?.Least).OfType<TimeSpan>()];
        if (ahead.Count == 0)
        {
            return; // also if the catalog names no other holder, because this node's copy of it may be old
        }

        if (holders.Contains(self))
        {
            ahead.Add(TimeSpan.Zero);
        }

        int quorum = (holders.Count / 2) + 1;
        if (ahead.Count(offset => offset.Duration() <= clock.OffsetMax) >= quorum)
        {
            clock.NoteAgreement();
        }
        else
        {
            clock.NoteDisagreement(ahead.Order().Take(quorum).Last());
        }
    }
}
