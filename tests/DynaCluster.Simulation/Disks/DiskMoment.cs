namespace DynaCluster.Simulation.Disks;

/// <summary>One save of a disk. The simulator's own record of descent, which knows nothing of runs and counts.
/// </summary>
/// <param name="previous">Null for a new disk.</param>
/// <param name="seen">The moments of other disks that this one's process had been told of since its last save.</param>
public sealed class DiskMoment(DiskMoment? previous, IReadOnlyList<DiskMoment> seen)
{
    private readonly DiskMoment? _previous = previous;

    public IReadOnlyList<DiskMoment> Seen => seen;

    /// <summary>This moment and all before it, latest first.</summary>
    public IEnumerable<DiskMoment> Past()
    {
        for (DiskMoment? moment = this; moment is not null; moment = moment._previous)
        {
            yield return moment;
        }
    }
}
