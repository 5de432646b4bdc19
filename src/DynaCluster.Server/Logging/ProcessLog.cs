namespace DynaCluster.Server.Logging;

/// <summary>The log of the process, which outlives the restarts of its node.</summary>
/// <param name="ExportsMetrics">The metrics are also sent over OTLP.</param>
public sealed record ProcessLog(ILoggerFactory Logging, LogLevelSwitch Level, RecentEvents Recent, bool ExportsMetrics);
