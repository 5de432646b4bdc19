using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Cli.Commands;

/// <summary>What the commands for keys, identities and policies share: they connect, and print a response.</summary>
internal sealed class AccessRunner(CliContext context)
{
    private static readonly JsonFormatter s_json = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    public delegate Task Act(
        AdminClient client, ClusterStatusResponse status, ParseResult parsed, CancellationToken token);

    public Option<bool> Json { get; } = Arguments.Flag("--json", "Print the result as JSON.");

    /// <summary>A command that succeeds may set another code.</summary>
    public int ExitCode { get; set; } = CliExitCodes.Done;

    public static string JsonOf(IMessage message) => s_json.Format(message);

    /// <summary>Fails unless a secret can be written to a new file at this path.</summary>
    public static void CheckNewFile(string path)
    {
        if (Path.Exists(path))
        {
            throw new CliException(
                $"{path} already exists and may contain the only copy of a secret. Specify a new file with --out.");
        }

        File.Create(path, 1, FileOptions.DeleteOnClose).Dispose();
    }

    public Command Bind(Command command, Act act)
    {
        ClusterConnector connector = new(context);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            using AdminClient owned = client;
            await act(client, status, parsed, token);
            return ExitCode;
        });
        return command;
    }

    public void Show(ParseResult parsed, IMessage message, Spectre.Console.Rendering.IRenderable view)
    {
        if (parsed.GetValue(Json))
        {
            context.WriteLine(JsonOf(message));
        }
        else
        {
            context.Console.Write(view);
        }
    }

    /// <summary>Prints a sentence about a change, then its warnings.</summary>
    public void Report(AccessChangeResponse done, string sentence)
    {
        context.WriteLine(Terminal.Plain(sentence));
        Warn(done);
    }

    public void Warn(AccessChangeResponse done)
    {
        foreach (string warning in done.Warnings)
        {
            context.Errors.WriteLine($"Warning: {Terminal.Plain(warning)}");
        }

        foreach (ulong node in done.UnawareNodes)
        {
            context.Errors.WriteLine(
                $"dyna: Node {node} has not confirmed the change. If the node is running, it uses the previous "
                + "settings until it reconnects to the cluster. Stop the node if that is not acceptable.");
        }
    }
}
