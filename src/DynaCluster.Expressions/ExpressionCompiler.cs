using System.Text;
using DynaCluster.Expressions.Binding;
using DynaCluster.Expressions.Plans;
using DynaCluster.Expressions.Syntax;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;

namespace DynaCluster.Expressions;

/// <summary>
/// Compiles the UTF-8 text of an expression into a plan. Runs every check that DynamoDB makes before it accesses an
/// item, with the same error messages. Keeps a bounded cache of parsed expressions. Thread-safe.
/// </summary>
/// <remarks>
/// The service checks the expressions of a request in this order: update, condition; or filter, projection, key
/// condition; and after them all <see cref="Substitutions.CheckAllUsed"/>.
/// </remarks>
public sealed class ExpressionCompiler
{
    private readonly SyntaxCache<SyntaxNode> _conditions = new(ParseCondition);
    private readonly SyntaxCache<ProjectionNode> _projections = new(ParseProjection);
    private readonly SyntaxCache<UpdateNode> _updates = new(ParseUpdate);

    public Outcome<byte[]> CompileCondition(ReadOnlySpan<byte> text, Substitutions substitutions)
        => CompileCondition(ExpressionKind.Condition, text, substitutions, new ConditionScope([], null));

    /// <param name="keys">Key attributes of what is read: a filter of a Query may not name them. Empty for a
    /// Scan.</param>
    /// <param name="names">Takes the attributes that the filter's paths begin with, perhaps more than once.</param>
    public Outcome<byte[]> CompileFilter(
        ReadOnlySpan<byte> text,
        Substitutions substitutions,
        IReadOnlyList<KeyAttributeSchema> keys,
        ICollection<string>? names = null)
        => CompileCondition(ExpressionKind.Filter, text, substitutions, new ConditionScope(keys, names));

    public Outcome<SearchCondition> CompileSearchCondition(ReadOnlySpan<byte> text, Substitutions substitutions)
    {
        try
        {
            return CompileCondition(ExpressionKind.Search, text, substitutions, new([], null)).Error
                is { } error
                ? error
                : new SearchCondition(_conditions.Get(text), substitutions);
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidExpression(ExpressionKind.Search.ParameterName(), e.Reason);
        }
    }

    public Outcome<byte[]> CompileProjection(ReadOnlySpan<byte> text, Substitutions substitutions)
    {
        try
        {
            CheckLength(text);
            ProjectionNode projection = _projections.Get(text);
            PathTree tree = PathTree.Build(
                Array.ConvertAll(projection.Paths, path => PathBinder.Resolve(path, substitutions)));
            using PlanWriter plan = new(PlanKind.Projection);
            tree.Write(plan, _ => 0);
            return plan.ToArray();
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidExpression(ExpressionKind.Projection.ParameterName(), e.Reason);
        }
    }

    public Outcome<byte[]> CompileUpdate(ReadOnlySpan<byte> text, Substitutions substitutions, TableSchema schema)
    {
        try
        {
            CheckLength(text);
            return new UpdateBinder(substitutions, schema).Bind(_updates.Get(text));
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidExpression(ExpressionKind.Update.ParameterName(), e.Reason);
        }
        catch (ApiException e)
        {
            return e.Error;
        }
    }

    /// <param name="sortKey">Null where the table or index has none.</param>
    public Outcome<KeySelection> CompileKeyCondition(
        ReadOnlySpan<byte> text,
        Substitutions substitutions,
        KeyAttributeSchema partitionKey,
        KeyAttributeSchema? sortKey)
        => CompileKeyCondition(text, substitutions, [partitionKey], sortKey is null ? [] : [sortKey]);

    /// <summary>The same where keys may have several attributes, as those of global indexes.</summary>
    /// <param name="sortKey">Empty where the index has none.</param>
    public Outcome<KeySelection> CompileKeyCondition(
        ReadOnlySpan<byte> text,
        Substitutions substitutions,
        IReadOnlyList<KeyAttributeSchema> partitionKey,
        IReadOnlyList<KeyAttributeSchema> sortKey)
    {
        try
        {
            CheckLength(text);
            SyntaxNode condition = _conditions.Get(text);
            using PlanWriter plan = new(PlanKind.Condition);
            new ConditionBinder(substitutions, plan).Bind(condition);
            return new KeyConditionBinder(substitutions, partitionKey, sortKey).Bind(condition);
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidExpression(ExpressionKind.KeyCondition.ParameterName(), e.Reason);
        }
        catch (ApiException e)
        {
            return e.Error;
        }
    }

    /// <summary>What can be said of a key condition without its table: syntax, names, values and their types.</summary>
    public ApiError? CheckKeyCondition(ReadOnlySpan<byte> text, Substitutions substitutions)
        => CompileCondition(ExpressionKind.KeyCondition, text, substitutions, new ConditionScope([], null)).Error;

    /// <summary>Finds a path that looks inside a key attribute.</summary>
    /// <param name="text">A condition that has been compiled without an error.</param>
    public ApiError? CheckKeysScalar(ReadOnlySpan<byte> text, Substitutions substitutions, TableSchema schema)
    {
        try
        {
            using PlanWriter plan = new(PlanKind.Condition);
            new ConditionBinder(substitutions, plan) { PathSeen = path => KeyAttributes.CheckScalar(path, schema) }
                .Bind(_conditions.Get(text));
            return null;
        }
        catch (ApiException e)
        {
            return e.Error;
        }
    }

    private Outcome<byte[]> CompileCondition(
        ExpressionKind kind,
        ReadOnlySpan<byte> text,
        Substitutions substitutions,
        ConditionScope scope)
    {
        try
        {
            CheckLength(text);
            using PlanWriter plan = new(PlanKind.Condition);
            ConditionBinder binder = new(substitutions, plan) { PathSeen = scope.PathSeen };
            binder.Bind(_conditions.Get(text));
            return scope.Key is null ? plan.ToArray() : ApiErrors.FilterOnKey(scope.Key.Name);
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidExpression(kind.ParameterName(), e.Reason);
        }
    }

    // Before the syntax, and whatever the text: so no text longer than this is ever parsed or kept.
    private static void CheckLength(ReadOnlySpan<byte> text)
    {
        if (text.Length > Limits.ExpressionBytesMax)
        {
            throw new ExpressionException(ExpressionFaults.TooLong);
        }

        if (!text.ContainsAnyExcept(" \t\r\n"u8))
        {
            throw new ExpressionException(ExpressionFaults.Empty);
        }
    }

    private static SyntaxNode ParseCondition(ReadOnlyMemory<byte> text)
    {
        SyntaxNode condition = Parser.ParseCondition(text);
        StructureCheck.Condition(condition);
        return condition;
    }

    private static ProjectionNode ParseProjection(ReadOnlyMemory<byte> text)
    {
        ProjectionNode projection = Parser.ParseProjection(text);
        StructureCheck.Projection(projection);
        return projection;
    }

    private static UpdateNode ParseUpdate(ReadOnlyMemory<byte> text)
    {
        UpdateNode update = Parser.ParseUpdate(text);
        StructureCheck.Update(update);
        return update;
    }

    /// <summary>Restricts and collects the attributes that a condition's paths refer to.</summary>
    /// <param name="keys">Attributes that the condition must not refer to.</param>
    /// <param name="names">Receives the attributes that the condition refers to.</param>
    private sealed class ConditionScope(IReadOnlyList<KeyAttributeSchema> keys, ICollection<string>? names)
    {
        /// <summary>The first of them that it names.</summary>
        public KeyAttributeSchema? Key { get; private set; }

        public Action<PathStep[]>? PathSeen => keys.Count == 0 && names is null ? null : See;

        private void See(PathStep[] path)
        {
            Key ??= KeyAttributes.Find(keys, path[0].Name.Span);
            names?.Add(Encoding.UTF8.GetString(path[0].Name.Span));
        }
    }
}
