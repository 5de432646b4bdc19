namespace DynaCluster.Placement.Plans;

/// <summary>Which splits a cluster starts by itself.</summary>
public enum SplitMode
{
    Off,
    Size,

    /// <summary>By size and by heat.</summary>
    On,
}

/// <summary>When a cluster splits groups and replaces nodes. The settings of the catalog's leader apply.</summary>
public sealed record ElasticitySettings
{
    public SplitMode Split { get; init; } = SplitMode.On;

    /// <summary>Null to choose the size by the number of nodes, groups and processors.</summary>
    public long? SplitBytes { get; init; }

    /// <summary>A group is hot while its sequencer is busy for more than this part of the time.</summary>
    public int SplitBusyPercent { get; init; } = 70;

    /// <summary>How long a group must be hot.</summary>
    public TimeSpan SplitAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a node must be unreachable; zero for never.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(15);
}
