using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna region rejoin: backs up the global tables of a region that was rolled back, and copies them again.
/// </summary>
internal sealed class RejoinCommand(CliContext context)
{
    private const string BackupName = "before-rejoin";

    private readonly ClusterConnector _connector = new(context) { IsDestructive = true };

    private readonly Option<string?> _source = Arguments.Text(
        "--source", "REGION",
        "The region to copy from. If all regions were rolled back, choose the one whose data stays, and run the "
        + "command with its name there first. Default: any region that was not rolled back.");

    public Command Create()
    {
        Command command = new(
            "rejoin",
            "Put this region back into service after a rollback. The command backs up each global table here and "
            + "verifies that backup. Only then does it delete the table, which is copied again from another region. It "
            + "needs an archive. After an interruption, run it again.")
        {
            _source,
        };
        _connector.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        using AdminClient replicator = await _connector.OpenReplicatorAsync(parsed, token);
        RegionStatusResponse status = await replicator.RegionStatusAsync(token);
        if (status.RolledBackWitness.Length == 0)
        {
            context.WriteLine($"{status.Own.Name} is not rolled back, so nothing was changed.");
            return status.Regions.FirstOrDefault(static region => region.IsRolledBack) is { } other
                ? throw new CliException($"{other.Definition.Name} is rolled back. Run the command in that region.")
                : CliExitCodes.Done;
        }

        RejoinRegionRequest request = new() { Source = parsed.GetValue(_source) ?? "", OnlyChecks = true };
        await replicator.RejoinRegionAsync(request, token);
        await using (BackupSession session = await BackupAction.OpenAsync(context, _connector, parsed, true, token))
        {
            foreach (string table in status.StoppedTables)
            {
                request.Verifications.Add(await SaveAsync(session, table, token));
            }
        }

        request.OnlyChecks = false;
        RejoinRegionResponse response = await replicator.RejoinRegionAsync(request, token);
        foreach ((string table, string source) in response.Sources.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            context.WriteLine(
                Terminal.Plain($"{table} is being copied from {source}, and is usable when it is ACTIVE."));
        }

        context.WriteLine(
            $"{status.Own.Name} has rejoined. `dyna region status` in the other regions shows the progress.");
        response.Notes.Select(Terminal.Plain).ToList().ForEach(context.WriteLine);
        return CliExitCodes.Done;
    }

    /// <returns>The id of the verification.</returns>
    private async Task<JobId> SaveAsync(BackupSession session, string table, CancellationToken token)
    {
        Job backup = await session.WaitAsync(await session.BeginBackupAsync(table, BackupName, token), token);
        Job verification = await session.WaitAsync(
            await session.Admin.BeginVerifyAsync(new BeginVerifyRequest { Backup = backup.Id }, token), token);
        context.WriteLine($"Backed up and verified {backup.Items:N0} items of {table}: {session.ArnOf(backup)}");
        return verification.Id;
    }
}
