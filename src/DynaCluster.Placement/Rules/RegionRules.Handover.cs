using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for handing a table over to another owner. Every change of the ownership or the members raises the epoch, so a
/// commit succeeds only if nothing has changed since the seal that was drained (hazard G16).
/// </summary>
public static partial class RegionRules
{
    /// <summary>Allows for the difference between the clocks of two owners.</summary>
    private static readonly TimeSpan s_tokenMargin = TimeSpan.FromMinutes(1);

    /// <returns>A response without a table if the step is outdated.</returns>
    public static CatalogResponse HandOver(CatalogEdit edit, HandoverChange change, DateTimeOffset now)
    {
        if (edit.FindTable(change.Table) is not { Global.Ownership: { Successor: not 0 } ownership } table
            || (table.Id, ownership.Epoch) != (change.TableId, change.Epoch) || !table.Global.IsOwner()
            || ownership.Sealed == (change.Step == HandoverStep.Seal))
        {
            return new CatalogResponse();
        }

        TableDefinition before = table.Clone();
        ownership.Sealed = change.Step == HandoverStep.Seal;
        if (change.Step == HandoverStep.Commit)
        {
            Commit(table, change.HasHandedOver, now);
        }
        else if (change.Step == HandoverStep.Cancel)
        {
            Cancel(
                edit, table, $"the items in {table.Global.Find(ownership.Successor)?.Region} differ from the owner's");
        }

        ownership.Epoch++;
        TableRules.TellGroups(before, table);
        edit.Store(table);
        return new CatalogResponse { Table = table };
    }

    /// <summary>Call this after any change that may have affected the ownership or the members.</summary>
    internal static void FollowOwnership(CatalogEdit edit, TableDefinition before, TableDefinition table)
    {
        if (table.Global is not { Ownership: { } ownership } global || !global.IsOwner())
        {
            return;
        }

        if (ownership.Successor != 0 && global.Replicas.FirstOrDefault(one => ownership.Successor == ownership.Stretch
            ? !one.IsDestination()
            : one.RegionId == ownership.Successor && one.Status != TableReplicaStatus.Active) is { } failed)
        {
            Cancel(edit, table, $"{failed.Region} has failed or left. {failed.Problem}".TrimEnd(' ', '.'));
        }

        if (!table.IsStrong())
        {
            DeleteMembers(global);
        }

        // A commit has raised the epoch already. Another step would make the members update a table that they have
        // just shown as active.
        bool isAdopted = table.IsStrong() && ownership.Epoch > before.Global?.Ownership?.Epoch;
        if (!isAdopted && (!ownership.Equals(before.Global?.Ownership)
            || !MembersOf(global).SequenceEqual(MembersOf(before.Global))))
        {
            (ownership.Epoch, ownership.Sealed) = (ownership.Epoch + 1, false);
        }

        if (!table.IsStrong() && !table.IsGlobal())
        {
            MakeIndependent(edit, table.Clone(), table);
        }
    }

    /// <summary>The former owner stays a mirror, because the successor may not have heard of the commit yet.</summary>
    private static void Commit(TableDefinition table, bool hasHandedOver, DateTimeOffset now)
    {
        Ownership ownership = table.Global.Ownership;
        FormerOwner[] former =
        [
            .. table.FormerOwners.Where(one => one.UntilMs > now.ToUnixTimeMilliseconds()
                && one.Region != ownership.Owner),
            new()
            {
                Region = ownership.Owner,
                UntilMs = (now + Limits.TransactionTokenLife + s_tokenMargin).ToUnixTimeMilliseconds(),
                HasHandedOver = hasHandedOver,
            },
        ];
        table.FormerOwners.Clear();
        table.FormerOwners.Add(former);
        (ownership.Owner, ownership.Successor) = (ownership.Successor, 0);
        foreach (TableReplica member in table.IsStrong() ? table.Global.Others() : [])
        {
            member.Status = TableReplicaStatus.Active; // a failed member would have cancelled the handover
        }
    }

    /// <param name="reason">Null if a client has asked for it.</param>
    private static void Cancel(CatalogEdit edit, TableDefinition table, string? reason)
    {
        table.Global.Ownership.Successor = 0;
        if (!table.IsStrong())
        {
            DeleteMembers(table.Global);
        }

        if (reason is not null)
        {
            edit.Notices.Add(new CatalogNotice.HandoverCancelled(table.Name, reason));
        }
    }

    /// <summary>A visible replica that has failed stays, so that the client can read its problem.</summary>
    private static void DeleteMembers(GlobalTable global)
    {
        foreach (TableReplica member in global.Others().Where(one => one.IsDestination()
            || (one.Status == TableReplicaStatus.CreationFailed && global.IsHidden(one))))
        {
            member.Status = TableReplicaStatus.Deleting;
            (member.RemovedBy, member.DeletedBy) = (global.OwnRegion, global.Ownership.DissolvedBy?.Clone());
        }
    }

    private static IEnumerable<(uint, ulong, TableReplicaStatus)> MembersOf(GlobalTable? global)
        => global?.Replicas.Select(static one => (one.RegionId, one.Version, one.Status)) ?? [];
}
