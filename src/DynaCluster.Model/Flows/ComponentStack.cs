using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;

namespace DynaCluster.Model.Flows;

/// <summary>
/// The components that an owner has started. Disposal stops them in reverse order, so each one stops before the
/// components that it was built on. After a start that failed halfway, it stops exactly those that were added.
/// Thread-safe.
/// </summary>
public sealed class ComponentStack : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Stack<Func<ValueTask>> _stops = [];

    /// <param name="component">Null, for an optional component that is absent, is ignored.</param>
    /// <returns>The component.</returns>
    [return: NotNullIfNotNull(nameof(component))]
    public T? Add<T>(T? component)
        where T : class, IAsyncDisposable
    {
        if (component is not null)
        {
            OnStop(component.DisposeAsync);
        }

        return component;
    }

    /// <summary>Adds a component whose disposal is synchronous.</summary>
    /// <inheritdoc cref="Add"/>
    [return: NotNullIfNotNull(nameof(component))]
    public T? AddDisposable<T>(T? component)
        where T : class, IDisposable
    {
        if (component is not null)
        {
            OnStop(() =>
            {
                component.Dispose();
                return ValueTask.CompletedTask;
            });
        }

        return component;
    }

    /// <summary>Adds a background task and starts it.</summary>
    public void Start(BackgroundTask task) => Add(task).Start();

    /// <summary>Reserves the current position for components that are created later but must stop only after
    /// everything that is added in between.</summary>
    public ComponentStack Reserve() => Add(new ComponentStack());

    /// <summary>Adds a step of the shutdown that is not a disposal.</summary>
    public void OnStop(Func<ValueTask> stop)
    {
        lock (_gate)
        {
            _stops.Push(stop);
        }
    }

    /// <summary>Stops each component once, even if others throw, and then rethrows: a single exception unchanged,
    /// several in an <see cref="AggregateException"/>. A second call does not wait for a component that the first call
    /// is still stopping. It continues with the next one, so a caller whose shutdown has timed out can stop the rest.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        List<Exception> faults = [];
        while (TakeLast() is { } stop)
        {
            try
            {
                await stop();
            }
            catch (Exception fault)
            {
                faults.Add(fault);
            }
        }

        if (faults.Count > 0)
        {
            ExceptionDispatchInfo.Throw(faults is [var only] ? only : new AggregateException(faults));
        }
    }

    private Func<ValueTask>? TakeLast()
    {
        lock (_gate)
        {
            return _stops.TryPop(out Func<ValueTask>? stop) ? stop : null;
        }
    }
}
