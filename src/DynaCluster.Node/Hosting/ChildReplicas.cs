using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Splitting;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>Creates the replicas of groups that split off on this node, and opens them.</summary>
internal sealed class ChildReplicas(NodeParts parts, ReplicaTable replicas, ILogger events)
    : BackgroundTask(parts.Failed)
{
    private readonly ConcurrentQueue<(ReplicaIdentity Child, bool Campaigns)> _created = new();
    private readonly ConcurrentDictionary<uint, bool> _stalled = new();
    private readonly ChangeSignal _added = new();

    /// <summary>Opens a replica, or returns null if it was already open. Set it before this task starts.</summary>
    public Func<ReplicaPlacement, CancellationToken, Task<GroupReplica?>>? OpenAsync { get; set; }

    /// <summary>Called before a replica applies a split.</summary>
    /// <returns>False if the replica must not apply the split yet (hazard E11).</returns>
    public async Task<bool> CreateAsync(ReplicaIdentity parent, PartitionState state, LogEntry entry)
    {
        SplitTail tail = new EntryReader(entry.Payload.Span).Split;
        GroupSplit split = GroupSplit.Parser.ParseFrom(tail.Description);
        if (split.Founders.FirstOrDefault(one => one.ParentReplica == parent.Replica) is { } founder)
        {
            ChildReplica child = new(
                new ReplicaIdentity(parent.Cluster, split.Child, founder.Replica),
                new LogStart(new LogPosition(entry.Index, entry.Term), SplitEntry.VotersOfChild(split)),
                state, entry with { Payload = tail.ChildEntry.ToArray() });
            try
            {
                if (await parts.Storage.CreateChildAsync(child))
                {
                    events.GroupSplit(split.Parent, split.Child, split.Hash);
                    _created.Enqueue((child.Identity, replicas.Find(parent.Group) is { IsServing: true }));
                }
            }
            catch (Exception failure) when (
                failure is IOException or RocksException or FolderRefusedException or UnauthorizedAccessException)
            {
                if (_stalled.TryAdd(split.Child, true))
                {
                    events.SplitStalled(split.Parent, failure.Message);
                }

                return false;
            }
        }

        parts.Catalog.Learn([split]);
        _added.Pulse();
        return true;
    }

    /// <summary>
    /// Opens the created children. The parent does not wait for this, because closing the parent holds the lock that
    /// opening needs.
    /// </summary>
    protected override async Task ActAsync()
    {
        Task added = _added.Next;
        while (_created.TryDequeue(out (ReplicaIdentity Child, bool Campaigns) next))
        {
            if (await OpenAsync!(new ReplicaPlacement(next.Child), Stopping) is { } replica && replica.Gate.TryEnter())
            {
                try
                {
                    await replica.Log.HastenFirstElectionAsync(next.Campaigns, Stopping);
                }
                finally
                {
                    replica.Gate.Exit();
                }
            }
        }

        await added.WaitAsync(Stopping);
    }
}
