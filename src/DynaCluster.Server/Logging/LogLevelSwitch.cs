using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Server.Logging;

/// <summary>The log level of the running process. A change makes the logger factory rebuild its filters.</summary>
public sealed class LogLevelSwitch(LogLevel initial) : IOptionsChangeTokenSource<LoggerFilterOptions>
{
    private readonly Lock _gate = new();
    private volatile LogLevel _level = initial;
    private volatile ConfigurationReloadToken _changed = new();

    public LogLevel Level => _level;

    string? IOptionsChangeTokenSource<LoggerFilterOptions>.Name => null;

    public void Set(LogLevel level)
    {
        lock (_gate)
        {
            ConfigurationReloadToken previous = _changed;
            (_level, _changed) = (level, new ConfigurationReloadToken());
            previous.OnReload();
        }
    }

    IChangeToken IOptionsChangeTokenSource<LoggerFilterOptions>.GetChangeToken() => _changed;
}
