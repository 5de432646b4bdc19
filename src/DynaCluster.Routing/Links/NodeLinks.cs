using System.Collections.Frozen;
using DynaCluster.Protocol.Channels;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Routing.Links;

/// <summary>
/// The links to all other nodes' groups, by node id, updated as the nodes' addresses change. Thread-safe.
/// </summary>
/// <param name="own">This node's id, used so that nodes that lose the same peer retry at different times.</param>
public sealed class NodeLinks(Guid cluster, ulong own, TimeProvider time, ILogger log, ChannelTls? tls = null)
    : IAsyncDisposable
{
    private readonly SemaphoreSlim _changing = new(1);
    private volatile FrozenDictionary<ulong, (string Address, PartitionLink Link)> _links
        = FrozenDictionary<ulong, (string, PartitionLink)>.Empty;
    private bool _disposed;

    /// <summary>Identifies this process to the other nodes.</summary>
    public ulong Run { get; init; }

    /// <inheritdoc cref="PartitionLink.HasLeaderAsync"/>
    public required Func<uint, CancellationToken, Task<bool>> HasLeaderAsync { get; init; }

    /// <inheritdoc cref="PartitionLink.IsLost"/>
    public IEnumerable<ulong> Lost => _links.Where(static one => one.Value.Link.IsLost).Select(static one => one.Key);

    /// <summary>Null if no such node is known.</summary>
    public IPartitionChannel? Find(ulong node)
        => _links.TryGetValue(node, out (string Address, PartitionLink Link) known) ? known.Link : null;

    /// <summary>The channel to a node through another one; null if that one is not known.</summary>
    public IPartitionChannel? FindRelayed(ulong node, ulong relay)
        => _links.TryGetValue(relay, out (string Address, PartitionLink Link) known)
            ? new RelayChannel((request, token) => known.Link.SendAsync(request, node, token))
            : null;

    /// <summary>Replaces the set of nodes: connects to new ones, and closes the links to removed or moved ones.
    /// </summary>
    /// <param name="addresses">host:port by node id, without this node.</param>
    public async Task SetAsync(IReadOnlyDictionary<ulong, string> addresses)
    {
        await _changing.WaitAsync();
        try
        {
            if (_disposed)
            {
                return;
            }

            Dictionary<ulong, (string Address, PartitionLink Link)> next = [];
            foreach ((ulong node, string address) in addresses)
            {
                next[node] =
                    _links.TryGetValue(node, out (string Address, PartitionLink Link) known) && known.Address == address
                    ? known
                    : (address, Open(address));
            }

            PartitionLink[] given = [.. _links.Values.Except(next.Values).Select(one => one.Link)];
            _links = next.ToFrozenDictionary();
            await Task.WhenAll(given.Select(link => link.DisposeAsync().AsTask()));
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await SetAsync(FrozenDictionary<ulong, string>.Empty);
        _disposed = true;
    }

    private PartitionLink Open(string address)
    {
        GrpcNodes nodes = new(cluster, tls, Run);
        PartitionLink link = new(address, nodes.ConnectAsync, new Random(unchecked((int)own)), time, log)
        {
            HasLeaderAsync = HasLeaderAsync,
        };
        link.Start();
        return link;
    }
}
