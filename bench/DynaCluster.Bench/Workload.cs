namespace DynaCluster.Bench;

/// <summary>What the load client sends.</summary>
/// <param name="Name">get, strong-get, put, put-changed, query, scan or transact: see load.lua.</param>
/// <param name="Pool">How many different requests; the client picks among them.</param>
internal sealed record Workload(
    string Name, int Connections, int Keys = 100_000, int ItemBytes = 1024, int Pool = 5000)
{
    /// <summary>For each endpoint a file with the numbers of the keys that are asked there; empty: any key
    /// anywhere.</summary>
    public IReadOnlyList<string> KeyFiles { get; init; } = [];

    /// <summary>A file with whole requests, a zero byte behind each, to be sent in place of made ones.</summary>
    public string RequestFile { get; init; } = "";

    /// <summary>The file's requests are dealt out to the endpoints, and each sends its share in order.</summary>
    public bool IsInOrder { get; init; }
}
