using System.Text.Json.Nodes;
using DynaCluster.Server.Logging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace DynaCluster.Tests.Server.Logging;

/// <summary>Programs that read the log find what the framework's formatter writes, and the event's name.</summary>
public sealed class JsonLineFormatterTests
{
    private static readonly object?[] s_values =
        [null, true, 5, 5UL, 2.5, 2.5f, 7m, "a \"b\" <é>", 'c', TimeSpan.FromSeconds(3), Guid.Empty];

    [Fact]
    public void A_line_has_the_members_of_the_frameworks_and_the_events_name()
    {
        using ServiceProvider services = new ServiceCollection()
            .AddLogging(static logging => logging.AddJsonConsole(static options => options.TimestampFormat = "O"))
            .BuildServiceProvider();
        ConsoleFormatter framework = services.GetServices<ConsoleFormatter>()
            .Single(static one => one.Name == ConsoleFormatterNames.Json);
        Assert.All(s_values, value => AssertSame(framework, value));
    }

    private static void AssertSame(ConsoleFormatter framework, object? value)
    {
        LogEntry<IReadOnlyList<KeyValuePair<string, object?>>> entry = new(
            LogLevel.Warning, "DynaCluster.Node", new EventId(670989827, "EpochBegan"),
            [new("Value", value), new("{OriginalFormat}", "it is {Value}")], new IOException("why"),
            static (state, _) => $"it is {state[0].Value}");
        JsonObject line = Format(new JsonLineFormatter(), entry);
        JsonObject theirs = Format(framework, entry);
        Assert.Equal("EpochBegan", (string?)line["event"]);
        line.Remove("event");
        Assert.EndsWith("Z", (string?)line["Timestamp"], StringComparison.Ordinal);
        line.Remove("Timestamp");
        theirs.Remove("Timestamp");
        Assert.True(JsonNode.DeepEquals(theirs, line), $"{theirs}{Environment.NewLine}{line}");
    }

    private static JsonObject Format<TState>(ConsoleFormatter formatter, in LogEntry<TState> entry)
    {
        using StringWriter text = new();
        formatter.Write(entry, null, text);
        string line = Assert.Single(text.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries));
        return JsonNode.Parse(line)!.AsObject(); // an object
    }
}
