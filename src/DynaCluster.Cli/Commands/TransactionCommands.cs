using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna transaction list and release: show and release the locks of transactions that span groups.</summary>
internal static class TransactionCommands
{
    public static Command Create(CliContext context)
        => new("transaction", "List and release the locks of unfinished transactions.")
        {
            List(context), Release(context),
        };

    private static Command List(CliContext context)
    {
        ClusterConnector connector = new(context);
        Command command = new(
            "list",
            "List the transactions that hold locks, oldest first, with their coordinator groups. A transaction "
            + "normally releases its locks within milliseconds.");
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token)).Client;
            context.Console.Write(TransactionView.Of(await client.ListTransactionsAsync(token), context.Time));
            return CliExitCodes.Done;
        });
        return command;
    }

    private static Command Release(CliContext context)
    {
        Argument<string> id = new("ID") { Description = "Id of the transaction, as shown by `dyna transaction list`." };
        Option<bool> sure = new("--yes") { Description = "Skip the confirmation prompt. Required without a terminal." };
        ClusterConnector connector = new(context);
        Command command = new(
            "release",
            "Roll back and unlock the locked items of a transaction. Use this command only if the coordinator group is "
            + "permanently lost: if that group had committed, the transaction remains partly applied.")
        {
            id, sure,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            if (!parsed.GetValue(sure))
            {
                if (!context.IsAnswered)
                {
                    context.Errors.WriteLine("dyna: There is no terminal to confirm the release. Add --yes.");
                    return CliExitCodes.Usage;
                }

                if (!await context.Console.ConfirmAsync(
                    "Is the transaction's coordinator group permanently lost?", defaultValue: false, token))
                {
                    return CliExitCodes.Failed;
                }
            }

            using AdminClient client = (await connector.OpenAsync(parsed, token)).Client;
            IReadOnlyList<uint> groups = await client.ReleaseTransactionAsync(
                parsed.GetValue(id)!, Environment.UserName, token); // the argument is required
            context.WriteLine(groups.Count == 0
                ? "No group released the transaction's items. Retry the command."
                : $"Released the transaction's items in these groups: {string.Join(", ", groups)}.");
            return groups.Count == 0 ? CliExitCodes.Failed : CliExitCodes.Done;
        });
        return command;
    }
}
