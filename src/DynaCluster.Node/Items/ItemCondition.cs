using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Node.Items;

/// <summary>
/// The condition of a write. An expensive condition is evaluated outside the sequencer, and the result remains valid
/// while the item's version is unchanged.
/// </summary>
/// <param name="plan">The compiled condition; empty if there is none.</param>
internal struct ItemCondition(ByteString plan)
{
    private ItemVersion _evaluatedVersion;
    private bool? _result;

    /// <summary>Evaluates the condition on the prefetched item, outside the sequencer, if it is expensive.</summary>
    /// <param name="stored">The stored header and item.</param>
    public void Prefetch(ReadOnlyMemory<byte> stored)
    {
        if (!ConditionEvaluator.IsCostly(plan.Span, stored.Length))
        {
            return;
        }

        try
        {
            (_evaluatedVersion, _result) = (ItemVersion.Of(stored), null);
            EvaluatePending();
        }
        catch (Exception)
        {
            // The sequencer's evaluation of the write fails in the same way and reports the error.
        }
    }

    /// <summary>
    /// Whether <see cref="EvaluatePending"/> must run for this version before <see cref="Holds"/> is called.
    /// If so, the version
    /// is kept for it.
    /// </summary>
    public bool IsOpen(in ItemVersion version)
    {
        if (!ConditionEvaluator.IsCostly(plan.Span, version.Item.Length) || HasResultFor(version))
        {
            return false;
        }

        _evaluatedVersion = version;
        _result = null;
        return true;
    }

    /// <summary>
    /// Evaluates the condition on the version that <see cref="IsOpen"/> kept. An existing result is not recomputed,
    /// because the memory of its version may have been returned to the pool.
    /// </summary>
    public void EvaluatePending() => _result ??= Evaluate(_evaluatedVersion);

    public readonly bool Holds(in ItemVersion version)
        => HasResultFor(version) ? _result.GetValueOrDefault() : Evaluate(version);

    // A key's timestamps only increase, so a timestamp identifies one version.
    private readonly bool HasResultFor(in ItemVersion version)
        => _result is not null && _evaluatedVersion.Stamp == version.Stamp;

    private readonly bool Evaluate(in ItemVersion version)
        => ConditionEvaluator.Evaluate(plan.Span, new MapView(version.Item.Span));
}
