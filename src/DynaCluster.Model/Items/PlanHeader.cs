namespace DynaCluster.Model.Items;

/// <summary>The first two bytes of a compiled expression, which a node can check without the compiler.</summary>
public static class PlanHeader
{
    public const byte Version = 1;

    // The values of PlanKind.
    public const byte Condition = 1;
    public const byte Projection = 2;
    public const byte Update = 3;

    /// <summary>Whether a plan is absent, or is one of a kind that this version evaluates.</summary>
    public static bool IsReadable(ReadOnlySpan<byte> plan, byte kind)
        => plan.IsEmpty || (plan is [Version, var actual, _, ..] && actual == kind);
}
