using DynaCluster.Model.Errors;
using DynaCluster.Node.Groups;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>This node's part in the comparison of a group's replicas.</summary>
public sealed class ReplicaDigests
{
    private readonly ReplicaComposer _composer;

    internal ReplicaDigests(ReplicaComposer composer) => _composer = composer;

    private NodeParts Parts => _composer.Parts;

    /// <summary>
    /// Computes a digest of the part of a group's state that must be equal on all replicas, now or at an index that is
    /// not applied yet. This can take long, but reads a snapshot of one moment.
    /// </summary>
    public async Task<DigestResponse> ComputeAsync(DigestRequest request, CancellationToken token)
    {
        if (_composer.Replicas.Find(request.Group) is not { } replica || !replica.Gate.TryEnter())
        {
            return new DigestResponse { Refusal = "this node has no open replica of the group" };
        }

        try
        {
            return replica.Condition.IsDamaged ? Damaged(replica) : await ReadAsync(replica, request, token);
        }
        catch (StoreException failure) when (failure.Fault == StoreFault.Damaged)
        {
            return Damaged(replica);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new DigestResponse { Late = true, Refusal = $"index {request.Index} was not applied in time" };
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    public void Record(ComparisonVerdict verdict)
    {
        if (_composer.Replicas.Find(verdict.Group) is { } replica && replica.Identity.Replica == verdict.Replica)
        {
            replica.Condition.NoteCompared(Parts.Time.GetUtcNow().ToUnixTimeMilliseconds(), verdict.Damage);
            _composer.Metrics.Checked("comparison", verdict.Damage == ReplicaDamage.None ? "passed" : "damaged");
        }
    }

    private static DigestResponse Damaged(GroupReplica replica)
        => new() { Damaged = true, Refusal = $"it is damaged: {replica.Condition.Checks.DamageReason}" };

    private async Task<DigestResponse> ReadAsync(GroupReplica replica, DigestRequest request, CancellationToken token)
    {
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(token, replica.Closing.Token);
        using CancellationTokenSource late = new(
            request.WaitMs > 0 ? TimeSpan.FromMilliseconds(request.WaitMs) : Timeout.InfiniteTimeSpan, Parts.Time);
        using CancellationTokenSource wait = CancellationTokenSource.CreateLinkedTokenSource(ending.Token, late.Token);
        using StateSnapshot moment = await replica.State.TakeSnapshotAsync(request.Index, wait.Token);
        Action<int>? pace = request.Paced ? bytes => _composer.PaceCheck(bytes, ending.Token) : null;
        (StateDigest digest, string rangeProblem) = await Task.Factory.StartNew(
            () => (moment.Digest(pace, ending.Token), FindRangeProblem(replica.State)),
            ending.Token, TaskCreationOptions.LongRunning, Parts.FlushScheduler);
        return new DigestResponse
        {
            AppliedIndex = digest.AppliedIndex,
            Digest = digest.Digest,
            Entries = digest.Entries,
            RangeProblem = rangeProblem,
        };
    }

    private string FindRangeProblem(PartitionState state)
    {
        if ((state.Meta, Parts.Catalog.Current.Map) is not (var meta, { } map)
            || map.EpochOf(state.Group) != meta.RangeEpoch
            || map.Find(state.Group) is not var (low, high))
        {
            return "";
        }

        if (meta.HasSplit && meta.Hashes != (low, high))
        {
            return "its range differs from the catalog's";
        }

        return KeyPrefix.FindAll(state).Exists(prefix => prefix.HasKeyOutside(state, low, high))
            ? "it holds keys of another group"
            : "";
    }
}
