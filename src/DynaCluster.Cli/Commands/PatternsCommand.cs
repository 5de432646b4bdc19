using System.CommandLine;
using System.CommandLine.Parsing;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna patterns: the shapes of the applications' requests, and advice on them.</summary>
internal sealed class PatternsCommand(CliContext context)
{
    private static readonly FindingKind[] s_kinds = [.. Enum.GetValues<FindingKind>().Skip(1)];
    private static readonly string s_names = string.Join(", ", s_kinds.Select(PatternView.NameOf));

    private readonly ClusterConnector _connector = new(context);
    private readonly Option<bool> _json = CapacityCommands.JsonOption();

    private readonly Option<string?> _table = Arguments.Text(
        "--table", "NAME", "Show only this table, which may have been deleted.");

    private readonly Option<PatternOrder?> _sort = new("--sort")
    {
        Description = "List the patterns with the most units, requests, time, errors, throttled requests or "
            + "discarded items first. Default: units.",
        HelpName = "ORDER",
        CustomParser = static result => Arguments.Choose<PatternOrder>(result, "--sort"),
    };

    private readonly Option<int?> _limit = Arguments.Number(
        "--limit", "N",
        $"Maximum number of patterns to list, up to {Limits.PatternsListedMax}. Default: "
        + $"{Limits.PatternsListedDefault}.",
        1, Limits.PatternsListedMax);

    private readonly Option<FindingKind[]> _check = new("--check")
    {
        Description = "Show only the findings of these kinds, separated by commas, or of all kinds if none is given. "
            + $"Exit with {CliExitCodes.Found} if there are any, and with {CliExitCodes.Incomplete} if the check is "
            + $"incomplete. The kinds are {s_names}.",
        HelpName = "KINDS",
        Arity = ArgumentArity.ZeroOrMore,
        AllowMultipleArgumentsPerToken = true,
        CustomParser = ParseKinds,
    };

    private readonly Option<bool> _reset = Arguments.Flag(
        "--reset", "Clear the patterns of all tables, and the samples of the last minutes' hot keys.");

    public Command Create()
    {
        Command command = new(
            "patterns",
            "List the requests by operation, table, index and expressions, with their latency, units and errors. "
            + "Report repeated Scans, wasteful filters, unused indexes, hot keys and small updates of large items.")
        {
            _table, _sort, _limit, _check, _reset, _json,
        };
        _connector.AddTo(command);
        Arguments.Require(
            command, has => !has(_reset) || !(has(_table) || has(_sort) || has(_limit) || has(_check) || has(_json)),
            "--reset applies to all tables and prints no report, so it cannot be combined with those options.");
        Arguments.Require(
            command, has => !has(_check) || !(has(_sort) || has(_limit)),
            "--check lists no patterns, so it cannot be combined with --sort or --limit.");
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await _connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            return parsed.GetValue(_reset) ? await ResetAsync(client, token) : await ShowAsync(parsed, client, token);
        });
        return command;
    }

    private static FindingKind[] ParseKinds(ArgumentResult result)
    {
        string[] names =
            [.. result.Tokens.SelectMany(static one => one.Value.Split(',', StringSplitOptions.TrimEntries))];
        if (names.Except(s_kinds.Select(PatternView.NameOf)).FirstOrDefault() is { } unknown)
        {
            result.AddError($"--check has no kind \"{unknown}\". Choose from {s_names}.");
        }

        return [.. s_kinds.Where(kind => names.Contains(PatternView.NameOf(kind)))];
    }

    private async Task<int> ResetAsync(AdminClient client, CancellationToken token)
    {
        if ((await client.ResetPatternsAsync(token)).UnreachableNodes is { Count: > 0 } missed)
        {
            throw new CliException(
                $"The patterns were not cleared everywhere, because {CapacityText.Subject("node", missed)} "
                + "unreachable. Run `dyna status`, and repeat this command when all nodes respond.");
        }

        context.WriteLine("The access patterns are cleared.");
        return CliExitCodes.Done;
    }

    private async Task<int> ShowAsync(ParseResult parsed, AdminClient client, CancellationToken token)
    {
        AccessPatternsRequest request = new()
        {
            Table = parsed.GetValue(_table) ?? "",
            Order = parsed.GetValue(_sort) ?? PatternOrder.Units,
            Limit = parsed.GetValue(_limit) ?? 0,
        };
        AccessPatternsResponse response;
        try
        {
            response = await client.AccessPatternsAsync(request, token);
        }
        catch (AdminException denial) when (request.Table.Length == 0 && ClusterConnector.IsDeniedByPolicy(denial))
        {
            throw new CliException(
                $"{denial.Message.TrimEnd('.')}. If you have that permission for one table, add --table.", denial);
        }

        FindingKind[]? checkedKinds = parsed.GetResult(_check) is not { Implicit: false } ? null
            : parsed.GetValue(_check) is { Length: > 0 } chosen ? chosen
            : s_kinds;
        PatternView view = new(response, checkedKinds);
        context.WriteLines(parsed.GetValue(_json) ? [CapacityText.Indented(view.Json())] : view.Lines());
        return checkedKinds is null ? CliExitCodes.Done
            : view.Findings.Count > 0 ? CliExitCodes.Found
            : view.IsComplete ? CliExitCodes.Done
            : CliExitCodes.Incomplete;
    }
}
