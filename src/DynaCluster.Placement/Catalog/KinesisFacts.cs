using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Reads the state of a table's Kinesis destinations from its definition.</summary>
public static class KinesisFacts
{
    public const string Milliseconds = "MILLISECOND";
    public const string Microseconds = "MICROSECOND";

    /// <summary>The destination for which groups must record changes, or null.</summary>
    public static KinesisDestination? Receiving(TableDefinition table)
        => InUse(table) is { SinceVersion: > 0, Status: not KinesisStatus.Disabling } used ? used : null;

    /// <summary>The destination whose stream has not been looked up yet, or null.</summary>
    public static KinesisDestination? Unchecked(TableDefinition table)
        => InUse(table) is { SinceVersion: 0 } used ? used : null;

    /// <summary>Whether a destination is ENABLING, UPDATING or DISABLING.</summary>
    public static bool IsChanging(TableDefinition table) => InUse(table) is { Status: not KinesisStatus.Active };

    internal static KinesisDestination? InUse(TableDefinition table)
        => table.Kinesis is [.., { Status: not (KinesisStatus.Disabled or KinesisStatus.EnableFailed) } last]
            ? last
            : null;
}
