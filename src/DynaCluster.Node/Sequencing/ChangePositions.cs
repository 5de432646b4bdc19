using DynaCluster.Model.Changes;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Sequencing;

/// <summary>Converts change log offsets to and from their form in messages.</summary>
internal static class ChangePositions
{
    public static ChangePosition Of(ChangeOffset offset) => new() { Index = offset.Index, Ordinal = offset.Ordinal };

    /// <param name="position">Null means the offset before all changes.</param>
    public static ChangeOffset PlaceOf(ChangePosition? position)
        => position is null ? default : new ChangeOffset(position.Index, position.Ordinal);
}
