using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Model.Quantities;
using DynaCluster.Node.Groups;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Copies a node's stores into new ones with the current data keys, one at a time. The copy is made at one applied
/// index while the replica keeps serving, and the log from there on is retained. Thread-safe.
/// </summary>
public sealed class StoreRebuilder(ReplicaFolders folders, NodeKeys keys, TransferThrottle throttle)
{
    private int _isBusy;
    private long _copiedBytes;
    private volatile RebuildProgress? _progress;

    /// <summary>Whether this node may rebuild now, because all nodes with lower ids have finished.</summary>
    public required Func<bool> MayRebuild { get; init; }

    public required FreeSpace Space { get; init; }

    /// <summary>Null while no store is being copied.</summary>
    public RebuildProgress? Progress => _progress;

    /// <summary>The bytes that were copied since the node started.</summary>
    public long CopiedBytes => Interlocked.Read(ref _copiedBytes);

    /// <summary>Why the last attempt failed; null if it succeeded.</summary>
    public string? Problem { get => Volatile.Read(ref field); internal set => Volatile.Write(ref field, value); }

    /// <returns>True if the replica needs a rebuild and may start it now. The caller must then call
    /// <see cref="End"/>.</returns>
    internal bool TryBegin(GroupReplica replica)
        => IsStale(replica) && MayRebuild() && Interlocked.CompareExchange(ref _isBusy, 1, 0) == 0;

    internal void End()
    {
        _progress = null;
        Volatile.Write(ref _isBusy, 0);
    }

    /// <param name="all">The node's replicas. The disk must have space to rebuild all of them before the first one is
    /// copied.</param>
    /// <exception cref="IOException">No copy was made, and the caller may retry.</exception>
    internal async Task<RebuiltStore> CopyAsync(
        GroupReplica replica, IEnumerable<GroupReplica> all, CancellationToken token)
    {
        CheckDiskSpace(all);
        _progress = new RebuildProgress(replica.Group, 0, replica.State.EstimateEncryptedBytes());
        IDisposable? hold = ((RaftGroup)replica.Log).TryHold(replica.State.AppliedIndex + 1);
        try
        {
            using StateSnapshot moment = await replica.State.TakeSnapshotAsync(0, CancellationToken.None);
            string name = await Task.Factory.StartNew(
                () => folders.Copy(replica.Identity, moment, bytes => NoteCopied(bytes, token)), token,
                TaskCreationOptions.LongRunning, TaskScheduler.Default);
            return new RebuiltStore(name, moment.AppliedIndex, hold);
        }
        catch (Exception failure)
        {
            hold?.Dispose();
            folders.Sweep(replica.Group);
            if (failure is RocksException or Storage.Folders.FolderRefusedException or UnauthorizedAccessException)
            {
                throw new IOException(failure.Message, failure);
            }

            throw;
        }
    }

    /// <inheritdoc cref="ReplicaFolders.TrySwitchAsync"/>
    internal Task<bool> TrySwitchAsync(uint group, RebuiltStore copy)
        => folders.TrySwitchAsync(group, copy.Name, copy.AppliedIndex);

    private bool IsStale(GroupReplica replica) => replica.State.KeyGeneration < keys.NewestLogKey?.Generation;

    /// <summary>Encrypted data does not compress, so every store may grow. The largest one also exists twice for a
    /// while.</summary>
    private void CheckDiskSpace(IEnumerable<GroupReplica> all)
    {
        (long growth, long largest) = (0, 0);
        foreach (GroupReplica replica in all.Where(one => IsStale(one) && one.Gate.TryEnter()))
        {
            try
            {
                long currentBytes = ReplicaFolders.BytesIn(folders.Current(replica.Group));
                long rebuiltBytes = replica.State.EstimateEncryptedBytes();
                growth += Math.Max(0, rebuiltBytes - currentBytes);
                largest = Math.Max(largest, Math.Min(currentBytes, rebuiltBytes));
            }
            finally
            {
                replica.Gate.Exit();
            }
        }

        if (growth + largest - Space.RoomBytes is > 0 and var missing)
        {
            throw new IOException($"Rebuilding the stores needs {ByteSize.Describe(missing)} more free disk space, "
                + "because encrypted data is not compressed. Enlarge the disk, or delete data.");
        }
    }

    private void NoteCopied(int bytes, CancellationToken token)
    {
        Interlocked.Add(ref _copiedBytes, bytes);
        _progress = _progress is { } before ? before with { CopiedBytes = before.CopiedBytes + bytes } : null;
        if (Space.RoomBytes < 0)
        {
            throw new IOException("The disk became nearly full during the copy. Enlarge the disk, or delete data.");
        }

        token.ThrowIfCancellationRequested();
        throttle.WaitAsync(bytes, token).AsTask().GetAwaiter().GetResult(); // the copy has a thread of its own
    }
}

/// <param name="TotalBytes">An estimate.</param>
public sealed record RebuildProgress(uint Group, long CopiedBytes, long TotalBytes);

/// <summary>A complete and durable copy of a store, which nothing refers to yet.</summary>
/// <param name="Hold">Keeps the log after the copy's applied index, up to a limit.</param>
internal sealed record RebuiltStore(string Name, long AppliedIndex, IDisposable? Hold);
