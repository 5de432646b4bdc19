using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Control;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Periodically compares this node's clock and disk with those of the other nodes. Transfers leadership away while the
/// clock offset is too large, or while this disk is nearly full and another is not.
/// </summary>
internal sealed class FitnessMonitor(FitnessMonitorParts parts, CatalogView view, TimeProvider time, ILogger events)
    : BackgroundTask(parts.Failed)
{
    private readonly ByteString _cluster = ClusterClient.NameOf(parts.Identity.Cluster);
    private volatile ClockState _clock = ClockState.Right;
    private volatile (string Address, bool IsSilent)[] _peers = [];
    private volatile bool _isUnreached = true;
    private volatile bool _isNodeStopping;
    private long? _lastTransferAt;

    public ClockState Clock => _clock;

    public DiskRoom Disks { get; } = new(parts.Identity.Node, view, time);

    public bool IsDiskNearlyFull => parts.IsDiskNearlyFull();

    public bool IsNodeStopping => _isNodeStopping;

    public bool MayLead => IsFit && !_isNodeStopping;

    /// <summary>The other active nodes and whether each was unreachable, as of the last poll.</summary>
    public IReadOnlyList<(string Address, bool IsSilent)> Peers => _peers;

    /// <summary>
    /// True if another node has reported that it cannot reach this one, or the first poll has not finished.
    /// </summary>
    public bool IsUnreached => _isUnreached;

    private bool IsFit => !_clock.IsOff && !Disks.GivesWay
        && view.Current.Nodes.GetValueOrDefault(parts.Identity.Node)?.DeclinesLeadership(time.GetUtcNow()) != true;

    /// <summary>
    /// Makes the node decline leadership from now on. Otherwise it would regain the leaderships that it has just
    /// transferred.
    /// </summary>
    public void NoteNodeStop() => _isNodeStopping = true;

    protected override async Task ActAsync()
    {
        await PollAsync();

        // If no other node took a leadership, wait before retrying: each attempt briefly stops the group's writes.
        if (!IsFit && (_lastTransferAt is not { } at || time.GetElapsedTime(at) >= Limits.LeaderRest))
        {
            _lastTransferAt = time.GetTimestamp();
            await parts.HandOverAsync(Stopping);
        }
        else if (IsFit)
        {
            _lastTransferAt = null;
        }

        await Task.Delay(Limits.FitnessLookPause, time, Stopping);
    }

    /// <summary>Polls the other nodes once. If one is unreachable, this takes as long as the request timeout.</summary>
    internal async Task PollAsync()
    {
        NodeDefinition[] others = [.. view.Current.Nodes.Values
            .Where(node => node.State == NodeState.Active && node.Id != parts.Identity.Node)];
        (ClockReading? Clock, HelloResponse? Hello)[] responses = await Task.WhenAll(others.Select(PollNodeAsync));
        _peers = [.. others.Zip(responses, static (node, one) => (node.NodeAddress, one.Hello is null))];
        _isUnreached = responses.Any(one => one.Hello?.Unreached.Contains(parts.Identity.Node) == true);
        CompareClocks([.. responses.Select(static one => one.Clock).OfType<ClockReading>()], others.Length);
        CompareDisks([.. others.Zip(responses).Where(static one => one.First.Storage)
            .Select(static one => (one.First.Id, one.Second.Hello?.DiskNearlyFull))]);
        HelloResponse[] hellos = [.. responses.Select(static one => one.Hello).OfType<HelloResponse>()];
        Disks.SetLowDisks(hellos.Where(static hello => hello.DiskLow).Select(static hello => hello.Node));
        ChoosePaused([.. hellos, new() { Node = parts.Identity.Node, DiskNearlyFull = IsDiskNearlyFull }]);
    }

    private void ChoosePaused(HelloResponse[] nodes)
    {
        bool wasPaused = Disks.PausedReplicas.Count > 0;
        HashSet<ulong> critical = [.. nodes.Where(static one => one.DiskCritical).Select(static one => one.Node)];
        Disks.ChoosePaused(critical, [.. nodes.Where(static one => !one.DiskNearlyFull).Select(one => one.Node)]);
        if (Disks.PausedReplicas.Count > 0 && !wasPaused)
        {
            events.ReplicasPaused(critical.Min());
        }
    }

    private void CompareClocks(ClockReading[] readings, int others)
    {
        ClockState before = _clock;
        _clock = before.Next(readings, others, parts.OffsetMax);
        if (_clock.IsOff && !before.IsOff)
        {
            events.ClockOff(_clock.Ahead.TotalSeconds, parts.OffsetMax.TotalSeconds);
        }
        else if (before.IsOff && !_clock.IsOff)
        {
            events.ClockRight();
        }
    }

    private void CompareDisks((ulong Node, bool? IsNearlyFull)[] others)
    {
        bool declinedBefore = Disks.GivesWay;
        Disks.Hear(IsDiskNearlyFull, others);
        if (Disks.GivesWay && !declinedBefore)
        {
            events.DiskGivesWay();
        }
        else if (declinedBefore && !Disks.GivesWay)
        {
            events.DiskMayLead();
        }
    }

    /// <returns>Both values are null if the node is unreachable or a different node responds at its address. The clock
    /// alone is null if the node does not report it.</returns>
    private async Task<(ClockReading? Clock, HelloResponse? Hello)> PollNodeAsync(NodeDefinition node)
    {
        DateTimeOffset sentAt = time.GetUtcNow();
        long begin = time.GetTimestamp();
        try
        {
            HelloResponse hello = await parts.Peer(node.NodeAddress).HelloAsync(Stopping);
            if (hello.ClusterId != _cluster || hello.Node != node.Id)
            {
                return default;
            }

            parts.Heard(node.Id);
            return (
                hello.ClockUs == 0 ? null : ClockReading.Of(
                    sentAt, DateTimeOffset.UnixEpoch.AddMicroseconds(hello.ClockUs), time.GetElapsedTime(begin)),
                hello);
        }
        catch (IOException)
        {
            return default;
        }
    }
}

/// <summary>Dependencies of <see cref="FitnessMonitor"/>.</summary>
/// <param name="OffsetMax">The largest acceptable clock offset.</param>
/// <param name="HandOverAsync">Transfers this node's leaderships to other nodes that accept them.</param>
/// <param name="Failed">Called if the monitor ends with an exception.</param>
internal sealed record FitnessMonitorParts(
    NodeIdentity Identity, Func<string, IClusterPeer> Peer, TimeSpan OffsetMax,
    Func<CancellationToken, Task> HandOverAsync, Action<Exception> Failed)
{
    /// <summary>Whether this node's own disk is nearly full.</summary>
    public required Func<bool> IsDiskNearlyFull { get; init; }

    /// <summary>Called with the id of each node that responds.</summary>
    public Action<ulong> Heard { get; init; } = static _ => { };
}
