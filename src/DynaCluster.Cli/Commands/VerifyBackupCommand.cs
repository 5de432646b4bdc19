using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Model.Encryption;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna backup verify: checks a backup or a table's recovery data on the server, or a master key without one.
/// </summary>
internal sealed class VerifyBackupCommand(CliContext context)
{
    private readonly BackupAction _action = new(context);

    private readonly Argument<string?> _backup = new("BACKUP")
    {
        Description = "The backup. " + BackupAction.BackupForms,
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _live = Arguments.Text(
        "--live", "TABLE", "Compare this table with what point-in-time recovery would restore for the same time.");

    private readonly Option<string?> _archive = Arguments.Text(
        "--archive", "DIR", "Decrypt every file in this archive directory with --master-key. It needs no server.");

    private readonly Option<string?> _masterKey = Arguments.Text(
        "--master-key", "SOURCE", $"The master key for --archive: {MasterKeySource.Forms}.");

    public Command Create()
    {
        Command command = new(
            "verify",
            "Read a backup as a restore would, compare a table with the archive, or check that a master key decrypts "
            + "an archive.")
        {
            _backup, _live, _archive, _masterKey, _action.NoWait, _action.Json,
        };
        Arguments.Require(
            command, has => new[] { has(_backup), has(_live), has(_archive) }.Count(static isGiven => isGiven) == 1,
            "Specify either a BACKUP or --live TABLE, or else --archive DIR with --master-key.");
        Arguments.Require(
            command, has => has(_archive) == has(_masterKey), "--archive and --master-key require each other.");
        Arguments.Require(
            command, has => !has(_archive) || !(has(_action.NoWait) || has(_action.Json)),
            "--archive cannot be combined with --no-wait or --json.");
        _action.Connector.AddTo(command);
        command.SetAction((parsed, token) => parsed.GetValue(_archive) is { } directory
            ? CheckKeyAsync(directory, parsed.GetRequiredValue(_masterKey) ?? "", token)
            : VerifyAsync(parsed, token));
        return command;
    }

    private async Task<int> CheckKeyAsync(string directory, string key, CancellationToken token)
    {
        string[] sources = MasterKeySource.Split(key);
        MasterKeys master = sources.All(MasterKeySource.IsValid)
            ? await MasterKeySource.ReadAsync(sources, context.Time, token)
            : throw new CliException($"--master-key must be {MasterKeySource.Forms}, and not the key itself.");
        string result;
        using (ProgressLine progress = new(context.Errors, context.Time))
        {
            result = await ArchiveKeyCheck.RunAsync(directory, master, progress, token);
        }

        return _action.Print(result);
    }

    private async Task<int> VerifyAsync(ParseResult parsed, CancellationToken token)
    {
        await using BackupSession session =
            await BackupAction.OpenAsync(context, _action.Connector, parsed, needsStatus: true, token);
        BeginVerifyRequest request = parsed.GetValue(_backup) is { } text
            ? new() { Backup = (await session.FindAvailableAsync(text, null, token)).Id }
            : new() { LiveTable = parsed.GetValue(_live) };
        Job job = await session.Admin.BeginVerifyAsync(request, token);
        if (job.BaseCopy is { Compares: false })
        {
            throw new CliException($"The archive has no copy of {job.Table.Name} to compare yet. Retry when "
                + "`dyna backup status` shows that the first base copy is complete.");
        }

        job = await _action.FollowAsync(parsed, session, job, token);
        return _action.PrintJob(parsed, session, job, job.BaseCopy is null
            ? $"The backup is intact and has {job.Items:N0} items."
            : $"The archive matches {job.Table.Name} as of {JobView.Time(JobView.TimeMs(job))}.");
    }
}
