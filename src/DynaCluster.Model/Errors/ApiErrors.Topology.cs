namespace DynaCluster.Model.Errors;

public static partial class ApiErrors
{
    /// <summary>The request had no effect, and its sender must divide the work again by the newest map.</summary>
    public static ApiError RangeChanged { get; } =
        Unavailable("A partition group has just split. Retry the request.") with { Code = ErrorCode.RangeChanged };

    /// <param name="holders">Such as "node 2, 3" or "region eu-west-1".</param>
    public static ApiError FeatureLevelMissing(uint level, string holders) => Validation(
        $"This needs feature level {level}, which {holders} does not announce. Run the current version there, without "
        + "--hold-level.");

    public static ApiError TaskRejected(FormattableString reason) => Validation(FormattableString.Invariant(reason));
}
