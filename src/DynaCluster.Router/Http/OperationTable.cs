using System.Collections.Frozen;
using DynaCluster.Router.AutoScaling;
using DynaCluster.Router.GlobalTables;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Streams;

namespace DynaCluster.Router.Http;

/// <summary>Maps the X-Amz-Target header to an operation.</summary>
public sealed class OperationTable
{
    private const string Prefix = "DynamoDB_20120810.";
    private const string StreamsPrefix = "DynamoDBStreams_20120810.";

    private readonly FrozenDictionary<string, DynamoOperation>.AlternateLookup<ReadOnlySpan<char>> _byTarget;
    private readonly Dictionary<Type, DynamoOperation> _byType = [];
    private readonly FrozenDictionary<Type, DynamoOperation> _byResponse;

    public OperationTable(IEnumerable<DynamoOperation> served, OperatorBridge? operators = null)
    {
        var byTarget = new Dictionary<string, DynamoOperation>(StringComparer.Ordinal);
        foreach (DynamoOperation operation in served)
        {
            bool hasPrefix = operation.Name.Contains('.', StringComparison.Ordinal); // it belongs to another service
            string prefix = operation.IsOfStreams ? StreamsPrefix : Prefix;
            byTarget[hasPrefix ? operation.Name : prefix + operation.Name] = operation;
            _byType[operation.GetType()] = operation;
        }

        foreach (DynamoOperation operation in operators?.Operations ?? [])
        {
            byTarget[operation.Name] = operation;
        }

        Operators = operators;
        _byTarget = byTarget.ToFrozenDictionary(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

        // Operations that share a type of response have no gRPC method.
        _byResponse = _byType.Values.Where(static one => one.ResponseType is not null)
            .DistinctBy(static one => one.ResponseType) // only operations without a gRPC method share a type
            .ToFrozenDictionary(static one => one.ResponseType!); // selected above
    }

    /// <summary>Null if the HTTP API has no operator methods.</summary>
    internal OperatorBridge? Operators { get; }

    internal IEnumerable<string> Targets => _byTarget.Dictionary.Keys;

    public static OperationTable Of(RouterContext context, OperatorBridge? operators = null)
        => new(TableOperations.All(context).Concat(ItemOperations.All(context))
            .Concat(StreamOperations.All(context)).Concat(GlobalTableOperations.All(context))
            .Concat(ScalingOperation.All(context)), operators);

    /// <summary>Returns the operation for a target; null if there is none.</summary>
    public DynamoOperation? Find(ReadOnlySpan<char> target)
        => _byTarget.TryGetValue(target, out DynamoOperation? operation) ? operation : null;

    /// <summary>
    /// Returns an operation by its type, for callers such as the gRPC and DAX APIs. The operation must be in the table.
    /// </summary>
    internal TOperation Served<TOperation>()
        where TOperation : DynamoOperation
        => (TOperation)_byType[typeof(TOperation)];

    /// <summary>The operation that returns messages of this type; null if the method has a codec of its own.</summary>
    internal DynamoOperation? Find(Type response) => _byResponse.GetValueOrDefault(response);
}
