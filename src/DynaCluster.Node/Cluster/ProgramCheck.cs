using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Keeps this node apart from programs that are too old. They stop at its first log entry, so it must not start beside
/// them, and they would ignore policies and features, so they must not return to its cluster. Thread-safe.
/// </summary>
internal sealed class ProgramCheck(Guid cluster, ClusterClients clients)
{
    private ulong _loggedRun;

    /// <summary>The other members that may be too old. Only supported versions announce the lowest level.</summary>
    public static IEnumerable<string> FindDoubtful(IEnumerable<NodeDefinition> nodes, ulong self)
        => nodes.Where(node => node.Id != self && !node.Reaches(FeatureLevels.Lowest))
            .Select(static node => node.NodeAddress);

    /// <summary>A node that does not respond is taken to be stopped.</summary>
    /// <exception cref="FolderRefusedException">An older program responds at one of the addresses.</exception>
    public Task RequireAsync(IEnumerable<string> addresses, CancellationToken token)
        => Task.WhenAll(addresses.Select(async address =>
        {
            if (await clients.To(address).ProbeProgramAsync(cluster, token) == true)
            {
                throw new FolderRefusedException($"The node at {address} {OlderPrograms.Rejection}. For now, start "
                    + "this node with its previous version. Read docs/how-to/upgrade.md before you stop all nodes.");
            }
        }));

    /// <summary>Repeats <see cref="RequireAsync"/> until a start has ended, because the stopped nodes that it waits for
    /// may return with their old programs.</summary>
    /// <inheritdoc cref="RequireAsync" path="/exception"/>
    public async Task GuardAsync(
        Func<CancellationToken, Task> start, Func<IEnumerable<string>> addresses, TimeProvider time,
        CancellationToken token)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task starting = start(ending.Token);
        try
        {
            do
            {
                await Task.WhenAny(starting, Task.Delay(Limits.JoinPause, time, ending.Token));
                await RequireAsync(addresses(), token);
                token.ThrowIfCancellationRequested();
            }
            while (!starting.IsCompleted);
        }
        catch
        {
            await ending.CancelAsync();
            await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await starting;
    }

    /// <returns>False if the caller of a meeting is too old, or does not tell. It calls again.</returns>
    public async Task<bool> AdmitsAsync(Greeting caller, ILogger events, CancellationToken token)
    {
        bool? isOlder = caller.ClusterId != cluster.ToString("D") ? false
            : await clients.To(caller.Address).IsOlderAsync(caller, token);
        if (isOlder == true && Interlocked.Exchange(ref _loggedRun, caller.Run) != caller.Run)
        {
            events.OlderNodeRejected(caller.Node, FeatureLevels.OldestVersion);
        }

        return isOlder == false;
    }
}
