using System.CommandLine;
using System.Globalization;
using DynaCluster.Cli.Triggers;
using DynaCluster.Client;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna stream: follows the changes to a table's items.</summary>
internal static class StreamCommands
{
    public static Command Create(CliContext context)
    {
        Command stream = new("stream", "Read the stream of a table, or set how long it keeps records.");
        stream.Subcommands.Add(CreateTail(context));
        stream.Subcommands.Add(CreateRetention(context));
        return stream;
    }

    private static Command CreateRetention(CliContext context)
    {
        Argument<string> table = new("TABLE") { Description = "Name of the table." };
        Option<int?> hours = Arguments.Number(
            "--hours", "N",
            $"Keep records for N hours, from {StreamRetention.DefaultHours} to {StreamRetention.HoursMax}. A shorter "
            + "period takes effect after 24 hours. Default: change nothing.",
            (int)StreamRetention.DefaultHours, (int)StreamRetention.HoursMax);
        ClusterConnector connector = new(context);
        Command command = new(
            "retention", $"Show or set how long a table's streams keep records. It is the tag {StreamRetention.Tag}.")
        {
            table, hours,
        };
        connector.AddTo(command);
        command.SetAction((parsed, token) => connector.RunAsync(
            parsed,
            async client =>
            {
                TableDescription found = await client.DescribeTableAsync(parsed.GetValue(table)!, token); // required
                await SetRetentionAsync(context, client, found, parsed.GetValue(hours), token);
            },
            token));
        return command;
    }

    private static async Task SetRetentionAsync(
        CliContext context, DynaClient client, TableDescription table, int? hours, CancellationToken token)
    {
        uint? before = await StreamRetentionTag.ReadAsync(client, table, token);
        if (hours is { } wanted)
        {
            await client.TagAsync(
                table.TableArn, [new(StreamRetention.Tag, wanted.ToString(CultureInfo.InvariantCulture))], token);
        }

        int current = hours ?? (int?)before
            ?? throw new CliException("Showing the retention needs the permission dynamodb:ListTagsOfResource.");
        context.WriteLine(
            $"The retention setting of {table.TableName} in {table.TableArn.Split(':')[3]} is {current} hours."
            + (hours < before ? " The former period applies for another 24 hours." : "")
            + (table.Replicas.Count > 0 ? " Each other region has its own setting." : "")
            + (table.LatestStreamArn.Length == 0 ? " The table has no stream yet." : ""));
    }

    private static Command CreateTail(CliContext context)
    {
        Argument<string> table = new("TABLE") { Description = "Name of a table that has a stream." };
        Option<bool> all = new("--all")
        {
            Description = "Start at the oldest record that the stream has kept. Default: start now.",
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
        command.SetAction((parsed, token) => connector.RunAsync(
            parsed,
            async client =>
            {
                await foreach (StreamRecord record in client.TailAsync(
                    parsed.GetValue(table)!, parsed.GetValue(all), token)) // required
                {
                    context.WriteLine(LineOf(record));
                }
            },
            token));
        return command;
    }

    internal static string LineOf(StreamRecord record) => JsonFormatter.Default.Format(record);
}
