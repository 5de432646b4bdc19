using System.Text.RegularExpressions;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using Amazon.Runtime;
using DynaCluster.Archive.Aws;
using DynaCluster.Model;
using DynaCluster.Node.Kinesis;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Composition;

/// <summary>
/// The client for --kinesis-endpoint. Requests carry only a stream's name, because the SDK can derive an address from
/// an ARN. Thread-safe.
/// </summary>
internal sealed partial class KinesisClient : IKinesisEndpoint, IDisposable
{
    /// <summary>The time limit of one request to the endpoint.</summary>
    private static readonly TimeSpan s_kinesisCallDuration = TimeSpan.FromSeconds(10);

    private const int ReasonLengthMax = 500;
    private const int CheckAttempts = 3;

    private readonly AmazonKinesisClient _client;

    /// <exception cref="StartRefusedException">There are no usable credentials.</exception>
    public KinesisClient(KinesisOptions options)
    {
        AmazonKinesisConfig config = new() { ServiceURL = options.Endpoint, AuthenticationRegion = options.Region };
        ServerCredentials.Configure(config);
        (config.MaxErrorRetry, config.AllowAutoRedirect) = (0, false); // the senders retry
        ServerCredentials credentials =
            new("Kinesis", options.Region, s_kinesisCallDuration, AwsSettings.Variable);
        try
        {
            _client = new AmazonKinesisClient(credentials.CreateProvider(options.UsesInstanceCredentials), config);
        }
        catch (IOException failure)
        {
            throw StartRefusedException.WrongOptions(failure.Message);
        }
    }

    public async Task<string?> CheckAsync(string streamArn, CancellationToken token)
    {
        if (NameOf(streamArn) is not { Length: > 0 } name)
        {
            return "StreamArn must have the form arn:aws:kinesis:REGION:ACCOUNT:stream/NAME.";
        }

        for (int attempt = 1; ; attempt++)
        {
            string? problem = await CallAsync(async limit =>
            {
                StreamDescriptionSummary stream =
                    (await _client.DescribeStreamSummaryAsync(new() { StreamName = name }, limit).WaitAsync(limit))
                    .StreamDescriptionSummary;
                return stream.StreamARN != streamArn ? $"The stream's ARN is {stream.StreamARN}."
                    : stream.StreamStatus == StreamStatus.DELETING ? "The stream is being deleted."
                    : null;
            }, token);
            if (problem is null || attempt == CheckAttempts)
            {
                return problem is null
                    ? null
                    : $"Cannot use the stream {name}. Correct the cause, then enable the destination again: {problem}";
            }

            await Task.Delay(attempt * TimeSpan.FromMilliseconds(200), TimeProvider.System, token);
        }
    }

    public async Task<int?> FindRecordLimitAsync(string streamArn, CancellationToken token)
    {
        int? bytes = null;
        await CallAsync(async limit =>
        {
            DescribeStreamSummaryResponse response = await _client
                .DescribeStreamSummaryAsync(new() { StreamName = NameOf(streamArn) }, limit).WaitAsync(limit);
            bytes = Math.Max(
                Limits.KinesisRecordBytesDefault, 1024 * (response.StreamDescriptionSummary.MaxRecordSizeInKiB ?? 0));
            return null;
        }, token);
        return bytes;
    }

    public Task<string?> PutAsync(string streamArn, List<KinesisRecord> records, CancellationToken token)
        => CallAsync(async limit =>
        {
            PutRecordsRequest request = new()
            {
                StreamName = NameOf(streamArn),
                Records = records.ConvertAll(static record => new PutRecordsRequestEntry
                {
                    PartitionKey = record.PartitionKey,
                    Data = new MemoryStream(record.Data),
                }),
            };
            List<PutRecordsResultEntry>? results =
                (await _client.PutRecordsAsync(request, limit).WaitAsync(limit)).Records;
            if (results?.Count != records.Count)
            {
                return "The response does not have a result for each record.";
            }

            static bool IsRejected(PutRecordsResultEntry result) => string.IsNullOrEmpty(result.SequenceNumber);
            KinesisRecord[] rejected = [.. records.Where((_, at) => IsRejected(results[at]))];
            records.Clear();
            records.AddRange(rejected);
            return results.Find(IsRejected) is { } first ? $"{first.ErrorCode}: {first.ErrorMessage}" : null;
        }, token);

    public void Dispose() => _client.Dispose();

    private static string NameOf(string streamArn) => StreamArn().Match(streamArn).Groups[1].Value;

    /// <summary>Runs a call within its time limit, and turns every failure into a reason.</summary>
    private static async Task<string?> CallAsync(Func<CancellationToken, Task<string?>> call, CancellationToken token)
    {
        using CancellationTokenSource late = new(s_kinesisCallDuration, TimeProvider.System);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        string? reason;
        try
        {
            reason = await call(either.Token);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            token.ThrowIfCancellationRequested();
            reason = late.IsCancellationRequested ? "The Kinesis endpoint did not respond in time."
                : failure is ProcessAWSCredentialException ? "The profile's credential_process failed."
                : failure.Message;
        }

        return reason?[..Math.Min(reason.Length, ReasonLengthMax)];
    }

    [GeneratedRegex(@"^arn:aws[a-z-]*:kinesis:[a-z0-9-]+:[0-9]{12}:stream/([a-zA-Z0-9_.-]{1,128})\z")]
    private static partial Regex StreamArn();
}
