using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna query: runs PartiQL statements and prints their results.</summary>
internal static class QueryCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string?> statement = new("STATEMENT")
        {
            Description = "PartiQL statement, for example `SELECT * FROM \"Music\" WHERE Artist = 'X'`. Default: read "
                + "statements from standard input, each ending with a semicolon at the end of a line.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> json = new("--json") { Description = "Print one line of JSON for each item." };
        Option<bool> csv = Arguments.Flag(
            "--csv", "Print the items as CSV. The first page of results determines the columns.");
        Option<int?> limit = Arguments.Number(
            "--limit", "N", "Show at most N items of each statement. Default: all.", 1, int.MaxValue);
        ClusterConnector connector = new(context);
        Command command = new(
            "query",
            "Run a PartiQL statement, or the statements on standard input, to read or change items. The command warns "
            + "before it scans a whole table or index.")
        {
            statement, json, csv, limit,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(json) && result.GetValue(csv))
            {
                result.AddError("Use --json or --csv, not both.");
            }
        });
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            IAsyncEnumerable<string> statements = parsed.GetValue(statement) is { } one
                ? new[] { one }.ToAsyncEnumerable()
                : StatementText.ReadAsync(Console.In, token);
            int code = CliExitCodes.Done;
            async Task RunAllAsync(DynaClient client)
            {
                await foreach (string text in statements)
                {
                    if (await ExplainAsync(context, client, text, token) is not { } plan)
                    {
                        code = CliExitCodes.Failed;
                        continue;
                    }

                    if (plan.Writes)
                    {
                        connector.AnnounceWrites();
                    }

                    IItemView view = CreateView(context, plan, parsed.GetValue(json), parsed.GetValue(csv));
                    if (!await RunAsync(client, text, view, parsed.GetValue(limit) ?? long.MaxValue, token))
                    {
                        context.Errors.WriteLine("The output stops at --limit. There may be more items.");
                    }
                }
            }

            await connector.RunAsync(parsed, RunAllAsync, token);
            return code;
        });
        return command;
    }

    private static IItemView CreateView(CliContext context, StatementPlan plan, bool isJson, bool isCsv)
        => isJson ? new JsonItemView(context.Output)
            : isCsv ? new CsvItemView(context.Output, context.Errors)
            {
                IsTerminal = context.Console.Profile.Out.IsTerminal,
            }
            : new TableItemView(context.Console, plan.Writes) { Keys = plan.KeyAttributes };

    /// <returns>Null if the statement is invalid. The error has been printed.</returns>
    private static async Task<StatementPlan?> ExplainAsync(
        CliContext context, DynaClient client, string text, CancellationToken token)
    {
        ExecuteStatementRequest request = new() { Statement = text, Explain = true };
        StatementPlan plan = (await client.ExecuteStatementAsync(request, token)).Plan;
        if (plan.HasMistake)
        {
            context.Errors.WriteLine("dyna: " + plan.Mistake);
            if (plan.HasMistakeAt)
            {
                context.Errors.WriteLine(StatementText.Point(text, plan.MistakeAt));
            }

            return null;
        }

        if (plan.ReadsEverything)
        {
            context.Errors.WriteLine(
                "This statement scans the whole table or index, because no condition selects partition keys. Press "
                + "Ctrl+C to stop it.");
        }

        return plan;
    }

    /// <returns>False if the limit ended the output.</returns>
    private static async Task<bool> RunAsync(
        DynaClient client, string text, IItemView view, long limit, CancellationToken token)
    {
        bool isComplete = true;
        await foreach (ExecuteStatementResponse page in client.StatementPagesAsync(new() { Statement = text }, token))
        {
            view.Write([.. page.Items.Take((int)Math.Min(limit, page.Items.Count))]);
            limit -= page.Items.Count;
            if (limit <= 0)
            {
                isComplete = limit == 0 && !page.HasNextToken;
                break;
            }
        }

        view.End();
        return isComplete;
    }
}
