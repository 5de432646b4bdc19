using System.Runtime.CompilerServices;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Control;

/// <summary>Produces the copies of the catalog that another node's <see cref="CatalogFollower"/> receives.</summary>
/// <param name="hasReplica">Whether this node has an open replica of the catalog.</param>
/// <param name="isFresh">Whether that replica leads, or has recently heard from the leader.</param>
internal sealed class CatalogFeed(CatalogView view, Func<bool> hasReplica, Func<bool> isFresh, TimeProvider time)
{
    /// <summary>How often a node that serves a catalog watch checks that it still hears from the leader.</summary>
    private static readonly TimeSpan s_catalogSourceLook = TimeSpan.FromSeconds(2);

    /// <summary>Returns a whole copy, and then one for each change. It ends when the replica is closed or may be cut
    /// off from its leader, so that the follower moves to a node that may know more.</summary>
    public async IAsyncEnumerable<CatalogCopy> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        CatalogSnapshot? sent = null;
        while (hasReplica())
        {
            Task replaced = view.Replaced;
            CatalogSnapshot now = view.Stored;
            if (now.Map is not null && !ReferenceEquals(now, sent))
            {
                yield return CatalogCopies.Of(now, sent);
                sent = now;
            }

            if (!isFresh())
            {
                yield break;
            }

            await Task.WhenAny(replaced, Task.Delay(s_catalogSourceLook, time, token).OnContext());
            token.ThrowIfCancellationRequested();
        }
    }
}
