using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Control;

/// <summary>The processes whose run records have agreed with this one's, at most one for each node. Thread-safe.
/// </summary>
internal sealed class MetPeers(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ByteString, Entry> _peers = [];

    /// <summary>Notes a meeting, and ends the calls of the node's previous process.</summary>
    /// <param name="mayCall">Whether this meeting permits the calls of the process.</param>
    /// <returns>True if this is the first meeting with the process.</returns>
    public bool Note(Greeting peer, bool mayCall)
    {
        Entry? known;
        lock (_gate)
        {
            known = _peers.GetValueOrDefault(peer.Incarnation);
            Entry? same = known?.Run == peer.Run ? known : null;
            _peers[peer.Incarnation] = new Entry(
                peer.Run, peer.Address, mayCall ? time.GetTimestamp() : same?.PermittedAt, same?.Revoked ?? new());
        }

        if (known?.Run == peer.Run)
        {
            return false;
        }

        known?.Revoked.Cancel();
        return true;
    }

    /// <summary>Ends the calls of a process, and rejects its new ones.</summary>
    public void Revoke(Greeting peer)
    {
        Entry? known;
        lock (_gate)
        {
            if (!_peers.TryGetValue(peer.Incarnation, out known) || known.Run != peer.Run)
            {
                return;
            }

            _peers.Remove(peer.Incarnation);
        }

        known.Revoked.Cancel();
    }

    /// <returns>A token that ends the process's calls; null if no meeting within the duration permits them.
    /// </returns>
    public CancellationToken? Find(ulong run, TimeSpan duration)
    {
        lock (_gate)
        {
            return _peers.Values.FirstOrDefault(
                peer => peer.Run == run && peer.PermittedAt is { } at && time.GetElapsedTime(at) <= duration)
                ?.Revoked.Token;
        }
    }

    /// <summary>Where a node was last met. After a move, the catalog learns that only when it has a quorum again.
    /// </summary>
    public string Locate(NodeDefinition node)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(node.Incarnation)?.Address ?? node.NodeAddress;
        }
    }

    private sealed record Entry(ulong Run, string Address, long? PermittedAt, CancellationTokenSource Revoked);
}
