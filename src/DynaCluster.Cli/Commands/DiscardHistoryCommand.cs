using System.CommandLine;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna backup discard-history: gives up the recovery history of a deleted table.</summary>
internal static class DiscardHistoryCommand
{
    public static Command Create(CliContext context)
    {
        BackupAction action = new(context, isDestructive: true);
        Argument<string> name = new("TABLE") { Description = "The name of the deleted table." };
        DeletedTableOption deleted = new();
        return action.Bind(
            new("discard-history", "Give up the recovery history of a deleted table. Its system backup stays.")
            {
                name, deleted.Option, action.Yes,
            },
            async (parsed, session, token) =>
            {
                string table = parsed.GetRequiredValue(name);
                JobId id = await deleted.FindAsync(parsed, session, table, lost: null, token) ?? FindOnly(
                    table,
                    DeletedHistory.Of(
                        await session.Admin.ListJobsAsync(JobKind.Backup, table, token),
                        context.Time.GetUtcNow().ToUnixTimeMilliseconds()));
                if (await action.ConfirmAsync(
                    parsed, $"This permanently discards the history of the deleted table {table}.", token)
                    is { } declined)
                {
                    return declined;
                }

                action.Connector.AnnounceWrites();
                await session.Admin.DiscardHistoryAsync(id, token);
                return action.Print($"Discarded the history. The system backup {id.Name} still has the last state.");
            });
    }

    private static JobId FindOnly(string table, IEnumerable<DeletedHistory> histories) => histories.ToArray() switch
    {
        [var only] => only.Backup.Id,
        [] => throw new CliException($"No deleted table named {table} has a history. To discard that of a live table, "
            + $"run `dyna backup protect {table} --off`."),
        var several => throw new CliException($"{several.Length} deleted tables named {table} have a history. Choose "
            + "one with --deleted ID; `dyna backup status` shows the ids."),
    };
}
