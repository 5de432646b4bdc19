using System.CommandLine;
using DynaCluster.Consensus;
using DynaCluster.Model.Files;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Composition;

/// <summary>Runs the server for a command line and returns the exit code.</summary>
public static class ServerProgram
{
    /// <summary><see cref="ServerHost"/> has the signals: the library would end the process 2 s after the first one, in
    /// the midst of a stop, and swallow the second.</summary>
    private static readonly InvocationConfiguration s_withoutSignals = new() { ProcessTerminationTimeout = null };

    /// <summary>After a stop that has timed out, the time for the remaining components and the log's last lines.
    /// </summary>
    private static readonly TimeSpan s_exitDelay = TimeSpan.FromMilliseconds(500);

    public static Task<int> RunAsync(string[] args)
    {
        ServerCommand command = new();
        command.Root.SetAction((parsed, _) => RunAsync(command, parsed));
        ParseResult parsed = command.Parse(args);
        return parsed.Errors.Count > 0 ? RunAsync(command, parsed) : parsed.InvokeAsync(s_withoutSignals);
    }

    private static async Task<int> RunAsync(ServerCommand command, ParseResult parsed)
    {
        try
        {
            if (command.AsksHealth(parsed))
            {
                return await HealthQuestion.AskAsync(command.BindHealth(parsed));
            }

            ServerOptions options = command.Bind(parsed);
            if (command.PrintsConfig(parsed))
            {
                if (options.Local is not null)
                {
                    throw StartRefusedException.WrongOptions(
                        "--print-config prints a settings file, which cannot select local mode. Remove "
                        + "--print-config or DynamoDB Local's flags.");
                }

                Console.Out.WriteLine(ConfigPrinter.Print(options, DataFolder.FindGroups(options.Data)));
                return ExitCodes.Clean;
            }

            if (options.MemoryBytes is not null && command.CanBindAgain(parsed))
            {
                YoungGeneration.Resize(options.MemoryBytes);
            }

            using EphemeralFolder? folder = options.IsEphemeral ? EphemeralFolder.Make() : null;
            if (folder is not null)
            {
                options = options with { Data = folder.Path };
                DurableFile.SyncNothing();
            }

            (LogLevelSwitch level, RecentEvents recent) = (new(options.LogLevel), new(TimeProvider.System));
            using ILoggerFactory logging = ConsoleLogging.Create(
                isTerminal: !Console.IsOutputRedirected, toStandardError: options.IsChild, level, recent);
            using OtlpExport? export = OtlpExport.Start(options, ConsoleLogging.CreateServerLogger(logging, level));
            SettingsSource source = new(command, parsed);
            while (true)
            {
                await using ServerHost host =
                    new(options, source, new(logging, level, recent, export?.HasMetrics == true));
                if (await host.RunAsync() is { } exitCode)
                {
                    if (exitCode == ExitCodes.StopTimedOut)
                    {
                        ProcessEnd.After(s_exitDelay, exitCode);
                    }

                    return exitCode;
                }
            }
        }
        catch (StartRefusedException e)
        {
            Console.Error.WriteLine("dynacluster: " + e.Message);
            return e.ExitCode;
        }
    }
}
