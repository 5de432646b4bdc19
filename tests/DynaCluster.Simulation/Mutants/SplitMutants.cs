using DynaCluster.Model.Keys;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Faulty implementations of splits.</summary>
public static class SplitMutants
{
    /// <summary>A read is admitted by the range at its arrival (hazard E1).</summary>
    public static NodeForms ChecksRangeFirst(NodeForms forms) => Intercept(
        forms with { HasSlowReads = true },
        static (_, life, request) =>
        {
            if (request is IReplicaRead { Target: { } target } && life.Host!.Leads(target.Group)
                && life.Host.MeasureLoad(target.Group)?.RangeEpoch == target.RangeEpoch)
            {
                target.RangeEpoch = 0;
            }

            return null;
        });

    /// <summary>A Query or Scan is cut by one map and sent with the epoch of a later one (hazard E3).</summary>
    public static NodeForms ScansWithNewestEpoch(NodeForms forms) => Redirect(forms, static (cluster, request)
        => (request as RangeRequest)?.Target.RangeEpoch = cluster.Ring.Map.EpochOf(request.Group));

    /// <summary>Hazard E10.</summary>
    public static NodeForms DeletesFirst(NodeForms forms) => forms with { Elastic = new() { DeletesFirst = true } };

    /// <summary>A child sends index entries while its parent still has older ones (hazard E16).</summary>
    public static NodeForms ShipsEarly(NodeForms forms) => Intercept(forms, static (_, _, request)
        => request is BackfillRequest { DeliveredIndex: > 0 } ? new BackfillResponse { Finished = true } : null);

    /// <summary>The parent is asked for outcomes that its child has decided (hazard E36).</summary>
    public static NodeForms AsksWrongHalf(NodeForms forms) => Redirect(forms, static (cluster, request) =>
    {
        if (request is OutcomeRequest outcome
            && cluster.Ring.Splits.FirstOrDefault(split => split.Child == outcome.Group) is { } origin)
        {
            (outcome.Group, outcome.RangeEpoch) = (origin.Parent, 0);
        }
    });

    /// <summary>A part of a transaction goes to the new owner of its first key (hazard E42).</summary>
    public static NodeForms ReroutesByFirstKey(NodeForms forms) => Redirect(forms, static (cluster, request) =>
    {
        if (request is TransactReadRequest { Items: [var first, ..] })
        {
            (first.Target.Group, first.Target.RangeEpoch) = cluster.Ring.Map.OwnerOf(KeyCodec.HashOf(first.Key.Span));
        }
    });

    private static NodeForms Redirect(NodeForms forms, Action<SimulatedCluster, IGroupRequest> redirect)
        => forms with { Elastic = new() { Redirect = redirect } };

    private static NodeForms Intercept(
        NodeForms forms, Func<SimulatedCluster, NodeLife, IGroupRequest, IGroupAnswer?> intercept)
        => forms with { Elastic = new() { Intercept = intercept } };
}
