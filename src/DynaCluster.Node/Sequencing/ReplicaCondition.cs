using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Sequencing;

/// <summary>What is known about the soundness of one replica's store. It outlives the reopening of the replica. Any
/// thread may report to it, and the replica's maintenance task saves it and acts on it.</summary>
internal sealed class ReplicaCondition
{
    private const int ReasonLengthMax = 500;

    private readonly Lock _gate = new();
    private volatile ReplicaChecks _checks = new();
    private volatile bool _mustReopen;
    private volatile bool _isSuspected;

    /// <summary>Replaced as a whole by every change.</summary>
    public ReplicaChecks Checks => _checks;

    /// <summary>Whether another replica's state should replace this one. A disputed replica may be the right one.
    /// </summary>
    public bool IsDamaged => _checks.Damage is ReplicaDamage.Unreadable or ReplicaDamage.Outvoted;

    /// <summary>Whether a failure of the store has ended one of the replica's components.</summary>
    public bool MustReopen { get => _mustReopen; set => _mustReopen = value; }

    /// <summary>Whether the store should be verified without waiting for its turn.</summary>
    public bool IsSuspected => _isSuspected;

    public void RequestVerification() => _isSuspected = true;

    /// <summary>Starts again from the saved checks of a store, or from those of a new one.</summary>
    public void Reset(ReplicaChecks checks)
    {
        lock (_gate)
        {
            (_checks, _isSuspected) = (checks, checks.Damage == ReplicaDamage.Unreadable);
        }
    }

    public void NoteFailure(StoreFault fault, string reason)
    {
        if (fault == StoreFault.Damaged && !IsDamaged)
        {
            Change(checks => (checks.Damage, checks.DamageReason) =
                (ReplicaDamage.Unreadable, reason[..Math.Min(reason.Length, ReasonLengthMax)]));
        }
    }

    public void NoteOverruled()
    {
        if (_checks.Damage != ReplicaDamage.Outvoted)
        {
            Change(static checks => (checks.Damage, checks.DamageReason) =
                (ReplicaDamage.Outvoted, "It has writes that the other replicas lost when they were rolled back."));
        }
    }

    /// <summary>Schedules the next verification. One that has passed also shows that a read error was transient.
    /// </summary>
    /// <param name="passed">The checks when a verification began that has passed; null if it has not.</param>
    public void NoteVerified(long atMs, ReplicaChecks? passed) => Change(checks =>
    {
        (checks.VerifiedAtMs, _isSuspected) = (atMs, false);
        if (passed is { Damage: ReplicaDamage.Unreadable } && checks.Damage == ReplicaDamage.Unreadable)
        {
            (checks.Damage, checks.DamageReason, _mustReopen) = (ReplicaDamage.None, "", true); // to compact again
        }
    });

    /// <param name="verdict">Null to schedule the next comparison only.</param>
    public void NoteCompared(long atMs, ReplicaDamage? verdict) => Change(checks =>
    {
        checks.ComparedAtMs = atMs;
        if (verdict is { } damage && !IsDamaged)
        {
            (checks.Damage, checks.DamageReason) = (damage, damage switch
            {
                ReplicaDamage.Outvoted => "Its content differs from that of a majority of the replicas.",
                ReplicaDamage.Disputed => "The contents of the replicas differ, and none has a majority.",
                _ => "",
            });
        }
    });

    private void Change(Action<ReplicaChecks> change)
    {
        lock (_gate)
        {
            ReplicaChecks next = _checks.Clone();
            change(next);
            _checks = next;
        }
    }
}
