namespace DynaCluster.Server.Logging;

/// <summary>A logger that drops the events below a level and passes the others on.</summary>
internal sealed class LevelFilter(ILogger inner, LogLevelSwitch minimum) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minimum.Level && inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
