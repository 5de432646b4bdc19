using System.Text.Json;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>Compares the tables, indexes, streams and restored copies with the record.</summary>
internal sealed class DataCheck(AppAccess home, AppAccess other, WriteRecord record)
{
    private const string OfIndex = $",\"IndexName\":\"{Tables.Index}\"";

    /// <summary>A time of the cluster may be this far from the run's own reading of the same moment.</summary>
    private const int SlackMs = 100;

    private readonly StreamMirror[] _mirrors = [new(home, Tables.Orders), new(other, Tables.Orders)];
    private int _restores;

    public long StreamRecords => _mirrors.Sum(static mirror => mirror.Applied);

    public int Restores => _restores;

    private Site Site => home.Fleet.Site;

    /// <summary>Nothing may be written meanwhile. What follows a table asynchronously gets time to catch up.</summary>
    public async Task CheckAllAsync()
    {
        TimeRange now = new(Site.Clock.NowMs + 1, Site.Clock.NowMs + 1);
        Task EventuallyAsync(string place, string table, Func<Task<IEnumerable<JsonElement>>> read)
            => Site.UntilAsync(async ()
                => record.FindDifference(table, await read(), now, sweptMs: now.FromMs) is { } difference
                ? $"{place}: {difference}"
                : null);
        foreach (string table in Tables.All)
        {
            ViolationException.ThrowIfAny(record.FindDifference(table, await home.Caller.ScanAsync(table), now));
        }

        await EventuallyAsync("TTL", Tables.Sessions, async () => await home.Caller.ScanAsync(Tables.Sessions));
        await EventuallyAsync("The GSI", Tables.Queue, async () => await home.Caller.ScanAsync(Tables.Queue, OfIndex));
        await EventuallyAsync("The vector index", Tables.Notes, () => SearchAllAsync(home.Caller, Tables.Notes));
        await EventuallyAsync("The replica", Tables.Orders, async () => await other.Caller.ScanAsync(Tables.Orders));
        foreach ((AppAccess region, StreamMirror mirror) in new[] { home, other }.Zip(_mirrors))
        {
            await EventuallyAsync(
                $"The GSI in {region.Fleet.Region}", Tables.Orders,
                async () => await region.Caller.ScanAsync(Tables.Orders, OfIndex));
            await EventuallyAsync($"The stream in {region.Fleet.Region}", Tables.Orders, async () =>
            {
                await mirror.ReadAsync();
                return mirror.Items;
            });
        }
    }

    /// <param name="source">The table from which the copy was restored.</param>
    public async Task CheckRestoredAsync(Caller caller, string source, string copy, long timeMs)
    {
        string restore = $"The restore of {source} as of {DateTimeOffset.FromUnixTimeMilliseconds(timeMs):O}";
        List<JsonElement> items = await caller.ScanAsync(copy);
        string? difference = record.FindDifference(source, items, new TimeRange(timeMs - SlackMs, timeMs + SlackMs))
            ?? (source == Tables.Accounts && items.Sum(static one => Items.Number(one.GetProperty("balance"))) != 0
                ? "It has a part of a transaction."
                : null);
        ViolationException.ThrowIfAny(difference is null ? null : $"{restore}: {difference}");
        if (source is Tables.Orders or Tables.Queue or Tables.Notes)
        {
            string[] digests = [.. items.Select(WriteRecord.DigestOf).Order()];
            await Site.UntilAsync(async () =>
                (source == Tables.Notes ? await SearchAllAsync(caller, copy) : await caller.ScanAsync(copy, OfIndex))
                    .Select(WriteRecord.DigestOf).Order().SequenceEqual(digests)
                    ? null
                    : $"{restore}: Its index differs from its items.");
        }

        Interlocked.Increment(ref _restores);
    }

    /// <summary>The table has fewer items than a search can return. A search writes the element 1 as 1.0.</summary>
    private static async Task<IEnumerable<JsonElement>> SearchAllAsync(Caller caller, string table)
        => (await caller.CallAsync("SearchVectors", $$"""
            {"TableName":"{{table}}","IndexName":"{{Tables.VectorIndex}}","TopK":100,
             "SearchVector":[{{string.Join(',', Enumerable.Repeat("{\"N\":\"1\"}", Tables.Dimensions))}}],
             "ProjectionExpression":"pk, v, meaning"}
            """)).GetProperty("SearchResults").EnumerateArray()
            .Select(static one => JsonElement.Parse($"{one.GetProperty("Item")}".Replace(".0\"", "\"")));
}
