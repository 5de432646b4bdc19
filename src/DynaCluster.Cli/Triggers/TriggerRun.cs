using System.Globalization;
using DynaCluster.Cli.Moving;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Client.Streams;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>The settings of a trigger, apart from its handler and its dead-letter store.</summary>
internal sealed record TriggerSettings(
    StreamConsumerOptions Consumer, FailurePolicy Failures, RecordFilter? Filter, string? MetricsFile)
{
    /// <summary>The options with which the AWS CLI reaches the same server, for commands in messages.</summary>
    public string AwsOptions { get; init; } = "";
}

/// <summary>Runs the stream consumer of a trigger process and publishes its status.</summary>
internal sealed class TriggerRun(DynaClient client, TriggerSettings settings, ProgressLine progress)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);

    /// <summary>A reset deletes the table and its checkpoints within this time of each other.</summary>
    private static readonly TimeSpan s_resetDuration = TimeSpan.FromSeconds(2);

    private readonly TriggerStatus _status = new(progress);
    private volatile bool _hasStarted;

    private string Table => settings.Consumer.Table;

    private string Name => settings.Consumer.Application;

    /// <summary>Returns when the token is cancelled, or the stream is disabled and fully delivered.</summary>
    public async Task RunAsync(ITriggerHandler handler, IDeadLetterStore deadLetters, CancellationToken token)
    {
        TableDescription table = await FindStreamAsync(token);
        if (WriteMetrics() is { } problem)
        {
            throw new CliException(problem);
        }

        foreach (string warning in settings.Filter?.FindImpossible(table) ?? [])
        {
            progress.Say($"Warning: {warning} The trigger passes over the changes that do not match.");
        }

        await WarnOfEarlyStartAsync(table, token);
        StreamConsumerOptions options = settings.Consumer with
        {
            IsTrigger = true,
            Filter = record => IsSelected(record, table.LatestStreamArn),
            Polled = OnPolled,
            Failed = OnFailed,
            Lost = shard => _status.Report(
                TriggerCounter.Gaps,
                $"Records of {shard} expired before this trigger read them. It continues with the oldest remaining "
                + $"record. Rebuild data that the handler maintains from a Scan of {Table}."),
        };
        BatchDelivery delivery = new(handler, deadLetters, settings.Failures, _status, progress.Time);
        string ending = "Stopped. Run the same command to continue from the checkpoints.";
        try
        {
            while (true)
            {
                TableDescription? next =
                    await FindNextAsync(table, await ConsumeAsync(options, delivery, deadLetters, token), token);
                if (next is null || next.LatestStreamArn == table.LatestStreamArn)
                {
                    ending = next is null
                        ? "The table was deleted, and its stream is fully read."
                        : "The stream is disabled and fully read. If you enable a new stream, run the command again.";
                    break;
                }

                options = options with { FromHorizon = options.FromHorizon || next.TableId != table.TableId };
                table = next;
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // The checkpoints are stored.
        }

        _ = WriteMetrics(); // the final counts; a failure has been reported before
        progress.Say(_status.Line);
        progress.Say(ending);
    }

    /// <returns>Null at the end of the stream; otherwise why a table that the trigger was using is missing.</returns>
    private async Task<ResourceNotFoundException?> ConsumeAsync(
        StreamConsumerOptions options, BatchDelivery delivery, IDeadLetterStore deadLetters, CancellationToken token)
    {
        try
        {
            if (settings.Failures is not { RetriesMax: null, AgeMax: null })
            {
                await deadLetters.CreateAsync(token);
            }

            await TriggerTables.CreateAsync(client, Name, LeaseTable.Key, TriggerTag.Checkpoints, token);
            await ShowAsync(new StreamConsumer(client, options, delivery.DeliverAsync).RunAsync(token));
            token.ThrowIfCancellationRequested();
            return null;
        }
        catch (ResourceNotFoundException missing) when (_hasStarted)
        {
            return missing;
        }
    }

    /// <summary>A reset of a test server deletes both the table and the checkpoints. The trigger then waits until the
    /// table is created again.</summary>
    /// <returns>The table as it is now; null if it was deleted.</returns>
    private async Task<TableDescription?> FindNextAsync(
        TableDescription read, ResourceNotFoundException? missing, CancellationToken token)
    {
        bool wasReset = false;
        for (long begun = progress.Time.GetTimestamp(); ; await Task.Delay(s_poll, progress.Time, token))
        {
            TableDescription? now = await TriggerTables.FindAsync(client, Table, token);
            if (now is { LatestStreamArn: [_, ..] arn } && (arn != read.LatestStreamArn || missing is null))
            {
                return now;
            }

            if (!wasReset && now?.TableId != read.TableId && await TriggerTables.FindAsync(client, Name, token) is null)
            {
                wasReset = true;
                progress.Say($"{Table} and its checkpoints were deleted. Waiting for a new {Table} with a stream.");
            }

            if (!wasReset && progress.Time.GetElapsedTime(begun) > s_resetDuration)
            {
                return missing is null ? null : throw missing;
            }
        }
    }

    private async Task ShowAsync(Task consuming)
    {
        while (!consuming.IsCompleted)
        {
            await consuming.EndsWithinAsync(TimeSpan.FromSeconds(1), progress.Time);
            progress.Show(() => _status.Line);
            if (WriteMetrics() is { } failure)
            {
                _status.Report(TriggerCounter.Errors, failure);
            }
        }

        await consuming;
    }

    private async Task<TableDescription> FindStreamAsync(CancellationToken token)
        => await client.DescribeTableAsync(Table, token) is { LatestStreamArn.Length: > 0 } table
            ? table
            : throw new CliException($"{Table} has no stream. Enable one: aws dynamodb update-table --table-name "
                + $"{Table} --stream-specification StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES "
                + settings.AwsOptions);

    private async Task WarnOfEarlyStartAsync(TableDescription table, CancellationToken token)
    {
        if (settings.Consumer.FromTime is not { } from)
        {
            return;
        }

        DateTimeOffset enabled = DateTimeOffset.Parse(
            table.LatestStreamLabel, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        uint hours = await StreamRetentionTag.ReadAsync(client, table, token) ?? StreamRetention.DefaultHours;
        DateTimeOffset retained = progress.Time.GetUtcNow().AddHours(-hours);
        DateTimeOffset oldest = enabled > retained ? enabled : retained;
        if (from < oldest)
        {
            progress.Say(
                $"Warning: the stream of {Table} has no changes from before {oldest:u}. If the handler needs earlier "
                + "ones, rebuild its data from a Scan.");
        }
    }

    private bool IsSelected(StreamRecord record, string arn)
    {
        if (settings.Filter is null || settings.Filter.Matches(LambdaEvent.RecordOf(record, arn)))
        {
            return true;
        }

        _status.Count(TriggerCounter.Filtered);
        return false;
    }

    private void OnPolled(int shards)
    {
        _status.Shards = shards;
        if (!_hasStarted)
        {
            _hasStarted = true;
            progress.Say($"Delivering the changes of {Table}. Processes with --name {Name} share its shards.");
        }
    }

    /// <summary>A wrong setup ends the command at its start. Later failures are retried until they are fixed.</summary>
    private void OnFailed(Exception failure)
    {
        if (!_hasStarted && failure is ValidationException or DynaException { Name: "AccessDeniedException" })
        {
            throw new CliException(
                $"Cannot start the trigger: {failure.Message.TrimEnd('.')}. " + (failure is ValidationException
                    ? $"If {Name} is not a checkpoint table, choose another --name."
                    : "Allow this action in the user's policy."),
                failure);
        }

        if (failure is ResourceNotFoundException)
        {
            return; // the next poll of the shards finds that too, and then waits for a reset or ends the command
        }

        _status.Report(
            TriggerCounter.Errors,
            $"A request to the cluster failed and is retried. If this lasts, check `dyna status`. {failure.Message}");
    }

    /// <returns>The failure, if any.</returns>
    private string? WriteMetrics()
    {
        try
        {
            if (settings.MetricsFile is { } file)
            {
                File.WriteAllText(file + ".new", _status.Metrics(
                    $"table=\"{Table}\",trigger=\"{Name}\",worker=\"{settings.Consumer.Worker}\""));
                File.Move(file + ".new", file, overwrite: true);
            }

            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"{failure.Message} Put --metrics-file in a writable directory.";
        }
    }
}
