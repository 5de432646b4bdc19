using System.CommandLine;
using System.Text;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Security;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Model.Encryption;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna encryption: the master key, the status of encryption at rest, and the rotation of data keys.</summary>
internal sealed class EncryptionCommands(CliContext context)
{
    private static readonly TimeSpan s_pollPause = TimeSpan.FromMilliseconds(500);

    public Command Create() => new("encryption", "Create a master key, show what is encrypted, or rotate data keys.")
    {
        Keygen(), Status(), Rotate(),
    };

    private Command Keygen()
    {
        Argument<string?> file = new("FILE")
        {
            Description = "The new file, which only you can read. Default: print the key.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Command command = new("keygen", "Create a random master key for the server's --master-key.") { file };
        command.SetAction(parsed =>
        {
            byte[] key = GcmCipher.NewKey();
            string? path = parsed.GetValue(file);
            if (path is null)
            {
                context.WriteLine(Convert.ToHexStringLower(key));
            }
            else
            {
                NewFile.Write(path, Encoding.ASCII.GetBytes(Convert.ToHexStringLower(key) + "\n"));
            }

            context.Errors.WriteLine(Terminal.Plain(
                $"Created the master key {MasterKeys.Format(MasterKeys.IdOf(key))}{(path is null ? "" : $" in {path}")}"
                + ". Losing the key loses the data, so keep a copy apart from the disks and the archive."));
            return CliExitCodes.Done;
        });
        return command;
    }

    private Command Status()
    {
        Option<bool> json = CapacityCommands.JsonOption();
        Option<bool> wait = Arguments.Flag("--wait", "First wait until the nodes have converted their files.");
        Option<bool> check = Arguments.Flag("--check", "Exit with 3 unless everything is encrypted.");
        ClusterConnector connector = new(context);
        Command command = new(
            "status", "List what is still plaintext or has old data keys, and which master keys are needed.")
        {
            json, wait, check,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            EncryptionStatusResponse status = await FindStatusAsync(client, parsed.GetValue(wait), token);
            context.WriteLines(parsed.GetValue(json)
                ? [CapacityText.Indented(EncryptionView.Json(status))]
                : EncryptionView.Lines(status));
            return parsed.GetValue(check) && !status.Complete ? CliExitCodes.Incomplete : CliExitCodes.Done;
        });
        return command;
    }

    private Command Rotate()
    {
        Option<bool> noWait = Arguments.Flag(
            "--no-wait", "Return as soon as the rotation has begun. `dyna encryption status` shows its progress.");
        ClusterConnector connector = new(context);
        Command command = new(
            "rotate",
            "Replace the data keys. The nodes rebuild their stores one after the other, and keep serving. Existing "
            + "archive files keep their keys.")
        {
            noWait,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            connector.AnnounceWrites();
            context.WriteLine($"The rotation to generation {await client.RotateDataKeysAsync(token)} has begun. It "
                + "continues if dyna stops.");
            if (!parsed.GetValue(noWait))
            {
                context.WriteLines(EncryptionView.Lines(await FindStatusAsync(client, waits: true, token)));
            }

            return CliExitCodes.Done;
        });
        return command;
    }

    private async Task<EncryptionStatusResponse> FindStatusAsync(
        AdminClient client, bool waits, CancellationToken token)
    {
        using ProgressLine progress = new(context.Errors, context.Time);
        while (true)
        {
            EncryptionStatusResponse status = await client.EncryptionStatusAsync(token);
            if (!waits || status.Generation == 0 || status.NodesConverted)
            {
                return status;
            }

            progress.Show(() => EncryptionView.Progress(status));
            await Task.Delay(s_pollPause, context.Time, token);
        }
    }
}
