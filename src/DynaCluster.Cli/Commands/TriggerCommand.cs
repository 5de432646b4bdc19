using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Triggers;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Client.Streams;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna trigger: delivers a table's changes to a handler, like a Lambda event source mapping.</summary>
internal sealed class TriggerCommand(CliContext context)
{
    private const int ConcurrencyDefault = 16;

    private readonly ClusterConnector _connector = new(context) { PrefersHttpPort = true };
    private readonly TriggerOptions _stream = new();
    private readonly Argument<string> _table = new("TABLE") { Description = "Name of a table that has a stream." };

    private readonly Option<Uri?> _url = new("--url")
    {
        Description = "POST each event to this HTTP or HTTPS URL.",
        HelpName = "URL",
        CustomParser = static result =>
        {
            if (!Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out Uri? url)
                || url is not { Scheme: "http" or "https", UserInfo: "" })
            {
                result.AddError("--url must start with http:// or https://. Put credentials in --header-file.");
            }

            return url;
        },
    };

    private readonly Option<string?> _headers = Arguments.Text(
        "--header-file", "FILE", "Send the headers in this file to --url. Each line has the form NAME: VALUE.");

    private readonly Option<string?> _exec = Arguments.Text(
        "--exec", "COMMAND", "Run this shell command for each event, with the event on standard input.");

    private readonly Option<string?> _function = Arguments.Text(
        "--handler", "MODULE.FUNCTION",
        "Run this Node.js or Python Lambda handler from the current directory, for example index.handler. Its AWS SDK "
        + "gets this server as the DynamoDB endpoint.");

    private readonly Option<bool> _wait = Arguments.Flag(
        "--wait",
        "Deliver nothing, but wait until the running trigger of this --name has processed all changes, and exit. Exit "
        + "with 1 after --timeout.");

    private readonly Option<string?> _name = Arguments.Text(
        "--name", "NAME",
        "The name of the trigger and of its checkpoint table. Processes with the same name share the shards, and need "
        + "the same handler and filter. Default: TABLE-trigger.");

    private readonly Option<bool> _takeOver = Arguments.Flag(
        "--take-over",
        "Continue from the checkpoints of another handler or filter with this --name. Its processes stop.");

    private readonly Option<TimeSpan?> _timeout = Arguments.Time(
        "--timeout", "s", "The time limit of one invocation or of --wait, up to 900s. Default: 30s.",
        TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(15));

    private readonly Option<int?> _concurrency = Arguments.Number(
        "--concurrency", "N",
        "The maximum number of concurrent invocations by this process. A shard has at most one. Default: 1 for the "
        + $"URL of a Lambda runtime emulator, otherwise {ConcurrencyDefault}.",
        1, 1000);

    private readonly Option<bool> _partial = Arguments.Flag(
        "--report-batch-item-failures", "Read batchItemFailures from the response and retry from the first failure.");

    private readonly Option<string?> _letterTable = Arguments.Text(
        "--dead-letter-table", "TABLE",
        "The table for records that exceed --max-retries or --max-record-age. Default: NAME-dead-letters.");

    private readonly Option<string?> _letterFile = Arguments.Text(
        "--dead-letter-file", "FILE", "Keep the dead letters in this JSON Lines file instead of a table.");

    private readonly Option<bool> _replay = Arguments.Flag(
        "--replay", "Deliver the dead letters instead of the stream, remove those that succeed, and exit.");

    public Command Create()
    {
        Command command = new(
            "trigger",
            "Deliver a table's changes to a Lambda handler, a URL or a command as AWS Lambda events, at least once and "
            + "in order for each item, until you press Ctrl+C or the stream ends.")
        {
            _table, _function, _url, _exec, _name, _headers, _timeout, _partial, _letterTable, _letterFile, _replay,
            _wait,
        };
        foreach (Option option in _stream.All.Append(_concurrency).Append(_takeOver))
        {
            command.Options.Add(option);
            Arguments.Require(
                command, has => !has(_replay) || !has(option), $"{option.Name} does not apply to --replay. Remove it.");
        }

        foreach (Option option in command.Options.Except([_name, _timeout, _wait]))
        {
            Arguments.Require(
                command, has => !has(_wait) || !has(option), $"{option.Name} does not apply to --wait. Remove it.");
        }

        _connector.AddTo(command);
        Arguments.Require(
            command, has => has(_wait) || new Option[] { _function, _url, _exec }.Count(one => has(one)) == 1,
            "Specify either --url URL or --exec COMMAND or --handler MODULE.FUNCTION.");
        Arguments.Require(command, has => has(_url) || !has(_headers), "--header-file requires --url.");
        Arguments.Require(
            command, has => !has(_letterTable) || !has(_letterFile),
            "Specify either --dead-letter-table or --dead-letter-file.");
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        string table = parsed.GetRequiredValue(_table);
        StreamConsumerOptions trigger =
            new() { Table = table, Application = parsed.GetValue(_name) ?? $"{table}-trigger", Time = context.Time };
        TimeSpan timeout = parsed.GetValue(_timeout) ?? TimeSpan.FromSeconds(30);
        try
        {
            return await (parsed.GetValue(_wait)
                ? WaitAsync(parsed, trigger, timeout, token)
                : DeliverAsync(parsed, trigger, timeout, token));
        }
        catch (DynaException failure) when (failure is ResourceNotFoundException or ValidationException)
        {
            throw new CliException(
                $"{failure.Message.TrimEnd('.')}. Check TABLE, --name and --dead-letter-table with `dyna table list`.",
                failure);
        }
    }

    private async Task<int> WaitAsync(
        ParseResult parsed, StreamConsumerOptions trigger, TimeSpan timeout, CancellationToken token)
    {
        ClusterStatusResponse status = await _connector.ReachAsync(parsed, token);
        await using DynaClient client = await _connector.ConnectAsync(parsed, token);
        TimeSpan staleness = status.Nodes.Count == 1 ? TimeSpan.Zero : Limits.FollowerLagMax;
        await new DeliveryWait(client, trigger, staleness).RunAsync(timeout, token);
        return CliExitCodes.Done;
    }

    private async Task<int> DeliverAsync(
        ParseResult parsed, StreamConsumerOptions trigger, TimeSpan timeout, CancellationToken token)
    {
        (string table, string name) = (trigger.Table, trigger.Application);
        (bool replays, bool isPartial) = (parsed.GetValue(_replay), parsed.GetValue(_partial));
        TriggerSettings settings = _stream.Read(parsed, trigger, isPartial);
        (string? letterFile, string? letterTable) = (parsed.GetValue(_letterFile), parsed.GetValue(_letterTable));
        if (!replays && (letterFile ?? letterTable) is not null
            && settings.Failures is { RetriesMax: null, AgeMax: null })
        {
            throw new CliException("Dead letters require a limit. Add --max-retries or --max-record-age.");
        }

        LambdaRuntime? runtime = parsed.GetValue(_function) is { } function ? new(function, timeout) : null;
        using LambdaTriggerHandler? lambda = runtime is null ? null : new(runtime, context.Output);
        using HttpTriggerHandler? http = parsed.GetValue(_url) is { } url ? new(url, timeout) : null;
        if (parsed.GetValue(_headers) is { } headers)
        {
            http?.AddHeaders(headers);
        }

        using LimitedHandler handler = new(
            (ITriggerHandler?)http ?? (ITriggerHandler?)lambda
                ?? new CommandTriggerHandler(parsed.GetValue(_exec)!, isPartial, context.Time),
            parsed.GetValue(_concurrency) ?? (http is { IsEmulator: true } ? 1 : ConcurrencyDefault),
            timeout, context.Time, token);
        using ProgressLine progress = new(context.Errors, context.Time);
        AwsTarget aws = _connector.AwsTargetOf(parsed, await _connector.ReachAsync(parsed, token));
        if (runtime is not null && lambda is not null)
        {
            runtime.PointAt(aws, name);
            await lambda.CheckAsync(context.Time, token);
        }

        await using DynaClient client = await _connector.ConnectAsync(parsed, token);
        IDeadLetterStore letters = letterFile is null
            ? new DeadLetterTable(client, letterTable ?? $"{name}-dead-letters", $"{table}/{name}", context.Time)
            : new DeadLetterFile(letterFile, $"{table}/{name}", progress);
        if (replays)
        {
            bool isComplete = await new DeadLetterReplay(handler, isPartial, progress).RunAsync(letters, token);
            return isComplete ? CliExitCodes.Done : CliExitCodes.Failed;
        }

        HandlerClaim claim = new(trigger, HandlerOf(parsed), settings.Filter, parsed.GetValue(_takeOver));
        settings = settings with { Consumer = settings.Consumer with { Polling = claim.CheckAsync } };
        await new TriggerRun(client, settings with { AwsOptions = aws.Options }, progress)
            .RunAsync(handler, letters, token);
        return CliExitCodes.Done;
    }

    /// <summary>Many handlers are called index.handler or run.sh, so without --name their directory tells them apart.
    /// </summary>
    private (string Option, string Value) HandlerOf(ParseResult parsed)
    {
        string folder = parsed.GetValue(_name) is null ? Directory.GetCurrentDirectory() : "";
        return parsed.GetValue(_url) is { } url ? (_url.Name, url.AbsoluteUri)
            : parsed.GetValue(_exec) is { } command ? (_exec.Name, $"{folder}/{command}")
            : (_function.Name, $"{folder}/{parsed.GetValue(_function)}");
    }
}
