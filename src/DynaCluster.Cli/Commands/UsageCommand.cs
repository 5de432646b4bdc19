using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna usage: what the tables have consumed and stored, and what that would cost.</summary>
internal sealed class UsageCommand(CliContext context)
{
    private const int DaysDefault = 30;

    private readonly ClusterConnector _connector = new(context);
    private readonly Option<int?> _days = Arguments.Number(
        "--days", "N",
        $"Number of UTC days to include, today included, up to {Limits.UsageDaysMax}. Default: {DaysDefault}.",
        1, Limits.UsageDaysMax);

    private readonly Option<UsageGrouping?> _by = new("--by")
    {
        Description = "Show one row for each table, index, operation or region. With region, dyna also connects to "
            + $"every other region, and the exit code is {CliExitCodes.Incomplete} if one of them is missing. Default: "
            + "table.",
        HelpName = "GROUPING",
        CustomParser = static result => Arguments.Choose<UsageGrouping>(result, "--by"),
    };

    private readonly Option<string?> _table = Arguments.Text(
        "--table", "NAME", "Include only the tables that have had this name, also deleted ones.");

    private readonly Option<string?> _prices = Arguments.Text(
        "--prices", "FILE",
        "Show the cost on demand and provisioned. FILE is a JSON object with these members: "
        + $"{string.Join(", ", PriceList.Members)}. A GB has 2^30 bytes, and a month 730 hours.");

    private readonly Option<string[]> _profiles = new("--region-profile")
    {
        Description = "For --by region, the AWS profile that contains the access key of another region. Repeat the "
            + "option for each region. Default: the key used for this region, or with --data the credentials of the "
            + "AWS CLI.",
        HelpName = "REGION=PROFILE",
    };

    private readonly Option<bool> _csv = Arguments.Flag("--csv", "Print the rows and the total as CSV.");
    private readonly Option<bool> _json = CapacityCommands.JsonOption();

    public Command Create()
    {
        Command command = new(
            "usage",
            "Show requests, capacity units, replicated writes, stream reads and the sizes of tables, backups and "
            + "point-in-time recovery (PITR). With a price file, show which billing mode is cheaper.")
        {
            _days, _by, _table, _prices, _profiles, _csv, _json,
        };
        _connector.AddTo(command);
        Arguments.Require(command, has => !(has(_csv) && has(_json)), "Specify --csv or --json, not both.");
        _profiles.Validators.Add(static result =>
        {
            if (result.Tokens.Any(static token => token.Value.Split('=', 2) is not [[_, ..], [_, ..]]))
            {
                result.AddError("--region-profile must have the form REGION=PROFILE.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        PriceList? prices = parsed.GetValue(_prices) is { } path ? PriceList.Read(path) : null;
        UsageRequest request = new()
        {
            Days = parsed.GetValue(_days) ?? DaysDefault,
            By = parsed.GetValue(_by) ?? UsageGrouping.Table,
            Table = parsed.GetValue(_table) ?? "",
        };
        using AdminClient client = (await _connector.OpenAsync(parsed, token, needsStatus: false)).Client;
        UsageReport report = new(request, [await client.UsageAsync(request, token)], prices);
        if (request.By == UsageGrouping.Region)
        {
            RegionUsageReader others = new(_connector, parsed, parsed.GetValue(_profiles) ?? []);
            report = await others.AddToAsync(report, token);
        }

        if (parsed.GetValue(_csv))
        {
            context.Output.Write(report.ToCsv());
        }
        else
        {
            context.WriteLines(
                parsed.GetValue(_json) ? [CapacityText.Indented(report.ToJson())] : UsageView.Of(report));
        }

        foreach (string warning in report.Warnings)
        {
            context.Errors.WriteLine(Terminal.Plain(warning));
        }

        return report.Missing.Count > 0 ? CliExitCodes.Incomplete : CliExitCodes.Done;
    }
}
