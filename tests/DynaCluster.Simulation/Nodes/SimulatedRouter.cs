using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Hosting;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.Owners;
using DynaCluster.Router.Requests;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The response to a request of DynamoDB's JSON API.</summary>
/// <param name="Body">Empty if there is an error.</param>
public sealed record RouterResponse(ApiError? Error, JsonNode Body);

/// <summary>The production item operations and request pipeline of one process, without HTTP and authentication.
/// </summary>
internal sealed class SimulatedRouter
{
    private readonly TimeProvider _time;
    private readonly OperationTable _operations;
    private readonly RequestPipeline _pipeline;

    public SimulatedRouter(SimulatedCluster cluster, NodeLife life, NodeHost host)
    {
        _time = life.Process.Time;
        Random random = new(cluster.World.Random.Next());
        RouterContext context = new()
        {
            Options = new RouterOptions { SlowRequestTime = TimeSpan.MaxValue },
            Catalog = host.Catalog,
            Partitions = life.CreateClient(life.Partitions, random),
            Expressions = new ExpressionCompiler(),
            Memory = MemoryBudget.OfProcess(long.MaxValue, _time),
            Capacity = host.Partitions.Capacity,
            Gateways = life.Gateways,
            Time = _time,
            Random = random,
            Log = new NodeEvents(cluster, life.Node),
        };
        _operations = new OperationTable(ItemOperations.All(context));
        _pipeline = new RequestPipeline(context);
        Items = context.Items;
    }

    public TableOwners Items { get; }

    /// <summary>Must run in the node's process.</summary>
    public async ValueTask<RouterResponse> CallAsync(string operation, string json, TimeSpan deadline)
    {
        using CancellationTokenSource late = new(deadline, _time);
        using ResponseWriter response = new();
        Call call = new(_operations.Find($"DynamoDB_20120810.{operation}")!, json, response); // a workload's name
        ApiError? error = await _pipeline.RunAsync(call, Rights.Unchecked(operation), late.Token);
        bool hasBody = error is null && !response.Written.IsEmpty;
        return new RouterResponse(error, hasBody ? JsonNode.Parse(response.Written.Span)! : new JsonObject());
    }

    private sealed class Call(DynamoOperation operation, string json, ResponseWriter response) : IOperationCall
    {
        public string Operation => operation.Name;

        public ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
        {
            response.Reset();
            return operation.ExecuteAsync(new RequestBody(Encoding.UTF8.GetBytes(json)), response, access, token);
        }
    }
}
