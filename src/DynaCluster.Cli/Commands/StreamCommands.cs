using System.CommandLine;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna stream: follows the changes to a table's items.</summary>
internal static class StreamCommands
{
    public static Command Create(CliContext context)
    {
        Command stream = new("stream", "Read the stream of a table.");
        stream.Subcommands.Add(CreateTail(context));
        return stream;
    }

    private static Command CreateTail(CliContext context)
    {
        Argument<string> table = new("TABLE") { Description = "Name of a table that has a stream." };
        Option<bool> all = new("--all")
        {
            Description = "Start at the oldest record. A stream keeps its records for 24 hours. Default: start now.",
        };
        ClusterConnector connector = new(context);
        Command command = new(
            "tail",
            "Print one line of JSON for each stream record, from all shards, until you press Ctrl+C or the stream "
            + "ends.")
        {
            table, all,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            await using DynaClient client = await connector.ConnectAsync(parsed, token);
            try
            {
                await foreach (StreamRecord record in client.TailAsync(
                    parsed.GetValue(table)!, parsed.GetValue(all), token)) // required
                {
                    context.WriteLine(LineOf(record));
                }
            }
            catch (DynaException failure)
            {
                await connector.ReachAsync(parsed, token); // if no node responds, this says why
                throw new CliException(failure.Message, failure);
            }

            return CliExitCodes.Done;
        });
        return command;
    }

    internal static string LineOf(StreamRecord record) => JsonFormatter.Default.Format(record);
}
