using DynaCluster.Simulation.Checkers;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Adds a node's log events to the trace. Jobs, the controller and the router log an exception only if it is
/// a bug. A violated invariant fails the run too.</summary>
internal sealed class NodeEvents(SimulatedCluster cluster, int node) : ILogger, ILoggerFactory
{
    /// <summary>Ignores every event except a violated invariant.</summary>
    public bool IsQuiet { get; init; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => null;

    public bool IsEnabled(LogLevel logLevel) => !IsQuiet || logLevel == LogLevel.Error;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name == StepInvariants.EventName)
        {
            cluster.Found(Checker.None, $"node {node} logged {eventId.Name}: {formatter(state, exception)}");
        }
        else if (IsQuiet)
        {
            return;
        }

        cluster.World.Trace.Add($"node {node}: {formatter(state, exception)}");
        if (eventId.Name == "NodeDoubted")
        {
            cluster.Doubted(cluster.Nodes[node], formatter(state, exception));
        }

        if (exception is not null)
        {
            cluster.Found(Checker.None, $"node {node} logged {exception}");
        }
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
        // It holds nothing.
    }
}
