using DynaCluster.Simulation.Checkers;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Adds a node's log events to the trace. Jobs, the controller and the router log an exception only if it is
/// a bug.</summary>
internal sealed class NodeEvents(SimulatedCluster cluster, int node) : ILogger, ILoggerFactory
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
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
