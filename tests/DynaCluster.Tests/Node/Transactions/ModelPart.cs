namespace DynaCluster.Tests.Node.Transactions;

/// <summary>
/// One who read or wrote the two items. Who saw or wrote what someone wrote came behind it; who saw an item as it was
/// before someone's write came in front of that.
/// </summary>
/// <param name="SawX">Version; null: it has not looked.</param>
/// <param name="WroteX">Version; 0: it has not written.</param>
internal sealed record ModelPart(char? SawX, char? SawY, char WroteX, char WroteY)
{
    /// <summary>Whether they could have done it one after the other.</summary>
    public static bool HaveOrder(List<ModelPart> parts)
    {
        // Whoever has nobody in front of him is taken away, until all are gone.
        while (parts.Find(one => parts.TrueForAll(other => ReferenceEquals(other, one) || !other.IsBefore(one)))
            is { } first)
        {
            parts.Remove(first);
        }

        return parts.Count == 0;
    }

    private static bool IsBefore(char? saw, char wrote, char? otherSaw, char otherWrote)
        => (wrote != 0 && otherSaw >= wrote) || (wrote != 0 && otherWrote > wrote)
            || (otherWrote != 0 && saw < otherWrote && wrote != otherWrote);

    private bool IsBefore(ModelPart other)
        => IsBefore(SawX, WroteX, other.SawX, other.WroteX) || IsBefore(SawY, WroteY, other.SawY, other.WroteY);
}
