using DynaCluster.Jobs.Driving;
using DynaCluster.Node.Recovery;
using DynaCluster.Routing;

namespace DynaCluster.Simulation.Nodes;

/// <summary>How the nodes of a simulated cluster run their jobs. Intervals and files are small, so that one run has
/// many markers, base copies and sweeps.</summary>
public sealed record BackupForms
{
    public JobSettings Jobs { get; init; } = new()
    {
        Tick = TimeSpan.FromMilliseconds(50),
        Period = TimeSpan.FromSeconds(1),
        SweepInterval = TimeSpan.FromSeconds(2),
        VerifyInterval = TimeSpan.FromSeconds(4),
        RequestDeadline = TimeSpan.FromSeconds(1),
        FileBytes = 2000,
    };

    public JournalTimes Journal { get; init; } = new()
    {
        MarkerInterval = TimeSpan.FromMilliseconds(600),
        ArchiveGraceMin = TimeSpan.Zero,
        PollIntervalMin = TimeSpan.Zero,
    };

    /// <summary>Changes what a node's jobs work with, for example to give them buckets.</summary>
    public Func<JobContext, JobContext> Adjust { get; init; } = static context => context;

    /// <summary>Wraps the channel from a node's jobs to the groups.</summary>
    public Func<JobChannel, IPartitionChannel> Through { get; init; } = static jobs => jobs.Channel;
}

/// <summary>The channel from the jobs of one node to the groups.</summary>
/// <param name="Time">The node's clock.</param>
public sealed record JobChannel(IPartitionChannel Channel, SimulatedCluster Cluster, TimeProvider Time);
