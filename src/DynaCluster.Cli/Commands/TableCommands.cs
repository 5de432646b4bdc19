using System.CommandLine;
using System.Text.Json.Nodes;
using DynaCluster.Cli.Views;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Client.Errors;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using Google.Protobuf;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna table, with its subcommands list, describe, create, delete, promote and discard.</summary>
internal sealed class TableCommands(CliContext context)
{
    private readonly Argument<string> _name = new("TABLE") { Description = "The name of the table." };
    private readonly Option<bool> _json = Arguments.Flag("--json", "Print the result as JSON.");

    public Command Create() => new(
        "table", "Create, describe, rewind and delete tables, and show an item's history.")
    {
        List(), Describe(), CreateTable(), Delete(), new RewindCommand(context).Create(),
        new HistoryCommand(context).Create(), ConsistentIndexes(), Promote(), Discard(),
    };

    private static (string Name, string Type)[] KeysOf(string option)
    {
        (string Name, string Type)[] keys =
            [.. option.Split(',').Select(ImportCommand.Typed).Select(static key => (key.Name, key.Type ?? "S"))];
        return keys.Length <= 2 && Array.TrueForAll(
            keys, static key => key.Type is "S" or "N" or "B" && key.Name.Length > 0)
            ? keys
            : throw new CliException("--key takes a partition key and an optional sort key, each with the type S, N "
                + "or B. For example: --key artist:S,year:N");
    }

    private static Command WithAction(
        Command command, ClusterConnector connector, Func<ParseResult, DynaClient, CancellationToken, Task<int>> run)
    {
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            await using DynaClient client = await connector.ConnectPatientlyAsync(parsed, token);
            try
            {
                return await run(parsed, client, token);
            }
            catch (DynaException e) when (e is ResourceNotFoundException or ResourceInUseException)
            {
                throw new CliException($"{e.Message}. `dyna table list` shows the tables at {connector.Server}.", e);
            }
        });
        return command;
    }

    private Command ConsistentIndexes()
    {
        ConsistentIndexesCommand command = new(context);
        return WithAction(command.Create(), new ClusterConnector(context), command.RunAsync);
    }

    private Command Promote() => CreateLossyCommand(
        new("promote", "Make this region's replica of a strongly consistent table an independent table, after its "
            + "stretch cluster was removed as lost. This cannot be undone."),
        static async (name, open, token) => $"This region's {name} may lack the last acknowledged writes, and would be "
            + $"separated from the other replicas for good.{await DescribeOthersAsync(name, open, token)}",
        static async (client, name, token) =>
        {
            IReadOnlyList<string> doubts = await client.ClaimAndPromoteAsync(name, token);
            return $"{name} is now an independent table. Its writes reach no other region, so send all clients here, "
                + $"and do not promote another replica.{Describe(doubts)}";
        });

    /// <summary>What the other regions say about a promotion of the table.</summary>
    private static async Task<string> DescribeOthersAsync(
        string name, Func<Task<AdminClient>> open, CancellationToken token)
    {
        try
        {
            using AdminClient client = await open();
            PromotionReport report = (await client.CheckPromotionsAsync(token)).Promotions
                .FirstOrDefault(one => one.Table == name) ?? new();
            return report.PromotedIn is [var rival, ..]
                ? throw new CliException(ApiErrors.PromotedElsewhere(name, rival).Message)
                : Describe(report.Doubts);
        }
        catch (AdminException e)
        {
            return $" The other regions were not asked whether they have promoted it: {e.Message.TrimEnd('.')}.";
        }
    }

    private static string Describe(IReadOnlyList<string> doubts) => doubts.Count == 0 ? ""
        : $" A second writable copy cannot be ruled out: {Terminal.Plain(string.Join(' ', doubts))} Make sure yourself "
            + "that there is none, and run `dyna doctor` when all regions respond.";

    private Command Discard() => CreateLossyCommand(
        new("discard", "Delete a stretch cluster's copy of a table that no region has any more. Give a node of that "
            + "cluster as --endpoint. This cannot be undone."),
        static (name, _, _) => Task.FromResult($"The stretch cluster may have the last copy of {name}."),
        static async (client, name, token) =>
        {
            await client.DiscardTableAsync(name, token);
            return $"The stretch cluster is deleting its copy of {name}.";
        });

    /// <param name="risk">Gets the table's name and a way to connect, and returns what the operator must accept.
    /// </param>
    /// <param name="act">Returns the text to print.</param>
    private Command CreateLossyCommand(
        Command command, Func<string, Func<Task<AdminClient>>, CancellationToken, Task<string>> risk,
        Func<AdminClient, string, CancellationToken, Task<string>> act)
    {
        Option<bool> accept =
            Arguments.Flag("--accept-loss", "Confirm that acknowledged writes may be lost. Required.");
        ClusterConnector connector = new(context);
        command.Add(_name);
        command.Add(accept);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            string name = parsed.GetRequiredValue(_name);
            if (!parsed.GetValue(accept))
            {
                string text = await risk(name, () => connector.OpenReplicatorAsync(parsed, token), token);
                throw new CliException($"{text} To continue anyway, add --accept-loss.");
            }

            using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
            context.WriteLine(await act(client, name, token));
            return CliExitCodes.Done;
        });
        return command;
    }

    private Command List() => WithAction(
        new("list", "Show the names of all tables, one per line.") { _json }, new ClusterConnector(context),
        async (parsed, client, token) =>
        {
            List<string> names = await client.ListTablesAsync(token).ToListAsync(token);
            if (parsed.GetValue(_json))
            {
                context.WriteLine(new JsonArray([.. names.Select(static name => (JsonNode)name)]).ToJsonString());
            }
            else if (names.Count == 0)
            {
                context.Errors.WriteLine("There are no tables. Create one with `dyna table create TABLE --key NAME`.");
            }
            else
            {
                names.ForEach(context.WriteLine);
            }

            return CliExitCodes.Done;
        });

    private Command Describe() => WithAction(
        new("describe", "Show a table's keys, indexes, size and settings.") { _name, _json },
        new ClusterConnector(context),
        async (parsed, client, token) =>
        {
            TableDescription table = await client.DescribeTableAsync(parsed.GetRequiredValue(_name), token);
            context.WriteLine(parsed.GetValue(_json)
                ? JsonFormatter.Default.Format(table)
                : TableView.Of(
                    table,
                    table.TableStatus is "ACTIVE" or "UPDATING"
                        ? await client.DescribeTimeToLiveAsync(table.TableName, token)
                        : null));
            return CliExitCodes.Done;
        });

    private Command CreateTable()
    {
        Option<string> key = new("--key")
        {
            Description = "The partition key and an optional sort key. TYPE is S, N or B. Default type: S.",
            HelpName = "NAME[:TYPE][,NAME[:TYPE]]",
            Required = true,
        };
        ClusterConnector connector = new(context);
        return WithAction(
            new("create", "Create an on-demand table.") { _name, key }, connector,
            async (parsed, client, token) =>
            {
                (string Name, string Type)[] keys = KeysOf(parsed.GetRequiredValue(key));
                connector.AnnounceWrites();
                TableDescription table = (await client.CreateTableAsync(
                    parsed.GetRequiredValue(_name), keys[0], keys.Length > 1 ? keys[1] : null, token)).TableDescription;
                context.WriteLine($"Created {table.TableName} with the key {TableView.KeyOf(table, table.KeySchema)}.");
                return CliExitCodes.Done;
            });
    }

    private Command Delete()
    {
        Option<bool> yes = Arguments.Flag("--yes", "Skip the confirmation prompt. Required without a terminal.");
        ClusterConnector connector = new(context) { IsDestructive = true };
        return WithAction(
            new("delete", "Delete a table and all of its items.") { _name, yes }, connector,
            async (parsed, client, token) =>
            {
                TableDescription table = await client.DescribeTableAsync(parsed.GetRequiredValue(_name), token);
                if (!parsed.GetValue(yes) && !context.IsAnswered)
                {
                    context.Errors.WriteLine("dyna: There is no terminal to confirm the deletion. Add --yes.");
                    return CliExitCodes.Usage;
                }

                string question =
                    $"Delete {table.TableName} with its {table.ItemCount:N0} items at {connector.Server}?";
                if (!parsed.GetValue(yes)
                    && !await context.Console.ConfirmAsync(Markup.Escape(question), defaultValue: false, token))
                {
                    return CliExitCodes.Failed;
                }

                connector.AnnounceWrites();
                await client.DeleteTableAsync(table.TableName, token);
                context.WriteLine(await IsGoneSoonAsync(client, table.TableName, token)
                    ? $"Deleted {table.TableName}."
                    : $"The deletion of {table.TableName} has begun, and the cluster completes it by itself. It waits "
                        + "for a system backup (see `dyna backup status`), and until the table's other replicas have "
                        + "its writes (see `dyna region status`).");
                return CliExitCodes.Done;
            });
    }

    private async Task<bool> IsGoneSoonAsync(DynaClient client, string table, CancellationToken token)
    {
        try
        {
            for (int pauseMs = 25; pauseMs < 2000; pauseMs *= 2)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), context.Time, token);
                await client.DescribeTableAsync(table, token);
            }

            return false;
        }
        catch (DynaException e)
        {
            return e is ResourceNotFoundException;
        }
    }
}
