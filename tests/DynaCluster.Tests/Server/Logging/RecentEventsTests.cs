using System.Text.Json.Nodes;
using DynaCluster.Server.Logging;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Tests.Server.Logging;

public sealed class RecentEventsTests : IDisposable
{
    private const string Secret = "s3cr3t";

    private readonly RecentEvents _events = new(TimeProvider.System);

    public void Dispose() => _events.Dispose();

    [Theory]
    [InlineData("DynaCluster.Node", "Failed", "Group 7 of orders: (omitted), hash (omitted)")]
    [InlineData("DynaCluster.Node", "PeerLost", $"Group 7 of orders: {Secret}, hash (omitted)")]
    [InlineData("Grpc.Server", "Failed", "(omitted)")]
    public void An_event_keeps_only_numbers_and_known_texts(string category, string name, string expected)
    {
        Action<ILogger, int, string, string, ulong, Exception?> log = LoggerMessage.Define<int, string, string, ulong>(
            LogLevel.Error, new EventId(1, name), "Group {Group} of {Table}: {Reason}, hash {Hash}");

        log(_events.CreateLogger(category), 7, "orders", Secret, 1234, null);

        Assert.Equal(expected, (string?)JsonNode.Parse(Assert.Single(_events.Read()))!["Message"]);
    }

    [Fact]
    public void An_exception_keeps_its_types_but_not_its_messages()
    {
        Log(LogLevel.Error, new IOException(Secret, new FormatException(Secret)));

        string line = Assert.Single(_events.Read());
        Assert.Contains(nameof(FormatException), line);
        Assert.DoesNotContain(Secret, line);
    }

    [Fact]
    public void Many_other_events_do_not_displace_a_warning()
    {
        Log(LogLevel.Warning);

        for (int count = 0; count < 3 * RecentEvents.EventsMax; count++)
        {
            Log(LogLevel.Debug);
        }

        Assert.Equal(RecentEvents.EventsMax + 1, _events.Read().Count);
        Assert.Contains("Warning", _events.Read()[0]);
    }

    private void Log(LogLevel level, Exception? failure = null)
        => LoggerMessage.Define(level, new EventId(1, "Any"), "text")(_events.CreateLogger("DynaCluster"), failure);
}
