using System.Text.Json;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>The price file of dyna usage, which turns usage into cost.</summary>
internal sealed class PriceList
{
    public const double HoursPerMonth = 730;

    private const string CurrencyMember = "currency";
    private const string Reads = "perMillionReadUnits";
    private const string Writes = "perMillionWriteUnits";
    private const string ReplicatedWrites = "perMillionReplicatedWriteUnits";
    private const string StreamReads = "perMillionStreamReads";
    private const string ReadHour = "perReadUnitHour";
    private const string WriteHour = "perWriteUnitHour";
    private const string Storage = "perStorageGbMonth";
    private const string Backups = "perBackupGbMonth";
    private const string Recovery = "perRecoveryGbMonth";

    private const string VectorSearches = "perVectorSearchGb";
    private const string VectorWrites = "perVectorWriteGb";
    private const int FileLengthMax = 64 * 1024;
    private const int CurrencyLengthMax = 16;

    /// <summary>Keeps every cost finite.</summary>
    private const double PriceMax = 1e12;

    private const double Million = 1e6;

    /// <summary>A GB has 2^30 bytes, and a month 730 hours.</summary>
    private const double ByteHoursPerGbMonth = HoursPerMonth * (1 << 30);

    private readonly Dictionary<string, double> _prices;

    private PriceList(string currency, Dictionary<string, double> prices) => (Currency, _prices) = (currency, prices);

    /// <summary>The members that a price file needs only if there is such usage.</summary>
    public static IReadOnlyList<string> OptionalMembers { get; } = [VectorSearches, VectorWrites];

    /// <summary>The members that every price file needs.</summary>
    public static IReadOnlyList<string> Members { get; } =
        [CurrencyMember, Reads, Writes, ReplicatedWrites, StreamReads, ReadHour, WriteHour, Storage, Backups, Recovery];

    public string Currency { get; }

    /// <exception cref="CliException">The file cannot be read or is not valid.</exception>
    public static PriceList Read(string path)
    {
        char[] text = new char[FileLengthMax + 1];
        int length;
        try
        {
            using StreamReader reader = new(path);
            length = reader.ReadBlock(text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                $"Cannot read the price file {path}: {(Directory.Exists(path) ? "it is a directory." : e.Message)}", e);
        }

        return length <= FileLengthMax
            ? Parse(new string(text, 0, length), path)
            : throw Invalid(path, $"is larger than {FileLengthMax / 1024} KiB. Check that it is the right file");
    }

    /// <param name="path">For messages.</param>
    /// <exception cref="CliException">The text is not a valid price file.</exception>
    public static PriceList Parse(string json, string path)
    {
        try
        {
            return Of(
                JsonElement.Parse(
                    json, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip }),
                path);
        }
        catch (JsonException e)
        {
            throw Invalid(path, $"is not valid JSON. Check line {e.LineNumber + 1}");
        }
        catch (InvalidOperationException)
        {
            throw Invalid(path, "has a string with an invalid \\u escape");
        }
    }

    /// <param name="compares">False for a row to which provisioned capacity cannot be attributed.</param>
    public UsageCost CostOf(UsageRow row, bool compares) => new(
        ((row.ReadUnits * _prices[Reads]) + (row.WriteUnits * _prices[Writes])
            + (row.ReplicatedWriteUnits * _prices[ReplicatedWrites])) / Million,
        compares ? CostOfHours(row.NeededReadUnitHours, row.NeededWriteUnitHours) : null,
        compares && row.Held.ReadUnits + row.Held.WriteUnits > 0
            ? CostOfHours(row.Held.ReadUnits, row.Held.WriteUnits)
            : null)
    {
        Storage = row.Held.StoredBytes / ByteHoursPerGbMonth * _prices[Storage],
        Backups = row.Held.BackupBytes / ByteHoursPerGbMonth * _prices[Backups],
        Recovery = row.Held.RecoveryBytes / ByteHoursPerGbMonth * _prices[Recovery],
        Streams = row.StreamReads / Million * _prices[StreamReads],
        MustBeOnDemand = row.VectorSearchBytes + row.VectorWriteBytes > 0,
        Vectors = CostOfBytes(row.VectorSearchBytes, VectorSearches) + CostOfBytes(row.VectorWriteBytes, VectorWrites),
    };

    private static PriceList Of(JsonElement file, string path)
    {
        string expected = $"The members are {string.Join(", ", Members.Concat(OptionalMembers))}";
        if (file.ValueKind != JsonValueKind.Object)
        {
            throw Invalid(path, $"must contain a JSON object. {expected}");
        }

        Dictionary<string, JsonElement> members = [];
        foreach (JsonProperty member in file.EnumerateObject())
        {
            if (!Members.Concat(OptionalMembers).Contains(member.Name))
            {
                throw Invalid(path, $"has the unknown member \"{member.Name}\". {expected}");
            }

            if (!members.TryAdd(member.Name, member.Value))
            {
                throw Invalid(path, $"has the member {member.Name} twice. Remove one");
            }
        }

        if (Members.Except(members.Keys).ToArray() is [_, ..] missing)
        {
            throw Invalid(path, $"lacks {string.Join(", ", missing)}. Every member is required; a price may be 0");
        }

        string currency = members[CurrencyMember] is { ValueKind: JsonValueKind.String } name ? $"{name}".Trim() : "";
        return currency.Length is 0 or > CurrencyLengthMax || currency.Any(char.IsControl)
            ? throw Invalid(
                path, $"has an invalid currency. Use text of up to {CurrencyLengthMax} characters, such as \"USD\"")
            : new PriceList(currency, members.Keys.Except([CurrencyMember]).ToDictionary(static name => name, name
                => members[name] is { ValueKind: JsonValueKind.Number } value && value.TryGetDouble(out double price)
                    && price is >= 0 and <= PriceMax
                    ? Math.Abs(price) // -0 would be printed with its sign
                    : throw Invalid(path, $"has an invalid {name}. Use a number from 0 to 1e12, without quotes")));
    }

    private static CliException Invalid(string path, string problem) => new($"The price file {path} {problem}.");

    private double CostOfBytes(long bytes, string member) => bytes == 0 ? 0
        : _prices.TryGetValue(member, out double price) ? price * bytes / (1 << 30)
        : throw new CliException($"The usage includes vector indexes, but the price file lacks {member}. Add it.");

    private double CostOfHours(double readUnitHours, double writeUnitHours)
        => (readUnitHours * _prices[ReadHour]) + (writeUnitHours * _prices[WriteHour]);
}

/// <summary>The cost of a row of usage. The first three amounts are alternatives; the others apply in both modes.
/// </summary>
/// <param name="Provisioned">With the units that auto scaling would have needed; null if they cannot be attributed.
/// </param>
/// <param name="ActuallyProvisioned">Null if nothing was provisioned, or if it cannot be attributed.</param>
internal sealed record UsageCost(double OnDemand, double? Provisioned, double? ActuallyProvisioned)
{
    public double Storage { get; init; }

    public double Backups { get; init; }

    public double Recovery { get; init; }

    public double Streams { get; init; }

    public double Vectors { get; init; }

    /// <summary>The row includes a table with a vector index, which cannot be provisioned.</summary>
    public bool MustBeOnDemand { get; init; }

    public double BothModes => Storage + Backups + Recovery + Streams + Vectors;

    /// <summary>on-demand, provisioned or equal; null if the modes cannot be compared.</summary>
    public string? Cheaper => MustBeOnDemand || Provisioned is not { } provisioned ? null
        : Math.Abs(OnDemand - provisioned) <= 1e-9 * provisioned ? "equal"
        : OnDemand < provisioned ? "on-demand"
        : "provisioned";
}
