namespace DynaCluster.Expressions.Syntax;

/// <summary>The request parameter that an expression came from.</summary>
internal enum ExpressionKind
{
    Condition,
    Filter,
    KeyCondition,
    Projection,
    Search,
    Update,
}

internal static class ExpressionKinds
{
    /// <summary>The parameter's name, as errors write it.</summary>
    public static string ParameterName(this ExpressionKind kind) => kind switch
    {
        ExpressionKind.Condition => "ConditionExpression",
        ExpressionKind.Filter => "FilterExpression",
        ExpressionKind.KeyCondition => "KeyConditionExpression",
        ExpressionKind.Projection => "ProjectionExpression",
        ExpressionKind.Search => "SearchConditionExpression",
        _ => "UpdateExpression",
    };
}
