using DynaCluster.Server.Logging;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Tests.Server.Logging;

public sealed class ConsoleLoggingTests
{
    private const string Kestrel = "Microsoft.AspNetCore.Server.Kestrel";

    public static TheoryData<LogLevel> Levels() => new()
    {
        LogLevel.Debug, LogLevel.Information, LogLevel.Warning, LogLevel.Error,
    };

    [Theory]
    [MemberData(nameof(Levels))]
    public void The_level_applies_to_the_events_of_all_components(LogLevel level)
    {
        using ILoggerFactory logging = Create(level);
        Assert.Equal(level, Lowest(logging.CreateLogger("DynaCluster.Node")));
        Assert.Equal(level, Lowest(logging.CreateLogger("DynaCluster.Consensus.Links.PeerLinks")));
        Assert.Equal(level, Lowest(ConsoleLogging.CreateServerLogger(logging, new(level))));
    }

    [Theory]
    [MemberData(nameof(Levels))]
    public void The_startup_events_are_logged_at_every_level(LogLevel level)
    {
        using ILoggerFactory logging = Create(level);
        Assert.True(ConsoleLogging.CreateStartupLogger(logging).IsEnabled(LogLevel.Information));
    }

    [Theory]
    [InlineData(LogLevel.Debug, LogLevel.Debug)]
    [InlineData(LogLevel.Information, LogLevel.Warning)]
    [InlineData(LogLevel.Warning, LogLevel.Warning)]
    [InlineData(LogLevel.Error, LogLevel.Error)]
    public void Only_debug_adds_connection_and_handshake_events(LogLevel level, LogLevel expected)
    {
        using ILoggerFactory logging = Create(level);
        Assert.Equal(expected, Lowest(logging.CreateLogger(Kestrel + ".Connections")));
        Assert.Equal(expected, Lowest(logging.CreateLogger(Kestrel + ".Https.Internal.HttpsConnectionMiddleware")));
    }

    [Theory]
    [InlineData(Kestrel, LogLevel.Warning)]
    [InlineData(Kestrel + ".BadRequests", LogLevel.Warning)]
    [InlineData(Kestrel + ".Http2", LogLevel.Warning)]
    [InlineData("Grpc.AspNetCore.Server.ServerCallHandler", LogLevel.Warning)]
    [InlineData("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None)]
    [InlineData("Another.Library", LogLevel.Information)]
    public void Debug_adds_nothing_from_categories_that_can_quote_a_request(string category, LogLevel expected)
    {
        using ILoggerFactory logging = Create(LogLevel.Debug);
        Assert.Equal(expected, Lowest(logging.CreateLogger(category)));
    }

    [Fact]
    public void A_new_level_applies_to_the_loggers_that_exist()
    {
        LogLevelSwitch level = new(LogLevel.Warning);
        using ILoggerFactory logging = Create(level);
        ILogger[] loggers =
            [logging.CreateLogger("DynaCluster.Node"), ConsoleLogging.CreateServerLogger(logging, level)];

        foreach (LogLevel next in (LogLevel[])[LogLevel.Debug, LogLevel.Error, LogLevel.Information])
        {
            level.Set(next);

            Assert.Equal([next, next], loggers.Select(Lowest));
        }
    }

    private static ILoggerFactory Create(LogLevel level) => Create(new LogLevelSwitch(level));

    private static ILoggerFactory Create(LogLevelSwitch level)
        => ConsoleLogging.Create(isTerminal: false, toStandardError: false, level, new(TimeProvider.System));

    private static LogLevel Lowest(ILogger logger)
        => Enum.GetValues<LogLevel>().First(level => level == LogLevel.None || logger.IsEnabled(level));
}
