using System.Globalization;

namespace DynaCluster.Cli.Bench;

internal enum LoadOperation
{
    Get,

    /// <summary>A PutItem that replaces an item.</summary>
    Put,

    /// <summary>An UpdateItem of one of the ten fields.</summary>
    Update,

    /// <summary>A PutItem with a new key.</summary>
    Insert,

    /// <summary>A Query of up to 100 items, from a key on. It needs a table with a sort key.</summary>
    Query,

    /// <summary>A Scan of up to 100 items, from a key on.</summary>
    Scan,

    /// <summary>A GetItem and then an UpdateItem of the same key, timed as one operation.</summary>
    ReadModifyWrite,
}

internal enum KeyDistribution
{
    Uniform,

    /// <summary>A few keys, scattered over the table, get most requests.</summary>
    Zipfian,

    /// <summary>The most recently inserted keys get most requests.</summary>
    Latest,
}

/// <summary>The operations of a load, and how it chooses their keys.</summary>
/// <param name="Weights">Positive, and in any unit.</param>
internal sealed record LoadMix(params (LoadOperation Operation, int Weight)[] Weights)
{
    private const int WeightMax = 1_000_000;

    private static readonly string[] s_names = ["get", "put", "update", "insert", "query", "scan", "read-modify-write"];

    /// <summary>YCSB's core workloads, by their lowercase letters.</summary>
    public static IReadOnlyDictionary<string, LoadMix> Ycsb { get; } = new Dictionary<string, LoadMix>
    {
        ["a"] = Skewed((LoadOperation.Get, 50), (LoadOperation.Update, 50)),
        ["b"] = Skewed((LoadOperation.Get, 95), (LoadOperation.Update, 5)),
        ["c"] = Skewed((LoadOperation.Get, 100)),
        ["d"] = new((LoadOperation.Get, 95), (LoadOperation.Insert, 5)) { Distribution = KeyDistribution.Latest },
        ["e"] = Skewed((LoadOperation.Scan, 95), (LoadOperation.Insert, 5)),
        ["f"] = Skewed((LoadOperation.Get, 50), (LoadOperation.ReadModifyWrite, 50)),
    };

    public static string Names => string.Join(", ", s_names);

    public KeyDistribution Distribution { get; init; }

    /// <summary>Reads are strongly consistent.</summary>
    public bool IsConsistent { get; init; }

    /// <summary>Limits the load to the table's first keys. Null for all that were filled.</summary>
    public long? Keys { get; init; }

    public bool Reads => Weights.Any(static one
        => one.Operation is not (LoadOperation.Put or LoadOperation.Update or LoadOperation.Insert));

    public static string NameOf(LoadOperation operation) => s_names[(int)operation];

    /// <param name="text">Such as get=80,put=20.</param>
    /// <returns>Null if the text is malformed, names an operation twice, or has no positive weight.</returns>
    public static LoadMix? Parse(string text)
    {
        Dictionary<LoadOperation, int> weights = [];
        foreach (string part in text.Split(','))
        {
            if (part.Split('=', StringSplitOptions.TrimEntries) is not [var name, var number]
                || Array.IndexOf(s_names, name) is not (>= 0 and var operation)
                || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int weight)
                || weight > WeightMax || !weights.TryAdd((LoadOperation)operation, weight))
            {
                return null;
            }
        }

        LoadMix mix = new([.. weights.Where(static one => one.Value > 0).Select(static one => (one.Key, one.Value))]);
        return mix.Weights.Length > 0 ? mix : null;
    }

    public bool Has(LoadOperation operation) => Weights.Any(one => one.Operation == operation);

    /// <summary>From 0 to 1.</summary>
    public double ShareOf(int weight) => (double)weight / Weights.Sum(static one => one.Weight);

    public LoadOperation Choose(Random random)
    {
        (LoadOperation chosen, int total) = (default, 0);
        foreach ((LoadOperation operation, int weight) in Weights)
        {
            total += weight;
            chosen = random.Next(total) < weight ? operation : chosen;
        }

        return chosen;
    }

    public override string ToString() => string.Join(
        ", ", Weights.Select(one => $"{100 * ShareOf(one.Weight):0.##}% {NameOf(one.Operation)}"));

    private static LoadMix Skewed(params (LoadOperation, int)[] weights)
        => new(weights) { Distribution = KeyDistribution.Zipfian };
}
