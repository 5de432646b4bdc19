using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Merges global table definitions between regions. There is no leader region: each region sends the others its
/// definitions of their shared tables and adopts any newer information from them. Merges can be repeated and run in any
/// order, and all regions converge on the same state.
/// </summary>
public static partial class RegionRules
{
    public const int GlobalTableIdBytes = 16;

    /// <summary>The remembered global tables that have no local replica. The oldest are dropped first.</summary>
    private const int AbsentTablesMax = 256;

    /// <summary>
    /// Takes over what another region knows better of a global table. The table is made here if this region has become
    /// a replica, and deleted if a user has deleted that replica.
    /// </summary>
    /// <returns>The table as this region has it now, or its place among the absent ones.</returns>
    public static Outcome<TableDefinition> MergeTable(
        CatalogEdit edit, MergeTableChange change, DateTimeOffset now, Random random)
    {
        TableDefinition theirs = change.Theirs;
        if (theirs.Global?.Id.Length != GlobalTableIdBytes)
        {
            return ApiErrors.NoGlobalTable(theirs.Name);
        }

        return edit.FindTable(theirs.Name) is { } table && theirs.Global.Id.Equals(table.Global?.Id)
            ? MergeInto(edit, table, change, now, random)
            : MergeAbsent(edit, theirs, now, random);
    }

    private static TableDefinition MergeInto(
        CatalogEdit edit, TableDefinition table, MergeTableChange change, DateTimeOffset now, Random random)
    {
        if (GlobalTables.IsFromFormerMember(table.Global, change.Theirs.Global))
        {
            return table;
        }

        TableDefinition before = table.Clone();
        SettingConfirmations.Confirm(table, change);
        GlobalTables.MergeReplicas(table.Global, change.Theirs.Global);
        if (table.Global.Ownership?.Epoch > before.Global.Ownership?.Epoch)
        {
            table.FormerOwners.Clear();
            table.FormerOwners.Add(change.Theirs.FormerOwners);
        }

        if (table.Global.Replicas.SequenceEqual(before.Global.Replicas) && !table.Global.IsMirror()
            && table.Global.Ownership is not { Successor: not 0 })
        {
            CompleteReplicas(table.Global, change.Copied); // a change of the members may need more copying
        }

        if (table.Status != TableStatus.Deleting)
        {
            FollowMembership(edit, before, table, change, (now, random));
            TableRules.TellGroups(before, table);
        }

        if (!table.Equals(before))
        {
            edit.Store(table);
        }

        return table;
    }

    private static void FollowMembership(
        CatalogEdit edit, TableDefinition before, TableDefinition table, MergeTableChange change,
        (DateTimeOffset Now, Random Random) at)
    {
        bool IsDenied() => change.EnforcesPolicies
            && ReplicaDeletion.IsDenied(edit, before, table.Global.Own()?.DeletedBy);
        if (table.Global.Own() is not { Status: < TableReplicaStatus.Deleting } own
            || own.Version != before.Global.Own()?.Version)
        {
            // The others' settings are not merged, because their TTL could delete items here.
            Leave(edit, before, table, ReasonToKeep(before, table.Global, !before.IsDraining() && IsDenied()), at.Now);
            return;
        }

        if (own.IsDraining && !before.IsDraining() && !BeginDrain(edit, before, table, IsDenied(), at.Now))
        {
            return;
        }

        ReplicaScaling.Merge(table.Global, change.Theirs.Global);
        TakeSettings(edit, table, change.Theirs, at.Now);
        new SettingConflicts(edit, before, table).Resolve(change.Theirs);
        new ScalingRules(edit, at.Now, at.Random).AdoptShared(table);
        UnitChanges.KeepWarm(before, table);
        if (table.IsGlobal())
        {
            EnsureStream(edit, table, at.Now);
        }

        FollowOwnership(edit, before, table);
    }

    private static void CompleteReplicas(GlobalTable global, IEnumerable<CopiedReplica> completed)
    {
        foreach (CopiedReplica copied in completed)
        {
            if (global.Find(copied.Region) is { Status: TableReplicaStatus.Creating } replica
                && replica.Version == copied.Membership)
            {
                replica.Status = TableReplicaStatus.Active;
            }
        }
    }

    private static void TakeSettings(
        CatalogEdit edit, TableDefinition table, TableDefinition theirs, DateTimeOffset now)
    {
        foreach (string name in SharedSettings.TakeLater(table.Global, theirs.Global))
        {
            if (name == SharedSettings.Capacity)
            {
                bool isSwitched = table.BillingMode != BillingMode.PayPerRequest
                    && theirs.BillingMode == BillingMode.PayPerRequest;
                table.PayPerRequestSinceMs = isSwitched ? now.ToUnixTimeMilliseconds() : table.PayPerRequestSinceMs;
                SharedSettings.CopyCapacity(theirs, table);
            }
            else if (name == SharedSettings.TimeToLive)
            {
                TakeTimeToLive(table, theirs, now);
            }
            else if (name == SharedSettings.Encryption)
            {
                // If this region cannot encrypt after all, the table's status shows that.
                _ = theirs.Encryption is null ? null : EncryptionRules.Require(edit);
                table.Encryption = theirs.Encryption is null ? null : table.Encryption ?? new TableEncryption();
            }
            else if (name.StartsWith(SharedSettings.IndexPrefix, StringComparison.Ordinal))
            {
                TakeIndex(edit, table, theirs, name[SharedSettings.IndexPrefix.Length..]);
            }
            else
            {
                TakeReplica(table.Global, theirs.Global, name);
            }
        }
    }

    private static void TakeReplica(GlobalTable mine, GlobalTable theirs, string setting)
    {
        uint region = RegionId.Of(setting[(setting.IndexOf('/', StringComparison.Ordinal) + 1)..]);
        if (theirs.Find(region) is not { } said || mine.Find(region) is not { } known)
        {
            return;
        }

        if (setting.StartsWith(SharedSettings.ProtectionPrefix, StringComparison.Ordinal))
        {
            known.DeletionProtection = said.DeletionProtection;
        }
        else
        {
            SharedSettings.CopyOverrides(said, known);
        }
    }

    private static void TakeTimeToLive(TableDefinition table, TableDefinition theirs, DateTimeOffset now)
    {
        string? attribute = SharedSettings.ExpiryAttribute(theirs);
        if (attribute != SharedSettings.ExpiryAttribute(table))
        {
            TableRules.ChangeTimeToLive(table, attribute ?? table.Ttl.Attribute, attribute is not null, now);
        }
    }

    /// <summary>An index that was deleted and made again with other keys is another one: both are there until the
    /// entries of the old one are gone.</summary>
    private static void TakeIndex(CatalogEdit edit, TableDefinition table, TableDefinition theirs, string name)
    {
        GlobalIndexDefinition? said = SharedSettings.FindLive(theirs, name);
        GlobalIndexDefinition? known = SharedSettings.FindLive(table, name);
        if (said is not null && known is not null
            && SharedSettings.ShapeOf(said).Equals(SharedSettings.ShapeOf(known)))
        {
            SharedSettings.CopyUnits(said, known);
            return;
        }

        if (known is not null)
        {
            known.Status = IndexStatus.Deleting;
            known.Backfilling = false;
            table.Version++;
        }

        if (said is not null)
        {
            GlobalIndexDefinition index = SharedSettings.ShapeOf(said);
            SharedSettings.CopyUnits(said, index);
            IndexRules.AddIndex(edit, table, index);
        }
    }

    /// <summary>
    /// This region's membership has ended. The table is deleted only if a user asked for that, or if it has never
    /// accepted a write. Otherwise it may hold the only copy of some writes, and becomes independent.
    /// </summary>
    private static void Leave(
        CatalogEdit edit, TableDefinition before, TableDefinition table, string? reasonToKeep, DateTimeOffset now)
    {
        if (reasonToKeep is not { } reason)
        {
            TableRules.BeginDrop(edit, table, now);
            return;
        }

        // A mirror must not become a second writer (hazard G12).
        table.IsReadOnly = table.Global.Ownership is not null;
        MakeIndependent(edit, before, table);
        edit.Notices.Add(table.IsReadOnly
            ? new CatalogNotice.MirrorKept(table.Name, reason)
            : new CatalogNotice.ReplicaKept(table.Name, reason));
    }

    /// <summary>The table keeps the settings that it had in this region.</summary>
    private static void MakeIndependent(CatalogEdit edit, TableDefinition before, TableDefinition table)
    {
        TableDefinition here = before.AsHere();
        SharedSettings.CopyCapacity(here, table);
        foreach ((GlobalIndexDefinition from, GlobalIndexDefinition to) in here.GlobalIndexes.Zip(table.GlobalIndexes))
        {
            SharedSettings.CopyUnits(from, to);
        }

        table.Encryption?.KmsKey = before.KmsKeyHere();
        NoteRemoval(edit, table);
        (table.Global, table.AllowsDisassociation, table.DisassociatingSinceMs) = (null, false, 0);
    }

    private static string? ReasonToKeep(TableDefinition before, GlobalTable merged, bool isDenied)
    {
        (TableReplica old, TableReplica own) = (before.Global.Own()!, merged.Own()!); // a replica lists itself
        bool isRequested = own.DeletedVersion == old.Version
            || (own.ShownStatus() == TableReplicaStatus.Deleting && own.Version == old.Version);
        return old.Status == TableReplicaStatus.Creating ? null
            : merged.IsHidden(own) && merged.IsMirror() ? null // the new owner has all of its writes
            : !isRequested ? "another region has removed this replica as lost, or while this region was rolled back"
            : before.IsDraining() ? null // an operator has given up its writes
            : before.DeletionProtection ? "it has deletion protection, although another region deleted this replica"
            : before.DisassociatingSinceMs != 0 ? "it was being disassociated when another region deleted this replica"
            : isDenied ? "its resource policy denies the deletion that another region requested"
            : merged.Find(own.RemovedBy) is { RemovedBy: not 0 }
                ? "the region that deleted this replica has itself been removed from the table"
            : null;
    }

    private static Outcome<TableDefinition> MergeAbsent(
        CatalogEdit edit, TableDefinition theirs, DateTimeOffset now, Random random)
    {
        uint own = RegionId.Of(edit.Region);
        GlobalTable global = theirs.Global.Clone();
        global.OwnRegion = own;
        TableDefinition? absent = edit.ReadAbsentTables().Find(known => known.Global.Id.Equals(global.Id));
        if (absent is not null)
        {
            GlobalTables.MergeReplicas(global, absent.Global);
        }

        switch (global.Own()?.ShownStatus())
        {
            case TableReplicaStatus.Creating:
                return MakeReplica(edit, theirs, global, now, random);
            case TableReplicaStatus.Active or TableReplicaStatus.Deleting:
                return NoteAbsence(edit, AbsentTable(theirs.Name, global), TableReplicaStatus.Removed, problem: "");
            default:
                return absent ?? AbsentTable(theirs.Name, global);
        }
    }

    /// <summary>The table begins empty, and refuses requests until everything has been copied to it.</summary>
    private static Outcome<TableDefinition> MakeReplica(
        CatalogEdit edit, TableDefinition theirs, GlobalTable global, DateTimeOffset now, Random random)
    {
        if (edit.FindTable(theirs.Name)?.ShownStatus() == TableStatus.Deleting)
        {
            return AbsentTable(theirs.Name, global); // it can be made when the name is free
        }

        TableDefinition draft = SharedSettings.WithoutLocalFields(theirs);
        draft.GlobalIndexes.Clear();
        foreach (GlobalIndexDefinition index in theirs.GlobalIndexes.Where(one => one.Status != IndexStatus.Deleting))
        {
            GlobalIndexDefinition own = SharedSettings.ShapeOf(index);
            SharedSettings.CopyUnits(index, own);
            draft.GlobalIndexes.Add(own);
        }

        draft.Global = global;
        ReplicaScaling.Adopt(draft);
        draft.Ttl = null;
        draft.Stream = global.Ownership is null ? draft.Stream : null;
        draft.DeletionProtection = false;
        draft.AppliedVersion = 0;
        draft.LastStreamLabel = "";
        draft.LastIncreaseAtMs = draft.LastDecreaseAtMs = draft.DecreasesToday = draft.DecreasesDay = 0;
        draft.PayPerRequestSinceMs = 0;
        if (SharedSettings.ExpiryAttribute(theirs) is { } attribute)
        {
            TableRules.ChangeTimeToLive(draft, attribute, enabled: true, now);
        }

        SettingConfirmations.Follow(new TableDefinition(), draft);
        Outcome<TableDefinition> made = CheckMembership(edit, global) is { } unfit
            ? unfit
            : TableRules.CreateTable(edit, new() { Draft = draft }, now, random);
        if (made.Error is { } error)
        {
            return NoteAbsence(
                edit, AbsentTable(theirs.Name, global), TableReplicaStatus.CreationFailed, error.Message);
        }

        edit.StoreAbsent(edit.ReadAbsentTables().Where(absent => !absent.Global.Id.Equals(global.Id)));
        RestoreOwnSettings(edit, made.Value, now, random);
        return made;
    }

    /// <summary>Its replica here is gone; nobody needs to hear of it who wants a new one, or if no other region has the
    /// table.</summary>
    internal static void NoteRemoval(CatalogEdit edit, TableDefinition table)
    {
        if (table.Global is { } global && global.Others().Any()
            && global.Own() is { Status: not TableReplicaStatus.Creating })
        {
            TableDefinition absent = AbsentTable(table.Name, global);
            absent.Id = table.Id;
            NoteAbsence(edit, absent, TableReplicaStatus.Removed, problem: "");
        }
    }

    /// <summary>Remembers how this region's membership ended: others learn it, and whoever knows only an earlier state
    /// cannot make the table come back.</summary>
    private static TableDefinition NoteAbsence(
        CatalogEdit edit, TableDefinition absent, TableReplicaStatus status, string problem)
    {
        TableReplica own = absent.Global.Replicas.Single();
        (own.Status, own.IsDraining) = (status, false);
        own.Problem = problem;
        List<TableDefinition> known = edit.ReadAbsentTables();
        known.RemoveAll(table => table.Global.Id.Equals(absent.Global.Id));
        known.Add(absent);
        edit.StoreAbsent(known.TakeLast(AbsentTablesMax));
        return absent;
    }

    private static TableDefinition AbsentTable(string name, GlobalTable global)
    {
        GlobalTable own = new() { Id = global.Id, OwnRegion = global.OwnRegion };
        own.Replicas.Add(global.Replicas.Where(replica => replica.RegionId == global.OwnRegion)
            .Select(replica => replica.Clone()));
        return new TableDefinition { Name = name, Global = own };
    }
}
