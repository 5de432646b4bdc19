using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna verify: checks that the replicas of each group hold the same data.</summary>
internal static class VerifyCommand
{
    public static Command Create(CliContext context)
    {
        Argument<uint[]> groups = Arguments.OfGroups("Numbers of the partition groups to verify. Default: all groups.");
        ClusterConnector connector = new(context);
        Command command = new(
            "verify",
            "Compare the replicas of each partition group at the same applied log index, and check that the groups' "
            + "ranges cover the hash ring and that no group holds another group's keys. The exit code is 0 if all is "
            + $"correct, {CliExitCodes.Failed} if replicas differ or are damaged or a range is wrong, and "
            + $"{CliExitCodes.Incomplete} if no fault was found but some replicas could not be compared. A replica "
            + "that differs twice from a majority is repaired.")
        {
            groups,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            using AdminClient owned = client;
            uint[] asked = parsed.GetValue(groups) is { Length: > 0 } some
                ? some
                : [.. status.Groups.Select(group => group.Group)];
            List<GroupVerdict> verdicts = await CompareAsync(context, client, asked, token);
            context.Console.Write(VerifyView.Of(verdicts));
            context.WriteLine(VerifyView.Sum(verdicts));
            string[] problems = [.. VerifyView.RingProblems(status)];
            context.WriteLines([.. problems, .. VerifyView.Remedies(verdicts)]);
            return problems.Length > 0 ? CliExitCodes.Failed : ExitCodeOf(verdicts);
        });
        return command;
    }

    internal static int ExitCodeOf(IReadOnlyList<GroupVerdict> verdicts)
        => verdicts.Any(one => one.Outcome is GroupOutcome.Differs or GroupOutcome.WrongRange or GroupOutcome.Damaged)
            ? CliExitCodes.Failed
            : verdicts.Any(one => one.Outcome != GroupOutcome.Equal) ? CliExitCodes.Incomplete
            : CliExitCodes.Done;

    private static Task<List<GroupVerdict>> CompareAsync(
        CliContext context, AdminClient client, uint[] groups, CancellationToken token)
        => context.Console.Status().StartAsync("Reading", async progress =>
        {
            List<GroupVerdict> verdicts = [];
            foreach (uint group in groups)
            {
                progress.Status = FormattableString.Invariant(
                    $"Reading group {group} ({verdicts.Count + 1} of {groups.Length})");
                verdicts.Add(await CompareAsync(client, group, token));
            }

            return verdicts;
        });

    private static async Task<GroupVerdict> CompareAsync(AdminClient client, uint group, CancellationToken token)
    {
        try
        {
            return GroupVerdict.Of(group, await client.VerifyAsync(group, token));
        }
        catch (AdminException e)
        {
            return new GroupVerdict(group, GroupOutcome.Unknown, 0, [], e.Message);
        }
    }
}
