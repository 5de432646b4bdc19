using DynaCluster.Bench.Production;

namespace DynaCluster.Bench.Clusters;

/// <summary>Compares transactions of two puts with and without a <c>ClientRequestToken</c>.</summary>
internal sealed class TokenCost(int pairs, int seconds)
{
    private const int Groups = 4;
    private const int Keys = 8000;
    private static readonly string s_filling = new('x', 1000);

    public async Task RunAsync()
    {
        await using LoadedTrio trio = await LoadedTrio.StartAsync(Groups);
        await Dataset.LoadItemsAsync(trio.Target, Keys, itemBytes: 1024);
        using NodeConnections nodes = new(trio.Target);
        int[][] keys = [.. Enumerable.Range(0, Keys).GroupBy(trio.GroupOf).Select(static group => group.ToArray())];
        foreach ((string name, int step) in new[] { ("within one group", 0), ("across two groups", 1) })
        {
            string Put(int group, int place) => $$"""
                {"Put":{"TableName":"items","Item":{"v":{"S":"{{s_filling}}"},
                 "pk":{"S":"{{Dataset.Key(keys[group % Groups][place % keys[group % Groups].Length])}}"} } } }
                """;
            string Items(int number)
                => Put(number, number / Groups * 2) + "," + Put(number + step, number / Groups * 2 + 1);
            foreach (int clients in new[] { RatedLoad.InFlight, 1 })
            {
                Side SideOf(string side, Func<string> token) => new(side, time => new RatedLoad(
                    () => trio.Target.Cpu,
                    number => nodes.CallAsync(
                        number, "TransactWriteItems", $$"""{ {{token()}}"TransactItems":[{{Items(number)}}]}"""))
                {
                    Clients = clients,
                }.RunAsync(rate: 0, time));
                PairedRuns runs = await PairedRuns.AlternateAsync(
                    SideOf("without a token", static () => ""),
                    SideOf("with a token", static () => $"\"ClientRequestToken\":\"{Guid.NewGuid()}\","),
                    pairs, seconds);
                string latencies = runs.Describe("p50", "ms", static run => run.P50Milliseconds);
                Console.WriteLine($"{name}, {clients} at a time: {latencies}; {runs.Costs}");
            }
        }
    }
}
