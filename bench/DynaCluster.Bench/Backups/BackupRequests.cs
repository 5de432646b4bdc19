using System.Diagnostics;
using System.Text.Json;

namespace DynaCluster.Bench.Backups;

/// <summary>The requests that the parts of the backup benchmark send to one server.</summary>
internal sealed class BackupRequests(HttpClient http, Target target)
{
    private const string Table = BackupDataset.Table;

    private static readonly TimeSpan s_timeout = TimeSpan.FromHours(1);

    public static TimeSpan PollInterval { get; } = TimeSpan.FromMilliseconds(50);

    public static async Task WaitUntilAsync(string expectation, Func<Task<bool>> condition)
    {
        long begun = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(begun) > s_timeout)
            {
                throw new TimeoutException($"Timed out while waiting until {expectation}.");
            }

            await Task.Delay(PollInterval);
        }
    }

    public async Task<JsonElement> SendAsync(string operation, string body)
        => JsonSerializer.Deserialize<JsonElement>(await Dataset.SendAsync(http, target, operation, body));

    /// <summary>Creates a backup of the table and waits until it is available.</summary>
    /// <returns>The ARN, and the timestamps of the request and of the last moment when the job was known to be open.
    /// </returns>
    public async Task<(string Arn, long From, long To)> BackUpAsync()
    {
        long begun = Stopwatch.GetTimestamp();
        JsonElement created = await SendAsync("CreateBackup", $$"""{"TableName":"{{Table}}","BackupName":"bench"}""");
        long lastOpen = Stopwatch.GetTimestamp();
        string arn = created.GetProperty("BackupDetails").GetProperty("BackupArn").ToString();
        await WaitUntilAsync("the backup is available", async () =>
        {
            long sent = Stopwatch.GetTimestamp();
            bool isAvailable = await IsAvailableAsync(arn);
            lastOpen = isAvailable ? lastOpen : sent;
            return isAvailable;
        });
        return (arn, begun, lastOpen);
    }

    public async Task<bool> IsAvailableAsync(string arn)
    {
        JsonElement response = await SendAsync("DescribeBackup", $$"""{"BackupArn":"{{arn}}"}""");
        JsonElement details = response.GetProperty("BackupDescription").GetProperty("BackupDetails");
        return details.GetProperty("BackupStatus").ToString() switch
        {
            "AVAILABLE" => true,
            "CREATING" => false,
            _ => throw new InvalidOperationException($"The backup {arn} failed."),
        };
    }

    /// <summary>Restores the table and waits until it is active.</summary>
    public async Task RestoreAsync(string arn)
    {
        await SendAsync("RestoreTableFromBackup", $$"""{"TargetTableName":"{{Table}}","BackupArn":"{{arn}}"}""");
        await WaitForRestoreAsync();
    }

    public async Task WaitForRestoreAsync()
    {
        await WaitUntilAsync("the restored table is active", async () =>
        {
            JsonElement response = await SendAsync("DescribeTable", $$"""{"TableName":"{{Table}}"}""");
            return response.GetProperty("Table").GetProperty("TableStatus").ValueEquals("ACTIVE");
        });
    }

    public async Task DeleteTableAsync()
    {
        await SendAsync("DeleteTable", $$"""{"TableName":"{{Table}}"}""");
        await WaitUntilAsync("the table is deleted", async () =>
            (await SendAsync("ListTables", "{}")).GetProperty("TableNames").GetArrayLength() == 0);
    }

    public async Task<long> CountItemsAsync()
    {
        long count = 0;
        string start = "";
        while (true)
        {
            JsonElement page = await SendAsync(
                "Scan", $"{{\"TableName\":\"{Table}\"{start},\"Select\":\"COUNT\",\"ConsistentRead\":true}}");
            count += page.GetProperty("Count").GetInt64();
            if (!page.TryGetProperty("LastEvaluatedKey", out JsonElement key))
            {
                return count;
            }

            start = ",\"ExclusiveStartKey\":" + key.GetRawText();
        }
    }
}
