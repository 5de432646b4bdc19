using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna capacity and dyna hot-keys: the limits of the tables, and the load on them.</summary>
internal static class CapacityCommands
{
    private const int KeysDefault = 10;
    private const int KeysMax = 100;
    private const int HoursMax = 24;

    public static Command CreateCapacity(CliContext context)
    {
        Argument<ThroughputMode?> mode = ModeArgument();
        Option<string?> table = Arguments.Text(
            "--table", "NAME", "Show only this table, with its scheduled actions and recent scaling activities.");
        Option<bool> all = Arguments.Flag(
            "--all",
            $"List every table. Default: the {CapacityView.TablesShownMax} tables that are throttled or busiest.");
        Option<bool> json = JsonOption();
        ClusterConnector connector = new(context);
        Command command = new(
            "capacity",
            "Show the limits, auto scaling and consumption in the last hour of each table and global secondary index, "
            + "and which of them would have been throttled. With MODE, set whether the cluster enforces the limits.")
        {
            mode, table, all, json,
        };
        connector.AddTo(command);
        Arguments.Require(
            command, has => !has(mode) || !(has(table) || has(all) || has(json)),
            "MODE applies to the whole cluster and cannot be combined with --table, --all or --json. To set the mode "
            + "of one table, give it the tag dynacluster:throughput.");
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            if (parsed.GetValue(mode) is { } wanted)
            {
                return await SetModeAsync(context, client, wanted, token);
            }

            string? name = parsed.GetValue(table);
            CapacityStatusResponse status = await client.CapacityStatusAsync(name, token);
            context.WriteLines(
                parsed.GetValue(json) ? [CapacityText.Indented(CapacityReport.Of(status, name is not null))]
                : name is null ? CapacityView.Cluster(status, parsed.GetValue(all))
                : CapacityView.Table(status));
            return CliExitCodes.Done;
        });
        return command;
    }

    public static Command CreateHotKeys(CliContext context)
    {
        Argument<string?> table = new("TABLE")
        {
            Description = "Show only the keys of this table. Default: all tables and indexes.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> index = Arguments.Text(
            "--index", "NAME", "Show the keys of this global secondary index of the table.");
        Option<bool> throttled = Arguments.Flag("--throttled", "Count throttled requests instead of served ones.");
        Option<bool> sortKeys = Arguments.Flag(
            "--sort-keys", "Count each sort key separately. Requires Contributor Insights on the table or index.");
        Option<int?> hours = Arguments.Number(
            "--hours", "N",
            $"Count the last N hours, up to {HoursMax}. Requires Contributor Insights on the table or index. Default: "
            + "the last 5 to 10 minutes.",
            1, HoursMax);
        Option<int?> limit = Arguments.Number(
            "--limit", "N", $"Maximum number of keys to list, up to {KeysMax}. Default: {KeysDefault}.", 1, KeysMax);
        Option<bool> json = JsonOption();
        ClusterConnector connector = new(context);
        Command command = new(
            "hot-keys",
            "List the partition keys with the most requests, with their partition groups and leaders. The numbers are "
            + "estimated from samples.")
        {
            table, index, throttled, sortKeys, hours, limit, json,
        };
        connector.AddTo(command);
        Arguments.Require(
            command, has => has(table) || !(has(index) || has(sortKeys) || has(hours)),
            "--index, --sort-keys and --hours require a TABLE.");
        command.SetAction(async (parsed, token) =>
        {
            HotKeysRequest request = new()
            {
                Table = parsed.GetValue(table) ?? "",
                Index = parsed.GetValue(index) ?? "",
                IsThrottled = parsed.GetValue(throttled),
                HasSortKey = parsed.GetValue(sortKeys),
                Hours = parsed.GetValue(hours) ?? 0,
                Limit = parsed.GetValue(limit) ?? KeysDefault,
            };
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            HotKeysResponse response = await client.HotKeysAsync(request, token);
            context.WriteLines(parsed.GetValue(json)
                ? [CapacityText.Indented(HotKeyView.Json(response))]
                : HotKeyView.Lines(request, response));
            return CliExitCodes.Done;
        });
        return command;
    }

    internal static Option<bool> JsonOption()
        => Arguments.Flag("--json", "Print the result as JSON. Later versions only add fields.");

    private static Argument<ThroughputMode?> ModeArgument() => new("MODE")
    {
        Description = "The cluster's new throughput mode. off only counts units. on enforces provisioned units and "
            + "on-demand maximums. strict also enforces DynamoDB's limits per partition, per table and on capacity "
            + "changes.",
        HelpName = "MODE",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = static result => Arguments.Choose<ThroughputMode>(result, "MODE"),
    };

    private static async Task<int> SetModeAsync(
        CliContext context, AdminClient client, ThroughputMode wanted, CancellationToken token)
    {
        // Turning the limits off can be urgent, so it does not wait for the counts of all nodes.
        if (wanted != ThroughputMode.Off)
        {
            context.WriteLines(CapacityView.Preview(await client.CapacityStatusAsync(null, token), wanted));
        }

        await client.SetThroughputModeAsync(wanted, token);
        context.WriteLine($"The throughput mode is now {CapacityText.Mode(wanted)}: {CapacityView.Meaning(wanted)}.");
        context.WriteLine(wanted == ThroughputMode.Off
            ? "Tables with the tag dynacluster:throughput or dynacluster:refuse-every are still throttled."
            : "To stop enforcing the limits, run `dyna capacity off`.");
        return CliExitCodes.Done;
    }
}
