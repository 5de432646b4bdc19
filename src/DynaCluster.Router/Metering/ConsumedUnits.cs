using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Tables;

namespace DynaCluster.Router.Metering;

/// <summary>
/// The capacity that one request consumed on one table: the table itself, and its local (ids 1 to 5) and global
/// secondary indexes by index id.
/// </summary>
public struct ConsumedUnits
{
    private IndexArms _indexes;
    private byte _touched;
    private GlobalArm[]? _globals; // replaced, never changed: copies share it
    private GlobalArm[]? _vectors;

    public double Table { get; private set; }

    /// <summary>Set by transactions, whose answers tell the two kinds of units apart; null: of another request.
    /// </summary>
    public bool? AreWrites { get; init; }

    /// <summary>Table and indexes together.</summary>
    public readonly double Total
    {
        get
        {
            double total = Table;
            for (int i = 0; i < Limits.LocalIndexesMax; i++)
            {
                total += _indexes[i];
            }

            foreach (GlobalArm arm in _globals ?? [])
            {
                total += arm.Units;
            }

            return total;
        }
    }

    public readonly bool TouchesLocalIndexes => _touched != 0;

    public readonly bool TouchesGlobalIndexes => _globals is not null;

    /// <summary>The billed bytes of each vector index that the request changed. They are not part of the total.
    /// </summary>
    internal readonly ReadOnlySpan<GlobalArm> Vectors => _vectors;

    /// <summary>The units of each GSI that the request touched.</summary>
    internal readonly ReadOnlySpan<GlobalArm> Globals => _globals;

    public void AddTable(double units) => Table += units;

    public void AddIndex(uint index, double units)
    {
        if (index >= GlobalIndexSchema.FirstId)
        {
            _globals = With(_globals, index, units);
            return;
        }

        _indexes[(int)index - 1] += units;
        _touched |= (byte)(1 << ((int)index - 1));
    }

    public void Add(in ConsumedUnits other)
    {
        Table += other.Table;
        for (uint index = 1; index <= Limits.LocalIndexesMax; index++)
        {
            if (other.TryGetIndex(index, out double units))
            {
                AddIndex(index, units);
            }
        }

        foreach (GlobalArm arm in other._globals ?? [])
        {
            _globals = With(_globals, arm.Index, arm.Units);
        }

        foreach (GlobalArm arm in other._vectors ?? [])
        {
            AddVectorBytes(arm.Index, arm.Units);
        }
    }

    public void AddVectorBytes(uint index, double bytes) => _vectors = With(_vectors, index, bytes);

    /// <summary>The names and billed bytes of the table's vector indexes that the request changed.</summary>
    public readonly IEnumerable<(string Name, double Bytes)> VectorsOf(TableSchema table)
        => (_vectors ?? []).Join(
            table.GlobalIndexes, static arm => arm.Index, static index => index.Id,
            static (arm, index) => (index.Name, arm.Units));

    /// <summary>False when the request did not touch the index.</summary>
    public readonly bool TryGetIndex(uint index, out double units)
    {
        if (index >= GlobalIndexSchema.FirstId)
        {
            int at = PositionOf(_globals, index);
            units = at < 0 ? 0 : _globals![at].Units; // it was found there
            return at >= 0;
        }

        units = _indexes[(int)index - 1];
        return (_touched & (1 << ((int)index - 1))) != 0;
    }

    private static GlobalArm[] With(GlobalArm[]? before, uint index, double units)
    {
        int at = PositionOf(before, index);
        GlobalArm[] old = before ?? [];
        GlobalArm[] arms = new GlobalArm[at < 0 ? old.Length + 1 : old.Length];
        old.CopyTo(arms, 0);
        arms[at < 0 ? old.Length : at] = new GlobalArm(index, at < 0 ? units : old[at].Units + units);
        return arms;
    }

    private static int PositionOf(GlobalArm[]? arms, uint index)
        => arms is null ? -1 : Array.FindIndex(arms, arm => arm.Index == index);

    internal readonly record struct GlobalArm(uint Index, double Units);

    [InlineArray(Limits.LocalIndexesMax)]
    private struct IndexArms
    {
        private double _first;
    }
}
