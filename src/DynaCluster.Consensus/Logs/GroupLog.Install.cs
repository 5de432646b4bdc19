using System.Text;
using DynaCluster.Consensus.Faults;
using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>Installs a snapshot: a group's state received from another replica instead of log entries.</summary>
public sealed partial class GroupLog
{
    /// <summary>Returns the name of the directory that holds the group's state. Startup relies only on this.</summary>
    /// <returns>An empty string for the directory that a new group starts with.</returns>
    public static string StateFolder(ILogStore store, uint group)
        => store.ReadMetadata(group, LogMetadataKey.Folder) is { } name ? Encoding.UTF8.GetString(name) : "";

    /// <summary>
    /// Returns the replica whose log the node has for a group, or null if there is none or that replica was retired.
    /// </summary>
    /// <exception cref="LogStoreException">The stored identity cannot be read.</exception>
    public static ReplicaIdentity? FindIdentity(ILogStore store, uint group)
        => StoredIdentity(store, group) is { } stored
            ? ReplicaIdentity.Decode(stored) ?? throw Unreadable(group, "identity")
            : null;

    /// <summary>The index before the first entry of a group's log; 0 if the node has no log of the group.</summary>
    public static long StartIndex(ILogStore store, uint group) => StoredIdentity(store, group) is null
        ? 0
        : LogStart.Decode(store.ReadMetadata(group, LogMetadataKey.Start))?.Position.Index ?? 0;

    /// <summary>The latest membership in the log of a group that is not open; null if there is none.</summary>
    public static Membership? FindMembers(ILogStore store, uint group)
    {
        if (store.Recover(group).Configurations is not [.., long last])
        {
            return LogStart.Decode(store.ReadMetadata(group, LogMetadataKey.Start))?.Members;
        }

        List<LogEntry> entries = [];
        store.Read(group, last, last, int.MaxValue, entries);
        return Membership.Decode(entries[0].Payload.Span);
    }

    /// <summary>Whether the log of a group that is not open continues from a snapshot's position without a gap.
    /// </summary>
    public static async ValueTask<bool> ContinuesFromAsync(NodeLog node, uint group, LogPosition position)
    {
        await node.SettleAsync();
        return StartIndex(node.Store, group) <= position.Index;
    }

    /// <summary>
    /// Whether the group's last replica on this node was retired, so that the files in its directory have no owner.
    /// </summary>
    public static bool IsRetired(ILogStore store, uint group)
        => store.ReadMetadata(group, LogMetadataKey.Retired) is not null && StoredIdentity(store, group) is null;

    /// <summary>
    /// Whether this replica, or one with a higher id, was retired on this node. If so, it must not return.
    /// </summary>
    public static bool IsRetired(ILogStore store, ReplicaIdentity identity)
        => store.ReadMetadata(identity.Group, LogMetadataKey.Retired) is { } stored
            && (ReplicaIdentity.Decode(stored) ?? throw Unreadable(identity.Group, "identity")).Replica
                >= identity.Replica;

    /// <summary>
    /// Retires a replica permanently. The group must not be open. The replica's log is removed, and this node never
    /// again opens a replica of the group with the same or a lower id. The directory may be deleted afterwards.
    /// </summary>
    public static async ValueTask RetireAsync(NodeLog node, ReplicaIdentity identity)
    {
        if (StoredIdentity(node.Store, identity.Group) is { } stored)
        {
            CheckIdentity(identity, stored);
        }

        await node.InstallAsync(
            identity.Group, keepsTail: false, 0,
            (LogMetadataKey.Identity, identity.Encode()),
            (LogMetadataKey.Retired, identity.Encode()));
    }

    /// <summary>
    /// Installs a fetched state. The group must not be open. The state's log position, membership and directory take
    /// effect in one atomic, durable write, which also stores the identity of a replica that is new on this node. If
    /// the log contains the snapshot's position, the entries after it are kept; otherwise all entries are removed. The
    /// old directory may be deleted afterwards.
    /// </summary>
    /// <param name="snapshot">The last entry that the state has applied, and the membership at that entry.</param>
    /// <param name="folder">The name of the directory, whose files must already be durable.</param>
    /// <exception cref="LogStoreException">The log is damaged or belongs to another replica.</exception>
    public static async ValueTask InstallAsync(
        NodeLog node, ReplicaIdentity identity, LogStart snapshot, string folder)
    {
        Invariant.That(snapshot.Position.Index > 0 && folder.Length > 0);
        CheckNotRetired(node.Store, identity);
        FailPoints.Reach(FailPoint.SnapshotFetchedBeforeSwitch);
        await node.SettleAsync();
        LogContents contents = node.Store.Recover(identity.Group);
        LogStart? before = FindIdentity(node.Store, identity.Group) is null
            ? null
            : LogStart.Decode(node.Store.ReadMetadata(identity.Group, LogMetadataKey.Start));
        Invariant.That(before is null || before.Position.Index <= snapshot.Position.Index);
        Ballot ballot = FindBallot(node.Store, identity);
        if (snapshot.Position.Term > ballot.Term)
        {
            ballot = new Ballot(snapshot.Position.Term, 0);
        }

        // A repair may install a snapshot at the very start of the log, where the log has no entry.
        bool keepsTail = before?.Position == snapshot.Position || ContainsPosition(contents, snapshot.Position);
        await node.InstallAsync(identity.Group, keepsTail, snapshot.Position.Index,
            (LogMetadataKey.Identity, identity.Encode()),
            (LogMetadataKey.Ballot, ballot.Encode()),
            (LogMetadataKey.Start, snapshot.Encode()),
            (LogMetadataKey.Folder, Encoding.UTF8.GetBytes(folder)));
        FailPoints.Reach(FailPoint.SnapshotSwitchedBeforeSweep);
    }

    /// <summary>Makes a copy of the group's own state the current one, while the group is not open. The log stays as it
    /// is, and the entries after the copy are applied again, as after a crash.</summary>
    /// <param name="applied">The last entry that the copy has applied.</param>
    /// <param name="folder">The name of the directory, whose files must already be durable.</param>
    /// <returns>False if some of those entries are gone. Nothing has changed then.</returns>
    public static async ValueTask<bool> TrySwitchFolderAsync(NodeLog node, uint group, long applied, string folder)
    {
        await node.SettleAsync();
        if (LogStart.Decode(node.Store.ReadMetadata(group, LogMetadataKey.Start)) is not { } start
            || start.Position.Index > applied)
        {
            return false;
        }

        await node.InstallAsync(group, keepsTail: true, 0, (LogMetadataKey.Folder, Encoding.UTF8.GetBytes(folder)));
        return true;
    }

    private static byte[]? StoredIdentity(ILogStore store, uint group)
    {
        byte[]? stored = store.ReadMetadata(group, LogMetadataKey.Identity);
        byte[]? retired = store.ReadMetadata(group, LogMetadataKey.Retired);
        return stored is not null && retired is not null && stored.AsSpan().SequenceEqual(retired) ? null : stored;
    }

    /// <summary>
    /// Rejects a retired replica, because it may have cast a vote that it no longer remembers. Replica ids only
    /// increase, so lower ids are rejected too.
    /// </summary>
    private static void CheckNotRetired(ILogStore store, ReplicaIdentity identity)
    {
        if (IsRetired(store, identity))
        {
            throw new LogStoreException(
                LogStoreFault.WrongIdentity,
                $"This node cannot host {identity}, because it has already removed that replica or a later one. A new "
                + "replica needs a new id.");
        }
    }

    private static Ballot FindBallot(ILogStore store, ReplicaIdentity identity)
    {
        if (StoredIdentity(store, identity.Group) is not { } stored)
        {
            return default;
        }

        CheckIdentity(identity, stored);
        return Logs.Ballot.Decode(store.ReadMetadata(identity.Group, LogMetadataKey.Ballot))
            ?? throw Unreadable(identity.Group, "ballot");
    }

    /// <summary>
    /// Whether the log has an entry with this index and term, so that the entries after it may be kept.
    /// </summary>
    private static bool ContainsPosition(LogContents contents, LogPosition position)
    {
        if (position.Index < contents.First || position.Index > contents.Last)
        {
            return false;
        }

        long term = 0;
        foreach (LogPosition first in contents.Terms)
        {
            term = first.Index <= position.Index ? first.Term : term;
        }

        return term == position.Term;
    }
}
