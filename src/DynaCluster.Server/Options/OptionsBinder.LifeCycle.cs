using DynaCluster.Model;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    /// <summary>The options for creating a cluster and for stopping a node.</summary>
    private ServerOptions WithLifeCycle(ServerOptions options, string workingFolder)
    {
        options = options with
        {
            BootstrapFile = PathOf(OptionTable.BootstrapFile, workingFolder),
            ProtectsNewTables = Flag(OptionTable.ProtectNewTables),
            HasIncrementalBackups = Flag(OptionTable.IncrementalBackups),
            StopDelay = Time(OptionTable.StopDelay, TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromMinutes(5)),
            IdleTimeout = Time(
                OptionTable.IdleTimeout, Limits.HttpIdleDuration, TimeSpan.FromSeconds(10), TimeSpan.FromHours(24)),
        };
        if (options is { BootstrapFile: not null } and ({ Bootstrap: true } or { Join.Count: 0 }))
        {
            _faults.Add("--bootstrap-file has an effect only with --join and without --bootstrap. Change those.");
        }

        if (options is { ProtectsNewTables: true, Stretch.Count: > 0 })
        {
            _faults.Add("A stretch cluster has no default protection. Remove --protect-new-tables.");
        }

        if (options is { HasIncrementalBackups: true, ProtectsNewTables: false })
        {
            _faults.Add("--incremental-backups has an effect only with --protect-new-tables. Add that, or use `dyna "
                + "backup schedule --incremental`.");
        }

        return options;
    }
}
