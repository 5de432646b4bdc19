using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// A replica for as long as this node hosts it, even while its state and log are closed and replaced. Its background
/// task fetches the initial state, pulls the log while it is a learner, and replaces a state that has fallen too far
/// behind or is damaged. While a snapshot is fetched, the old replica keeps tracking the term and voting.
/// </summary>
internal sealed partial class HostedReplica(ReplicaPlacement placement, ReplicaComposer composer)
    : BackgroundTask(composer.Parts.Failed)
{
    /// <summary>A voter is stalled if it has not been up to date for this long.</summary>
    private static readonly TimeSpan s_stallDuration = TimeSpan.FromSeconds(3);

    /// <summary>The delay between attempts to fetch from another node. It doubles on failure, with jitter.</summary>
    private static readonly TimeSpan s_fetchDelayFirst = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_fetchDelayMax = TimeSpan.FromSeconds(10);

    private readonly Backoff _backoff = new(composer.Parts.Random.Fork(), s_fetchDelayFirst, s_fetchDelayMax);
    private readonly Outage _fetchOutage = new(composer.Parts.Time);
    private volatile FetchProgress? _fetching;
    private long _freshAt;
    private long _lag;
    private long? _silentSince;
    private volatile GroupReplica? _open;
    private int _replacements;
    private bool _started;
    private ulong _source;

    public ReplicaIdentity Identity => placement.Identity;

    /// <summary>The open replica; null while it is closed.</summary>
    public GroupReplica? Open => _open;

    public ReplicaCondition Condition { get; } = new();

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
                IsFresh = NoteFreshness(),
                IsStalled = Volatile.Read(ref _freshAt) is var at
                    && (at == 0 || Parts.Time.GetElapsedTime(at) > Parts.Groups.Timing.Scale(s_stallDuration)),
                Checks = Condition.Checks,
                ForgetfulVoters = open?.Log.ForgetfulVoters ?? [],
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
    /// Opens the states, except those that must first be fetched from another node. Does not start the replicas. A
    /// damaged state that cannot be opened stays closed if the group has other voters to repair it from.
    /// </summary>
    public static void Compose(IEnumerable<HostedReplica> replicas, IReplicaStorage storage)
    {
        HostedReplica[] stored = [.. replicas.Where(static one => !one.IsNew)];
        foreach (HostedReplica one in stored)
        {
            one.Condition.Reset(one._saved = one.Parts.Supply?.LoadChecks(one.Identity.Group) ?? new());
        }

        using IDisposable? ahead =
            storage.OpenAhead([.. stored.Select(static one => (one.Identity, one.Condition.IsDamaged))]);
        Array.ForEach(stored, static one => one.Compose());
    }

    private void Compose()
    {
        try
        {
            _open = composer.Compose(Identity, placement.Founding, Condition);
        }
        catch (Exception failure) when (
            FaultOf(failure) == StoreFault.Damaged && Parts.Supply?.HasOtherVoters(Identity) == true)
        {
            Condition.NoteFailure(StoreFault.Damaged, ReasonOf(failure));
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

    /// <returns>Whether the replica leads, or has applied what the leader had committed a short while ago.</returns>
    private bool NoteFreshness()
    {
        bool isFresh = _open is { IsServing: true, State.HasStopped: false } or { Log.IsFresh: true };
        if (isFresh)
        {
            Volatile.Write(ref _freshAt, Math.Max(1, Parts.Time.GetTimestamp()));
        }

        return isFresh;
    }

    /// <summary>If the store is damaged or the disk is full, the replica stays closed until the next attempt.</summary>
    /// <returns>How long to wait before the next iteration.</returns>
    private async Task<TimeSpan> ReopenAsync(Membership? founding)
    {
        GroupReplica replica;
        try
        {
            Condition.MustReopen = false;
            replica = composer.Compose(Identity, founding, Condition);
        }
        catch (Exception failure) when (FaultOf(failure) is var fault and not StoreFault.Other)
        {
            Condition.NoteFailure(fault, ReasonOf(failure));
            return _reopening.Next();
        }

        _open = replica;
        await composer.StartAsync(replica, CancellationToken.None);
        return TimeSpan.Zero;
    }
}
