using DynaCluster.Node.Kinesis;

namespace DynaCluster.Simulation.Networks;

/// <summary>One process's way to a stream that is slow, rejects single records and loses responses.</summary>
/// <param name="stream">The records that the stream has stored.</param>
public sealed class SimulatedKinesis(List<KinesisRecord> stream, TimeProvider time, Random random) : IKinesisEndpoint
{
    private const int RecordBytesMax = 2 * 1024 * 1024;

    public required Func<bool> IsDown { get; init; }

    public Task<string?> CheckAsync(string streamArn, CancellationToken token) => Task.FromResult<string?>(null);

    public Task<int?> FindRecordLimitAsync(string streamArn, CancellationToken token)
        => Task.FromResult<int?>(IsDown() ? null : RecordBytesMax);

    public async Task<string?> PutAsync(string streamArn, List<KinesisRecord> records, CancellationToken token)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(random.Next(random.Next(8) == 0 ? 2000 : 20)), time, token);
        KinesisRecord[] accepted = [.. records.Where(_ => !IsDown() && random.Next(5) > 0)];
        stream.AddRange(accepted);
        if (random.Next(8) == 0)
        {
            return "The response was lost.";
        }

        records.RemoveAll(accepted.Contains);
        return records.Count > 0 ? "The stream is throttled." : null;
    }
}
