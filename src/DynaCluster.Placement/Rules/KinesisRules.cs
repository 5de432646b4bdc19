using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The states of a table's Kinesis destinations. Only the last one in the list can be in use.</summary>
public static class KinesisRules
{
    /// <summary>The destinations that a table lists, including the disabled ones.</summary>
    public const int KinesisDestinationsMax = 10;

    public static Outcome<TableDefinition> Apply(CatalogEdit edit, KinesisChange change)
    {
        if (edit.FindTable(change.Table) is not { } table)
        {
            return ApiErrors.TableNotFound(change.Table);
        }

        if (table.Status is TableStatus.Creating or TableStatus.Deleting)
        {
            return ApiErrors.TableInUse(table.Name, table.Status == TableStatus.Creating ? "created" : "deleted");
        }

        if ((change.Status == KinesisStatus.Enabling ? Enable(table, change) : Alter(table, change)) is { } error)
        {
            return error;
        }

        edit.Store(table);
        return table;
    }

    /// <summary>Records the result of looking up the stream of an ENABLING destination. Idempotent.</summary>
    /// <param name="problem">Null if the stream can take records.</param>
    public static void NoteCheck(CatalogEdit edit, TableDefinition asked, string? problem)
    {
        if (edit.FindTable(asked.Name) is not { Status: not TableStatus.Deleting } table || table.Id != asked.Id
            || KinesisFacts.Unchecked(table) is not { } destination
            || !destination.Equals(KinesisFacts.Unchecked(asked)))
        {
            return;
        }

        if ((ObstacleOf(edit.ReadNodes()) ?? problem) is { } reason)
        {
            (destination.Status, destination.Problem) = (KinesisStatus.EnableFailed, reason);
        }
        else
        {
            destination.SinceVersion = ++table.Version;
        }

        edit.Store(table);
    }

    /// <summary>Ends a change after every group has applied the table's version.</summary>
    /// <returns>False if there was nothing to end.</returns>
    internal static bool Settle(TableDefinition table)
    {
        if (KinesisFacts.InUse(table) is not { SinceVersion: > 0, Status: not KinesisStatus.Active } used)
        {
            return false;
        }

        used.Status = used.Status == KinesisStatus.Disabling ? KinesisStatus.Disabled : KinesisStatus.Active;
        return true;
    }

    private static string? ObstacleOf(List<NodeDefinition> nodes)
        => nodes.Find(static node => node is { State: not NodeState.Removed, Storage: true, Kinesis: false })
            is { } bare
            ? $"Node {bare.Id} has no Kinesis endpoint. Start every storage node with --kinesis-endpoint, then enable "
                + "the destination again."
            : null;

    private static ApiError? Enable(TableDefinition table, KinesisChange change)
    {
        if (KinesisFacts.InUse(table) is not null)
        {
            return ApiErrors.KinesisAlreadyEnabled;
        }

        KinesisDestination[] earlier =
        [
            .. table.Kinesis.Where(one => one.StreamArn != change.StreamArn)
                .TakeLast(KinesisDestinationsMax - 1),
        ];
        table.Kinesis.Clear();
        table.Kinesis.Add(
            [.. earlier, new() { StreamArn = change.StreamArn, Status = change.Status, Precision = change.Precision }]);
        return null;
    }

    private static ApiError? Alter(TableDefinition table, KinesisChange change)
    {
        bool isUpdate = change.Status == KinesisStatus.Updating;
        if (KinesisFacts.InUse(table) is not { Status: KinesisStatus.Active } used
            || used.StreamArn != change.StreamArn)
        {
            return isUpdate
                ? ApiErrors.KinesisNotActiveForUpdate(table.Name, change.StreamArn)
                : ApiErrors.KinesisNotActiveForDisable;
        }

        if (isUpdate && used.Precision == change.Precision)
        {
            return ApiErrors.KinesisPrecisionUnchanged(change.Precision);
        }

        (used.Status, used.Precision) = (change.Status, isUpdate ? change.Precision : used.Precision);
        table.Version++;
        return null;
    }
}
