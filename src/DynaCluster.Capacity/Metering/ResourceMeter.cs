using DynaCluster.Placement.Catalog;

namespace DynaCluster.Capacity.Metering;

/// <summary>The counters and allowances of one table or GSI in this process.</summary>
internal sealed class ResourceMeter
{
    private readonly Allowance _reads;
    private readonly Allowance _writes;

    public ResourceMeter(CapacityResource resource, int cells)
    {
        (Id, IndexName, Cells) = (resource.Id, resource.IndexName, new MeterCells(cells));
        (_reads, _writes) = (new Allowance(Cells, isWrite: false), new Allowance(Cells, isWrite: true));
    }

    public uint Id { get; }

    /// <summary>Empty for the table itself.</summary>
    public string IndexName { get; }

    public MeterCells Cells { get; }

    /// <summary>The key ranges whose limits are enforced; 0 unless the table is in strict mode.</summary>
    public long KeyRanges { get; set; }

    public Protocol.InsightsSetting? Insights { get; set; }

    /// <summary>The counters as they were when their usage was last booked. Only the booker uses them.</summary>
    public long[]? Booked { get; set; }

    public Allowance this[bool isWrite] => isWrite ? _writes : _reads;
}
