using System.Text.Json;
using DynaCluster.Chaos.Clients;

namespace DynaCluster.Chaos.Workloads;

/// <summary>Has no clients. At the end, it restores the table of items from the journals of the whole run, and compares
/// the result with the table.</summary>
internal sealed class RestoreWorkload(ClientField field) : IWorkload
{
    private const string Source = ClientField.ItemTable;
    private const string Target = "chaos-restored";
    private const int PollsMax = 900;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public string Name => "restore";

    public int Clients => 0;

    public string Deeds { get; private set; } = "";

    /// <summary>Enables point-in-time recovery, as soon as all nodes have found the archive.</summary>
    public static Task EnableAsync(ClientField field, CancellationToken token) => new RestoreWorkload(field).UntilAsync(
        "UpdateContinuousBackups",
        $$$"""{"TableName":"{{{Source}}}","PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true}}""",
        static _ => true,
        token);

    public Task StepAsync(WorkloadClient client, CancellationToken token) => Task.CompletedTask;

    public async Task<IReadOnlyList<string>> FinishAsync(CancellationToken token)
    {
        try
        {
            HashSet<string> items = await ScanAsync(Source, token);
            Deeds = $"{items.Count} items compared with a point-in-time restore";
            await RestoreAsync(token);
            items.SymmetricExceptWith(await ScanAsync(Target, token));
            return [.. items.Take(10).Select(static item => $"only one of the table and its restore has {item}")];
        }
        catch (InvalidOperationException failure)
        {
            return [failure.Message];
        }
    }

    private async Task RestoreAsync(CancellationToken token)
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        await UntilAsync(
            "DescribeContinuousBackups",
            $$"""{"TableName":"{{Source}}"}""",
            body => body.GetProperty("ContinuousBackupsDescription").GetProperty("PointInTimeRecoveryDescription")
                .GetProperty("LatestRestorableDateTime").GetDouble() > now + 1,
            token);
        Answer begun = await field.InsistAsync(
            "RestoreTableToPointInTime",
            $$"""{"SourceTableName":"{{Source}}","TargetTableName":"{{Target}}","UseLatestRestorableTime":true}""",
            token);
        if (begun.Fate != Fate.Done)
        {
            throw new InvalidOperationException($"RestoreTableToPointInTime failed: {begun.Text}");
        }

        await UntilAsync(
            "DescribeTable",
            $$"""{"TableName":"{{Target}}"}""",
            static body => body.GetProperty("Table").GetProperty("TableStatus").ValueEquals("ACTIVE"),
            token);
    }

    private async Task<HashSet<string>> ScanAsync(string table, CancellationToken token)
    {
        HashSet<string> items = [];
        for (string? start = ""; start is not null;)
        {
            Answer page = await field.InsistAsync(
                "Scan", $$"""{{{start}}"TableName":"{{table}}","ConsistentRead":true}""", token);
            JsonElement found = page.Member("Items") ?? throw new InvalidOperationException($"Scan: {page.Text}");
            items.UnionWith(found.EnumerateArray().Select(static item => item.GetRawText()));
            start = page.Member("LastEvaluatedKey") is { } key ? $"\"ExclusiveStartKey\":{key}," : null;
        }

        return items;
    }

    private async Task UntilAsync(string operation, string body, Func<JsonElement, bool> isSo, CancellationToken token)
    {
        for (int poll = 0; ; poll++)
        {
            Answer answer = await field.InsistAsync(operation, body, token);
            if (answer.Fate == Fate.Done && isSo(answer.Body))
            {
                return;
            }

            if (poll == PollsMax)
            {
                throw new InvalidOperationException($"{operation} still returns {answer.Body}");
            }

            await Task.Delay(s_pause, TimeProvider.System, token);
        }
    }
}
