using System.Globalization;
using DynaCluster.Model.Flows;
using DynaCluster.Routing.Links;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Replaces the gRPC calls of one process. A request and its response each travel for a random time. Across a
/// partition they wait as on a TCP connection, until the network heals or the connection times out.</summary>
internal sealed class NodeCalls(SimulatedCluster cluster, NodeLife own)
{
    private const string HostPrefix = "node-";

    public static string AddressOf(int node) => $"{HostPrefix}{node}:8002";

    /// <param name="address">A host, with or without its port.</param>
    public static int NodeAt(string address)
        => int.Parse(address.Split(':')[0].AsSpan(HostPrefix.Length), CultureInfo.InvariantCulture);

    public NodeRuns? Runs => own.Control?.Runs;

    /// <returns>Null if no process has the node's port open, or that one rejects this one.</returns>
    public NodeLife? Find(string address) => cluster.Nodes[NodeAt(address)].Listening is { Control.Runs: { } runs } life
        && (!Connects(life) || runs.Accepts(Runs?.Ledger.Run ?? 0))
        ? life
        : null;

    public bool Connects(NodeLife other) => cluster.Network.Connects(own.Node, other.Node);

    /// <param name="target">Null to fail like a refused connection.</param>
    /// <param name="call">Runs in the target's process.</param>
    /// <param name="isGated">False for the calls that every process may make.</param>
    /// <exception cref="IOException">There was no response. The call may have run, or may still run.</exception>
    public async Task<T> CallAsync<T>(
        NodeLife? target, Func<NodeLife, ValueTask<T>> call, TimeSpan timeout, CancellationToken token,
        bool isGated = true)
    {
        if (target is null)
        {
            await Task.Delay(cluster.Network.NextDelay(), own.Process.Time, token);
            throw new IOException("Connection refused");
        }

        try
        {
            return await ExchangeAsync(target, call, isGated).WaitAsync(timeout, own.Process.Time, token);
        }
        catch (Exception lost) when (lost is ProcessLostException or TimeoutException)
        {
            throw new IOException(lost.Message, lost);
        }
    }

    private async Task<T> ExchangeAsync<T>(NodeLife target, Func<NodeLife, ValueTask<T>> call, bool isGated)
    {
        // The request travels on the target's timers, so that it can arrive after its sender has died.
        T response = await target.Process.CallAsync(async () =>
        {
            await TravelAsync(target, target.Process.Time);
            return !isGated || target.Control?.Runs.Accepts(Runs?.Ledger.Run ?? 0) != false
                ? await call(target)
                : throw new IOException("The nodes have not met");
        }).OnContext();
        await TravelAsync(target, own.Process.Time);
        return response;
    }

    private async Task TravelAsync(NodeLife target, TimeProvider time)
    {
        await Task.Delay(cluster.Network.NextDelay(), time);
        for (TimeSpan waited = default; !Connects(target); waited += PartitionLink.PartitionPulse)
        {
            if (waited > PartitionLink.PartitionSilenceMax)
            {
                throw new IOException("Connection timed out");
            }

            await Task.Delay(PartitionLink.PartitionPulse, time);
        }
    }
}
