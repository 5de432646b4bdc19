using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Salvage;

/// <summary>Chooses one replica for each group among stopped directories, and replays its log.</summary>
/// <param name="problems">Receives a sentence for each replica that cannot be used in full.</param>
internal sealed class ReplicaSelection(
    string scratch, RocksResources resources, TimeProvider time, ICollection<string> problems) : IDisposable
{
    private readonly Dictionary<uint, ReplayedReplica> _groups = [];
    private int _copies;

    public IReadOnlyDictionary<uint, ReplayedReplica> Groups => _groups;

    /// <summary>Takes the intact replica with the latest entry. Add a child before its parent, whose log can otherwise
    /// only create the child as it was at the split.</summary>
    public void Add(uint group, IEnumerable<StoppedReplica> replicas, CancellationToken token)
    {
        List<ReplayedReplica> ranked = [];
        try
        {
            ranked.AddRange(replicas.Select(TryOpen).OfType<ReplayedReplica>());
            ranked = [.. ranked.OrderBy(IsOutvoted).ThenByDescending(static one => (one.Last.Term, one.Last.Index))];
            if (ranked is not [var latest, ..])
            {
                return;
            }

            ReplayedReplica chosen = ranked.Count == 1
                ? latest
                : ranked.Find(static one => !IsOutvoted(one) && one.HasIntactFiles()) ?? latest;
            IReadOnlyList<ulong> voters = chosen.Log?.Voters ?? [];
            chosen.IsComplete = chosen.Last == latest.Last && voters.Count < 2 * ranked.Count(
                one => !IsOutvoted(one) && one.Log is { } log && voters.Contains(log.Replica));
            if (chosen.Last != latest.Last)
            {
                problems.Add($"The replica of group {group} in {latest.Origin.NodeFolder} is damaged, so an older one "
                    + "is used. For its newer items, salvage that directory alone with --allow-missing.");
            }

            ranked.Remove(_groups[group] = chosen);
            Replay(chosen, token);
            if (IsOutvoted(chosen))
            {
                chosen.CommittedStamp = 0;
                problems.Add($"The replica of group {group} in {chosen.Origin.NodeFolder} differed from the majority "
                    + "of its group, so any of its items may be wrong.");
            }
        }
        finally
        {
            ranked.ForEach(static unused => unused.Dispose());
        }
    }

    public void Dispose()
    {
        foreach (ReplayedReplica replica in _groups.Values)
        {
            replica.Dispose();
        }
    }

    private static bool IsOutvoted(ReplayedReplica replica)
        => ReplicaChecksFile.Load(replica.Origin.StateFolder).Damage == ReplicaDamage.Outvoted;

    private static bool IsDamage(Exception failure) => failure is DirectoryNotFoundException
        or StoreException { Fault: StoreFault.Damaged } or FolderRefusedException { Fault: StoreFault.Damaged }
        or MasterKeyException { IsDamage: true } or LogStoreException { Fault: LogStoreFault.Damaged };

    private ReplayedReplica? TryOpen(StoppedReplica replica)
    {
        try
        {
            return ReplayedReplica.Open(replica, Path.Combine(scratch, $"store-{++_copies}"), resources, time);
        }
        catch (Exception failure) when (
            IsDamage(failure) || !File.Exists(Path.Combine(replica.StateFolder, "state", "CURRENT")))
        {
            problems.Add($"The store {replica.StateFolder} is not used, because files are damaged or missing.");
            return null;
        }
    }

    private void Replay(ReplayedReplica replica, CancellationToken token)
    {
        try
        {
            replica.Replay(_groups, token);
        }
        catch (Exception failure) when (IsDamage(failure))
        {
            replica.IsComplete = false;
            problems.Add($"The log of group {replica.Origin.Group} in {replica.Origin.NodeFolder} is applied only up "
                + $"to entry {replica.State.AppliedIndex} of {replica.Last.Index}, because the replica is damaged.");
        }
    }
}
