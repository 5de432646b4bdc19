using DynaCluster.Model.Files;

namespace DynaCluster.Simulation.Disks;

/// <summary>Free space that a scenario sets. It has ten reserves at first.</summary>
public sealed class SimulatedSpace : FreeSpace
{
    private const long Reserve = 1L << 30;

    public long Free { get; set; } = 10 * Reserve;

    public override long FreeBytes => Free;

    public override long ReserveBytes => Reserve;

    public override bool IsNearlyFull => Free < Reserve;

    public void SetLow(bool isLow) => Free = (isLow ? 2 : 10) * Reserve;

    public void SetNearlyFull(bool isNearlyFull) => Free = isNearlyFull ? Reserve - 1 : 10 * Reserve;
}
