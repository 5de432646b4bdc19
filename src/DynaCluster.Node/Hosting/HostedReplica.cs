using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// A replica for as long as this node hosts it, even while its state and log are closed and replaced. Its background
/// task fetches the initial state, pulls the log while it is a learner, and replaces a state that has fallen too far
/// behind. While a snapshot is fetched, the old replica keeps tracking the term and voting.
/// </summary>
internal sealed partial class HostedReplica(ReplicaPlacement placement, ReplicaComposer composer)
    : BackgroundTask(composer.Parts.Failed)
{
    private readonly Backoff _backoff = new(composer.NextRandom(), Limits.FetchDelayFirst, Limits.FetchDelayMax);
    private readonly Outage _fetchOutage = new(composer.Parts.Time);
    private volatile FetchProgress? _fetching;
    private long _lag;
    private long? _silentSince;
    private volatile GroupReplica? _open;
    private int _replacements;
    private bool _started;
    private ulong _source;

    public ReplicaIdentity Identity => placement.Identity;

    /// <summary>The open replica; null while it is closed.</summary>
    public GroupReplica? Open => _open;

    public ReplicaStatus Status
    {
        get
        {
            GroupReplica? open = _open;
            IReadOnlyList<ulong> voters = open?.Log.Members.Voters ?? [];
            long commit = open?.Log.CommitIndex ?? 0;
            long applied = open?.State.AppliedIndex ?? 0;
            bool isVoter = voters.Contains(Identity.Replica);
            return new ReplicaStatus
            {
                Identity = Identity,
                Voters = voters,
                HasUncommittedVoters = open?.Log.CommittedMembers?.Voters.SequenceEqual(voters) != true,
                IsOpen = open is not null,
                IsServing = open is { IsServing: true },
                IsFresh = open is { IsServing: true } or { Log.IsFresh: true },
                AppliedIndex = applied,
                CommitIndex = commit,
                Lag = isVoter ? Math.Max(0, commit - applied) : Volatile.Read(ref _lag),
                NeedsSnapshot = open is { Log.NeedsSnapshot: true },
                Fetching = _fetching?.Latest,
                Replacements = Volatile.Read(ref _replacements),
            };
        }
    }

    private NodeParts Parts => composer.Parts;

    private bool IsNew => placement.Founding is null && Parts.Supply is { } supply && !supply.Knows(Identity);

    /// <summary>
    /// Opens the state, unless it must first be fetched from another node. Does not start the replica.
    /// </summary>
    public void Compose()
    {
        if (!IsNew)
        {
            _open = composer.Compose(Identity, placement.Founding);
        }
    }

    public async Task StartAsync(CancellationToken token)
    {
        if (_open is { } replica)
        {
            await composer.StartAsync(replica, token);
        }

        _started = true;
    }

    /// <summary>Starts the background task, if the node can fetch snapshots and log entries from other nodes.</summary>
    public void StartMaintenance()
    {
        if (Parts.Supply is not null)
        {
            Start();
        }
    }

    /// <summary>
    /// Stops the background task, letting a state replacement in progress finish, and closes the replica.
    /// </summary>
    public async Task CloseAsync()
    {
        await DisposeAsync();
        if (_open is { } replica)
        {
            _open = null;
            if (!_started)
            {
                composer.Flusher.Remove(replica.State);
                replica.State.Dispose();
                return;
            }

            await composer.CloseAsync(replica);
        }
    }

    private async Task ReopenAsync(Membership? founding)
    {
        GroupReplica replica = composer.Compose(Identity, founding);
        _open = replica;
        await composer.StartAsync(replica, CancellationToken.None);
    }
}
