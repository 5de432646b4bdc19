using DynaCluster.Model.Tables;

namespace DynaCluster.Router.Metering;

/// <summary>Capacity units that a request has consumed on one table.</summary>
internal sealed record Charge(TableSchema Table, double Units, bool IsWrite)
{
    /// <summary>The request's previous charge, or null.</summary>
    public Charge? Previous { get; set; }
}
