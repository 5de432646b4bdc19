using System.Collections.Concurrent;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Consensus.Links;

/// <summary>Passes what a node logs to the test's output.</summary>
public sealed class LinkLog(ulong node) : ILogger, ILoggerFactory
{
    /// <summary>The events, and whether each came with an exception.</summary>
    public ConcurrentQueue<(string? Event, bool HasFault)> Events { get; } = new();

    /// <summary>The messages that came with an exception. Some threads cannot write to the test's output.</summary>
    public ConcurrentQueue<string> Faults { get; } = new();

    public int Violations => Events.Count(static one => one.Event == StepInvariants.EventName);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        Events.Enqueue((eventId.Name, exception is not null));
        if (exception is not null)
        {
            Faults.Enqueue($"{formatter(state, exception)} {exception}");
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"node {node} {logLevel}: {formatter(state, exception)} {exception}");
    }

    /// <summary>A server turns this category off too, because it gives every request an activity.</summary>
    public ILogger CreateLogger(string categoryName)
        => categoryName == "Microsoft.AspNetCore.Hosting.Diagnostics" ? NullLogger.Instance : this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }
}
