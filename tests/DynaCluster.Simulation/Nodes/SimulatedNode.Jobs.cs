using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Services;
using DynaCluster.Model.Files;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The jobs of a node, in clusters that have an archive.</summary>
public sealed partial class SimulatedNode
{
    private static readonly TimeSpan s_takeoverDelay = TimeSpan.FromSeconds(2);

    /// <summary>So small that most sorts spill.</summary>
    public static SortSpace SortSpace { get; } =
        new(static () => new MemoryStream(), FreeSpace.Unlimited) { RunBytes = 4000 };

    public SimulatedSpace Space { get; } = new();

    public bool IsDiskLow
    {
        get => Space.IsLow;
        set => Space.SetLow(value);
    }

    /// <summary>An error of the wall clock that takes effect at once and lasts over restarts.</summary>
    public TimeSpan ClockError
    {
        get;
        set
        {
            field = value;
            _life?.Process.Time.Skew = Skew + value + ClockFault;
        }
    }

    /// <summary>Like <see cref="ClockError"/>, but far beyond the allowed offset.</summary>
    public TimeSpan ClockFault
    {
        get;
        set
        {
            field = value;
            _life?.Process.Time.Skew = Skew + ClockError + value;
        }
    }

    private JobService ComposeJobs(NodeLife life, NodeHost host, BackupForms forms)
    {
        SimulatedTime time = life.Process.Time;
        IPartitionChannel channel =
            _cluster.Nodes.Count > 1 ? new LaggingPages(_cluster, life.Partitions) : life.Partitions;
        return new JobService(forms.Adjust(new JobContext
        {
            FindObjectLockDaysAsync = static _ => Task.FromResult(0),
            Node = life.Id,
            Catalog = host.Catalog,
            Partitions = life.CreateClient(forms.Through(new JobChannel(channel, _cluster, time)), _world.Random),
            Store = _cluster.Archive.Open(time),
            IsArchiveNamed = true,
            Runs = null,
            SortSpace = SortSpace,
            Host = new SimulatedJobHost(),
            Router = new SimulatedJobHost(),
            Settings = forms.Jobs with { TakeoverDelay = s_takeoverDelay },
            Time = _cluster.Forms.HasFaultyNodes ? host.Clock : time,
            Clock = host.Clock,
            Random = new Random(_world.Random.Next()),
            Log = new NodeEvents(_cluster, Number),
            Failed = fault => Stop(life, "the job driver failed", fault),
        }));
    }

    /// <summary>Offers each page request to the replica that is furthest behind first, which must reject it unless
    /// it has reached the job's marker.</summary>
    private sealed class LaggingPages(SimulatedCluster cluster, IPartitionChannel channel) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            try
            {
                if (request is ItemPageRequest && cluster.FurthestBehind(request.Group) is { } life
                    && await life.CallAsync(own => own.SendAsync(request, token)) is { Error: null } page)
                {
                    return page;
                }
            }
            catch (ProcessLostException)
            {
                // Another replica serves the page.
            }

            return await channel.SendAsync(request, token);
        }
    }
}
