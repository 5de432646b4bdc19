using System.Globalization;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>Adds the use of disk, memory and processors to this node's status report. Thread-safe.</summary>
internal sealed class NodeMeter(FreeSpace disk, DiskNodeSettings settings)
{
    /// <summary>A split or move adds a replica to a node only if the node has this much memory per replica.</summary>
    private const long MemoryPerGroupBytes = 32 * 1024 * 1024;

    private const string MachineFile = "/proc/stat";

    private readonly SmoothedRate _process =
        new(settings.Time, static () => Environment.CpuUsage.TotalTime.TotalSeconds);
    private readonly SmoothedRate _machineBusy = new(settings.Time, static () => ReadMachineTicks().Busy);
    private readonly SmoothedRate _machineAll = new(settings.Time, static () => ReadMachineTicks().All);

    public NodeStatus Complete(NodeStatus status)
    {
        ReplicaLoad[] loads = [.. status.Replicas.Select(static one => one.Load).OfType<ReplicaLoad>()];
        (double processors, double requests) = (_process.PerSecond(), loads.Sum(static one => one.RequestsPerSecond));
        foreach (ReplicaLoad load in loads)
        {
            // Charge at most 1 ms of CPU per request, so that a few requests are not charged a backup's CPU time.
            load.Processors = load.RequestsPerSecond * Math.Min(0.001, processors / Math.Max(1, requests));
        }

        long bytes = loads.Sum(static one => one.Bytes);
        double machine = _machineBusy.PerSecond() / Math.Max(1, _machineAll.PerSecond());
        status.Load = new NodeLoad
        {
            Bytes = bytes,
            CapacityBytes = bytes + Math.Max(0, disk.RoomBytes),
            DiskCritical = disk.IsCritical,
            Processors = (uint)Environment.ProcessorCount,
            Cpu = Math.Min(1, Math.Max(machine, processors / Environment.ProcessorCount)),
            GroupsMax = (uint)Math.Min(
                Math.Min(settings.MemoryBytes / MemoryPerGroupBytes, settings.Descriptors.ReplicasMax),
                Limits.DataGroupsMax + 1),
        };
        return status;
    }

    /// <returns>Zeros where the system does not report them.</returns>
    private static (double Busy, double All) ReadMachineTicks()
    {
        try
        {
            // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
            double[] ticks = !File.Exists(MachineFile) ? [] : [.. File.ReadLines(MachineFile).Take(1)
                .SelectMany(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Take(1..9)
                .Select(static number => double.Parse(number, CultureInfo.InvariantCulture))];
            return (ticks.Sum() - ticks.Take(3..5).Sum(), ticks.Sum());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }
}
