using System.Text.Json;
using DynaCluster.Cli.Moving;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Client.Streams;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>The settings of a trigger, apart from its handler and its dead-letter store.</summary>
internal sealed record TriggerSettings(
    StreamConsumerOptions Consumer, FailurePolicy Failures, Predicate<JsonElement>? Filter, string? MetricsFile);

/// <summary>Runs the stream consumer of a trigger process and publishes its status.</summary>
internal sealed class TriggerRun(DynaClient client, TriggerSettings settings, ProgressLine progress)
{
    private readonly TriggerStatus _status = new(progress);
    private volatile bool _hasStarted;

    private string Table => settings.Consumer.Table;

    private string Name => settings.Consumer.Application;

    /// <summary>Returns when the token is cancelled, or the stream is disabled and fully delivered.</summary>
    public async Task RunAsync(ITriggerHandler handler, IDeadLetterStore deadLetters, CancellationToken token)
    {
        string arn = await FindStreamAsync(token);
        if (WriteMetrics() is { } problem)
        {
            throw new CliException(problem);
        }

        if (settings.Failures is not { RetriesMax: null, AgeMax: null })
        {
            await deadLetters.CreateAsync(token);
        }

        StreamConsumerOptions options = settings.Consumer with
        {
            Filter = record => IsSelected(record, arn),
            Polled = OnPolled,
            Failed = OnFailed,
            Lost = shard => _status.Report(
                TriggerCounter.Gaps,
                $"Records of {shard} expired before this trigger read them. It continues with the oldest remaining "
                + $"record. Rebuild data that the handler maintains from a Scan of {Table}."),
        };
        BatchDelivery delivery = new(handler, deadLetters, settings.Failures, _status, progress.Time);
        string? latest = arn;
        do
        {
            arn = latest;
            await ShowAsync(new StreamConsumer(client, options, delivery.DeliverAsync).RunAsync(token));
            latest = token.IsCancellationRequested ? arn : await FindLatestAsync(token);
        }
        while (latest is { Length: > 0 } && latest != arn);

        _ = WriteMetrics(); // the final counts; a failure has been reported before
        progress.Say(_status.Line);
        progress.Say(token.IsCancellationRequested ? "Stopped. Run the same command to continue from the checkpoints."
            : latest is null ? "The table was deleted, and its stream is fully read."
            : "The stream is disabled and fully read. If you enable a new stream, run the command again.");
    }

    private async Task ShowAsync(Task consuming)
    {
        while (!consuming.IsCompleted)
        {
            await Task.WhenAny(consuming, Task.Delay(TimeSpan.FromSeconds(1), progress.Time, CancellationToken.None));
            progress.Show(() => _status.Line);
            if (WriteMetrics() is { } failure)
            {
                _status.Report(TriggerCounter.Errors, failure);
            }
        }

        await consuming;
    }

    /// <returns>The ARN of the table's latest stream; null if the table no longer exists.</returns>
    private async Task<string?> FindLatestAsync(CancellationToken token)
    {
        try
        {
            return (await client.DescribeTableAsync(Table, token)).LatestStreamArn;
        }
        catch (ResourceNotFoundException)
        {
            return null;
        }
    }

    private async Task<string> FindStreamAsync(CancellationToken token)
        => (await client.DescribeTableAsync(Table, token)).LatestStreamArn is { Length: > 0 } arn
            ? arn
            : throw new CliException($"{Table} has no stream. Enable one: aws dynamodb update-table --table-name "
                + $"{Table} --stream-specification StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES");

    private bool IsSelected(StreamRecord record, string arn)
    {
        if (settings.Filter is null || settings.Filter(LambdaEvent.RecordOf(record, arn)))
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
