using System.Collections.Frozen;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DynaCluster.Files.Json;

namespace DynaCluster.Server.Logging;

/// <summary>
/// The latest log events, for `dyna debug bundle`. Free text can quote an item or a secret, so an event keeps only its
/// template, its numbers and the texts that are listed here, and an exception only its type and stack. Thread-safe.
/// </summary>
public sealed partial class RecentEvents(TimeProvider time) : ILoggerProvider
{
    /// <summary>Of warnings and errors, and of the other events, which therefore never displace them.</summary>
    public const int EventsMax = 1000;

    private const string Omitted = "(omitted)";

    private static readonly JsonSerializerOptions s_json = new() { Encoder = TypedJson.Writing.Encoder };

    /// <summary>Names, addresses, paths and fixed words.</summary>
    private static readonly FrozenSet<string> s_safeFields =
    [
        "Account", "Action", "Address", "Admin", "Cluster", "Data", "Directory", "Endpoint", "File", "Folder", "Free",
        "Grpc", "Invariant", "Job", "Kind", "Location", "Mode", "Nodes", "Obstacle", "Operation", "Outcome", "Part",
        "Region", "Reserve", "Setting", "Signal", "Status", "Step", "Successor", "Table", "Task", "Timeline", "Url",
        "Version", "Wanted", "Witness",
    ];

    /// <summary>The events whose reason is about connections, certificates or membership.</summary>
    private static readonly FrozenSet<string> s_safeReasons =
    [
        "CatalogUnreachable", "CertificateRefused", "JoinWaits", "NodeDoubted", "NodeRefused", "NodeUnreachable",
        "PeerLost", "PeerUnreachable", "RegionLost", "Stopping",
    ];

    private readonly Lock _gate = new();
    private readonly Queue<(long Number, string Line)> _problems = [];
    private readonly Queue<(long Number, string Line)> _others = [];
    private long _count;

    [GeneratedRegex(@"\{(?<name>\w+)(?::(?<format>[^}]*))?\}")]
    private static partial Regex Placeholder { get; }

    public ILogger CreateLogger(string categoryName) => new Recorder(this, categoryName);

    /// <returns>One JSON object for each event, oldest first.</returns>
    public List<string> Read()
    {
        lock (_gate)
        {
            return [.. _problems.Concat(_others).OrderBy(static one => one.Number).Select(static one => one.Line)];
        }
    }

    public void Dispose()
    {
        // It holds only memory.
    }

    /// <summary>A hash is that of a partition key, which could be guessed from it.</summary>
    private static bool IsSafe(string name, object? value, string eventName) => value is ValueType
        ? name != "Hash"
        : s_safeFields.Contains(name) || (name == "Reason" && s_safeReasons.Contains(eventName));

    private static string MessageOf(IReadOnlyList<KeyValuePair<string, object?>> fields, string eventName)
    {
        object? Find(string name) => fields.FirstOrDefault(field => field.Key == name).Value;
        return Placeholder.Replace(Find("{OriginalFormat}") as string ?? Omitted, match =>
            Find(match.Groups["name"].Value) is var value && !IsSafe(match.Groups["name"].Value, value, eventName)
                ? Omitted
                : (value as IFormattable)?.ToString(match.Groups["format"].Value, CultureInfo.InvariantCulture)
                    ?? value?.ToString() ?? "");
    }

    private static string Describe(Exception failure) => $"{failure.GetType()}\n{failure.StackTrace}"
        + (failure.InnerException is { } cause ? $"\n---> {Describe(cause)}" : "");

    private void Add(string category, LogLevel level, string eventName, object? state, Exception? failure)
    {
        // A library may use a finished message as its template.
        bool isOwn = category.StartsWith("DynaCluster", StringComparison.Ordinal) && eventName.Length > 0;
        string line = new JsonObject
        {
            ["Timestamp"] = time.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture),
            ["event"] = eventName,
            ["LogLevel"] = level.ToString(),
            ["Category"] = category,
            ["Message"] = isOwn && state is IReadOnlyList<KeyValuePair<string, object?>> fields
                ? MessageOf(fields, eventName)
                : Omitted,
            ["Exception"] = failure is null ? null : Describe(failure),
        }.ToJsonString(s_json);
        lock (_gate)
        {
            Queue<(long, string)> events = level >= LogLevel.Warning ? _problems : _others;
            events.Enqueue((++_count, line));
            if (events.Count > EventsMax)
            {
                events.Dequeue();
            }
        }
    }

    private sealed class Recorder(RecentEvents events, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull
            => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
            => events.Add(category, logLevel, eventId.Name ?? "", state, exception);
    }
}
