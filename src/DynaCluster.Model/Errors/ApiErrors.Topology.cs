namespace DynaCluster.Model.Errors;

public static partial class ApiErrors
{
    /// <summary>The request had no effect, and its sender must divide the work again by the newest map.</summary>
    public static ApiError RangeChanged { get; } =
        Unavailable("A partition group has just split. Retry the request.") with { Code = ErrorCode.RangeChanged };

    public static ApiError NodeLacksElasticity { get; } = Validation(
        "The cluster has split a group or is evacuating a node, but this node does not advertise support for that. Run "
        + "a newer version on the node, without --hold-level.");

    public static ApiError NodeLacksManyGroups { get; } = Validation(
        "The cluster has more than 128 partition groups, but this node does not advertise support for that. Run a "
        + "newer version on the node, without --hold-level.");

    public static ApiError NodeLacksFiveReplicas { get; } = Validation(
        "The cluster has five replicas, but this node does not advertise support for that. Run a newer version on the "
        + "node, without --hold-level.");

    public static ApiError NodeKeepsNoRunRecord { get; } = Validation(
        "The cluster detects clones and rollbacks, but this node does not advertise support for that. Run a newer "
        + "version on the node.");

    public static ApiError TaskRejected(FormattableString reason) => Validation(FormattableString.Invariant(reason));
}
