using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna region: the other regions of a cluster.</summary>
internal static class RegionCommands
{
    private const int KeysDefault = 20;

    private static readonly TimeSpan s_watchPause = TimeSpan.FromSeconds(1);

    public static Command Create(CliContext context) => new("region", "Connect regions and check their replication.")
    {
        Add(context),
        Invite(context),
        new RejoinCommand(context).Create(),
        Remove(context),
        Status(context),
        Verify(context),
    };

    internal static int ExitCodeOf(VerifyTableResponse compared)
        => compared.Differing > 0 ? CliExitCodes.Failed : CliExitCodes.Done;

    private static Command Add(CliContext context)
    {
        Argument<string> name = new("NAME")
        {
            Description = "Name of the other region, as given to its servers with --region.",
        };
        Option<string> endpoints = new("--endpoints")
        {
            Description = "Comma-separated gRPC addresses of the other region's nodes. Required unless you use "
                + "--invite.",
            HelpName = "HOST:GRPCPORT,...",
        };
        Option<string> invitation = new("--invite")
        {
            Description = "Token that `dyna region invite` printed in the other region. The token includes that "
                + "region's endpoints. Use - to read it from standard input.",
            HelpName = "TOKEN",
        };
        endpoints.Validators.Add(Endpoint.Check);
        ClusterConnector connector = new(context);
        Command command = new(
            "add",
            "Connect this region and another region in both directions, so that they can share global tables.")
        {
            name, endpoints, invitation,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(endpoints) is null && result.GetResult(invitation) is null)
            {
                result.AddError("Option '--endpoints' or '--invite' is required.");
            }
        });
        connector.AddTo(command, hasRegion: false);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
            IEnumerable<string> said = (parsed.GetValue(endpoints)?.Split(',') ?? []).Select(Endpoint.Find)!; // checked
            AddRegionResponse response = parsed.GetValue(invitation) is { } text
                ? await client.AcceptInvitationAsync(
                    parsed.GetRequiredValue(name), text == "-" ? await Console.In.ReadToEndAsync(token) : text, said,
                    token)
                : await client.AddRegionAsync(parsed.GetRequiredValue(name), said, token);
            context.WriteLine(
                $"This region is now connected to {response.Region.Name}. Use UpdateTable to "
                + (response.Region.StretchZones.Count > 0
                    ? "make a table strongly consistent."
                    : "add a replica of a table there."));
            if (response.Region.StretchZones.Count == 0)
            {
                context.Errors.WriteLine(
                    $"Warning: an application that uses this region's endpoint but signs for {response.Region.Name}, "
                    + "or the reverse, is rejected from feature level 28 on. Correct its region, or start nodes with "
                    + "--accept-other-regions. The nodes log such requests as SignedForOtherRegion.");
            }

            return ListRemaining(context, response.Notes);
        });
        return command;
    }

    private static Command Invite(CliContext context)
    {
        ClusterConnector connector = new(context);
        Command command = new(
            "invite",
            "Print a token with which a region that has a different certificate authority (CA) can connect to this "
            + "region. Pass the token to `dyna region add --invite` there. It is secret, and valid for one use within "
            + "one hour.");
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
            string own = (await client.RegionStatusAsync(token)).Own.Name;
            context.WriteLine(await client.InviteRegionAsync(token));
            context.Errors.WriteLine(
                "Keep this token secret. It is valid for one use within one hour. In the other region, run: dyna "
                + $"region add {own} --invite TOKEN");
            return CliExitCodes.Done;
        });
        return command;
    }

    private static Command Remove(CliContext context)
    {
        Argument<string> name = new("NAME")
        {
            Description = "Name of the other region. Unless you use --lost, no table may still have a replica there.",
        };
        Option<bool> lost = new("--lost")
        {
            Description = "Declare the region's data permanently lost, and also remove its replicas from all tables. "
                + "The command is rejected while any region can reach it. If it returns, it keeps its replicas as "
                + "independent tables.",
        };
        Option<bool> incomplete = new("--accept-incomplete")
        {
            Description = "With --lost: if this region's replica of a table was still being copied from the lost "
                + "region, make it usable with the items that have arrived.",
        };
        ClusterConnector connector = new(context);
        Command command = new("remove", "Disconnect this region and another region from each other.")
        {
            name, lost, incomplete,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(incomplete) && !result.GetValue(lost))
            {
                result.AddError("--accept-incomplete requires --lost.");
            }
        });
        connector.AddTo(command, hasRegion: false);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
            string region = parsed.GetRequiredValue(name);
            RemoveRegionRequest request =
                new() { Name = region, Lost = parsed.GetValue(lost), AcceptsIncomplete = parsed.GetValue(incomplete) };
            RemoveRegionResponse response = await client.RemoveRegionAsync(request, token);
            context.WriteLine($"Removed the region {region}.");
            foreach (string warning in response.Warnings)
            {
                context.Errors.WriteLine(warning);
            }

            return ListRemaining(context, response.Notes);
        });
        return command;
    }

    private static Command Status(CliContext context)
    {
        Option<bool> json = new("--json") { Description = "Print the result as JSON. Later versions only add fields." };
        Option<bool> watch = new("--watch") { Description = "Refresh the status every second until you press Ctrl+C." };
        Option<bool> groups = new("--groups")
        {
            Description = "Show one row for each table and partition group. Default: one row for each table.",
        };
        Option<bool> check = Arguments.Flag(
            "--check",
            $"Print only the problems and set the exit code: {CliExitCodes.Unwritable} if a global table rejects "
            + $"writes in this region or no replicator responds, and {CliExitCodes.Failed} if a region is unreachable "
            + "or the stretch cluster lacks one.");
        ClusterConnector connector = new(context);
        Command command = new(
            "status",
            "Show the backlog and the current and recent lag of the replication from this region to each other region.")
        {
            json, watch, groups, check,
        };
        connector.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(watch) && (result.GetValue(json) || result.GetValue(check)))
            {
                result.AddError("--watch cannot be combined with --json or --check.");
            }
        });
        command.SetAction(async (parsed, token) =>
        {
            (bool isDetailed, bool checks) = (parsed.GetValue(groups), parsed.GetValue(check));
            if (!parsed.GetValue(watch))
            {
                return await ShowAsync(
                    context, () => AskAsync(connector, parsed, token), parsed.GetValue(json), isDetailed, checks);
            }

            async Task<RegionsReport> ReadAsync() => RegionsReport.Of(await AskAsync(connector, parsed, token));
            await WatchAsync(context, await ReadAsync(), isDetailed, ReadAsync, token);
            return CliExitCodes.Done;
        });
        return command;
    }

    private static async Task<int> ShowAsync(
        CliContext context, Func<Task<RegionStatusResponse>> ask, bool isJson, bool isDetailed, bool checks)
    {
        RegionStatusResponse status;
        try
        {
            status = await ask();
        }
        catch (Exception e) when (checks && e is AdminException or CliException)
        {
            context.Errors.WriteLine("dyna: " + e.Message);
            return CliExitCodes.Unwritable;
        }

        if (isJson)
        {
            context.WriteLine(RegionsReport.Of(status).ToJson());
        }
        else if (!checks)
        {
            context.Console.Write(RegionView.Of(RegionsReport.Of(status), isDetailed));
        }

        if (checks)
        {
            return RegionHealth.Check(isJson ? context.Errors : context.Output, status);
        }

        RegionHealth.WarnOfStoppedTables(context, status);
        return CliExitCodes.Done;
    }

    private static Command Verify(CliContext context)
    {
        Argument<string> table = new("TABLE")
        {
            Description = "Name of a global table that has a replica in the other region.",
        };
        Option<string> region = new("--region")
        {
            Description = "Name of the region to compare with.",
            HelpName = "NAME",
            Required = true,
        };
        Option<int?> keys = Arguments.Number(
            "--keys", "N", $"Maximum number of differing keys to list. Default: {KeysDefault}.", 0, int.MaxValue);
        ClusterConnector connector = new(context);
        Command command = new(
            "verify",
            "Compare a table with its replica in another region, item by item, and list the keys that still differ "
            + $"when they are checked again. The exit code is 0 if no item differs and {CliExitCodes.Failed} "
            + "otherwise.")
        {
            table, region, keys,
        };
        connector.AddTo(command, hasRegion: false);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
            VerifyTableResponse compared = await context.Console.Status().StartAsync("Comparing", _
                => client.VerifyTableAsync(
                    parsed.GetRequiredValue(table), parsed.GetRequiredValue(region),
                    parsed.GetValue(keys) ?? KeysDefault, token));
            if (compared.Keys.Count > 0)
            {
                context.Console.Write(RegionView.Differences(compared, parsed.GetRequiredValue(region)));
            }

            context.WriteLine(RegionView.Sum(compared));
            return ExitCodeOf(compared);
        });
        return command;
    }

    private static async Task<RegionStatusResponse> AskAsync(
        ClusterConnector connector, ParseResult parsed, CancellationToken token)
    {
        using AdminClient client = await connector.OpenReplicatorAsync(parsed, token);
        return await client.RegionStatusAsync(token);
    }

    private static Task WatchAsync(
        CliContext context, RegionsReport first, bool isDetailed, Func<Task<RegionsReport>> next,
        CancellationToken token)
        => context.Console.Live(RegionView.Of(first, isDetailed)).StartAsync(async live =>
        {
            while (true)
            {
                await Task.Delay(s_watchPause, context.Time, token);
                try
                {
                    live.UpdateTarget(RegionView.Of(await next(), isDetailed));
                }
                catch (AdminException)
                {
                    // What was shown stays until somebody answers again.
                }
            }
        });

    private static int ListRemaining(CliContext context, RepeatedField<string> notes)
    {
        foreach (string note in notes)
        {
            context.WriteLine(note);
        }

        return notes.Count == 0 ? CliExitCodes.Done : CliExitCodes.Failed;
    }
}
