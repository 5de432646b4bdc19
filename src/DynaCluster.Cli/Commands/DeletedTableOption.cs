using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>--deleted, which chooses among the tables that have had one name.</summary>
internal sealed class DeletedTableOption
{
    public Option<string?> Option { get; } = Arguments.Text(
        "--deleted", "ID",
        "Use the history of the deleted table with this id, from `dyna backup status`. It is the id of the table's "
        + "system backup, and is needed only if several tables have had the name.");

    /// <summary>Looks the id up first, because an older server would ignore it and read the live table.</summary>
    /// <returns>Null without the option.</returns>
    public async Task<JobId?> FindAsync(
        ParseResult parsed, BackupSession session, string table, LostCluster? lost, CancellationToken token)
    {
        if (parsed.GetValue(Option) is not { } text)
        {
            return null;
        }

        Job backup = lost is null
            ? await session.FindBackupAsync(text, table, token)
            : BackupNames.Find(lost.Backups, text, "dyna backup list --lost");
        return backup is { Backup.KeepsHistory: true } or { Backup.IsSystem: true, IsActive: true }
            ? backup.Id
            : throw new CliException(
                $"The backup {backup.Id.Name} has no history. `dyna backup status` lists the deleted tables that do.");
    }
}
