namespace DynaCluster.Node.Kinesis;

/// <summary>The Kinesis-compatible service that the operator has configured. Every call has a time limit.</summary>
public interface IKinesisEndpoint
{
    /// <returns>Null if the stream can take records; otherwise the reason, for the table's owner.</returns>
    Task<string?> CheckAsync(string streamArn, CancellationToken token);

    /// <returns>The size of the largest record that the stream accepts; null if the stream did not respond.</returns>
    Task<int?> FindRecordLimitAsync(string streamArn, CancellationToken token);

    /// <summary>Makes one attempt, and removes the records that the stream has accepted from the list.</summary>
    /// <returns>Null if it accepted all; otherwise the reason, for the operator.</returns>
    Task<string?> PutAsync(string streamArn, List<KinesisRecord> records, CancellationToken token);
}

/// <param name="Data">UTF-8 JSON.</param>
public sealed record KinesisRecord(string PartitionKey, byte[] Data)
{
    /// <summary>The size that Kinesis compares with its limit.</summary>
    public int Bytes => PartitionKey.Length + Data.Length;
}
