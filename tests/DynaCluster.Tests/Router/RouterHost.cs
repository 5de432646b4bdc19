using System.Text;
using DynaCluster.Archive.Stores;
using DynaCluster.Expressions;
using DynaCluster.Model.Flows;
using DynaCluster.Router.GlobalTables;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Streams;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Router;

/// <summary>A router in one process without sockets: requests go to the door as they come from Kestrel.</summary>
internal sealed class RouterHost
{
    private readonly DynamoEndpoint _door;

    /// <param name="more">Operations beside, or in place of, the product's.</param>
    public RouterHost(RouterOptions? options = null, ILogger? log = null, params DynamoOperation[] more)
        : this(int.MaxValue, options, log, more)
    {
    }

    private RouterHost(
        int memoryBytes, RouterOptions? options, ILogger? log, DynamoOperation[] more, IBuckets? buckets = null)
    {
        Memory = new MemoryBudget(memoryBytes, Time);
        Partitions = new FakePartitions(Time);
        Context = new RouterContext
        {
            Options = options ?? new RouterOptions(),
            Catalog = Partitions.View,
            Partitions = new PartitionClient(
                Partitions, new ScriptedView(() => Partitions.View.Current.Map), Time, new Random(1)),
            Expressions = new ExpressionCompiler(),
            Time = Time,
            Random = new Random(2),
            Memory = Memory,
            Buckets = buckets,
            ProviderNetwork = new(
                (host, token) => Providers.ResolveAsync(host, token),
                (addresses, port, token) => Providers.ConnectAsync(addresses, port, token)),
            Log = log ?? NullLogger.Instance,
        };
        _door = new DynamoEndpoint(
            Context,
            new OperationTable([.. TableOperations.All(Context), .. ItemOperations.All(Context),
                .. StreamOperations.All(Context), .. GlobalTableOperations.All(Context), .. more]));
    }

    public FakeTimeProvider Time { get; } = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123));

    public FakePartitions Partitions { get; }

    /// <summary>By default, no provider can be reached.</summary>
    public ProviderNetwork Providers { get; set; } = new(
        static (_, _) => throw new IOException("no network"), static (_, _, _) => throw new IOException("no network"));

    public MemoryBudget Memory { get; }

    public RouterContext Context { get; }

    /// <param name="bytes">What large requests may hold.</param>
    /// <param name="more">Operations beside the product's.</param>
    public static RouterHost WithMemory(int bytes, params DynamoOperation[] more) => new(bytes, null, null, more);

    public static RouterHost WithMemory(int bytes, ILogger log, params DynamoOperation[] more)
        => new(bytes, null, log, more);

    public static RouterHost WithBuckets(IBuckets buckets) => new(int.MaxValue, null, null, [], buckets);

    /// <summary>A request as an SDK sends it.</summary>
    public Task<DoorAnswer> CallAsync(string operation, string json)
        => CallAsync(operation, Encoding.UTF8.GetBytes(json));

    public Task<DoorAnswer> CallAsync(string operation, byte[] body)
        => CallTargetAsync("DynamoDB_20120810." + operation, body);

    /// <summary>A request to the API of streams.</summary>
    public Task<DoorAnswer> CallStreamsAsync(string operation, string json)
        => CallTargetAsync("DynamoDBStreams_20120810." + operation, Encoding.UTF8.GetBytes(json));

    private Task<DoorAnswer> CallTargetAsync(string target, byte[] body)
        => SendAsync(request =>
        {
            request.Headers["X-Amz-Target"] = target;
            request.ContentType = "application/x-amz-json-1.0";
            request.Body = new MemoryStream(body);
            request.ContentLength = body.Length;
        });

    /// <summary>What it answers when nothing else ends for as long as it waits.</summary>
    public async Task<T> StallAsync<T>(Task<T> call)
    {
        while (!call.IsCompleted)
        {
            Time.Advance(MemoryBudget.MemoryLineStall);
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System);
        }

        return await call;
    }

    public async Task<DoorAnswer> SendAsync(Action<HttpRequest> fill)
    {
        var context = new DefaultHttpContext();
        context.Request.Method = "POST";
        context.Request.Path = "/";
        context.Request.Headers.Host = "db.example:8000";
        var sent = new MemoryStream();
        context.Response.Body = sent;
        fill(context.Request);
        await _door.HandleAsync(context);
        await context.Response.BodyWriter.FlushAsync();
        return new DoorAnswer(context.Response.StatusCode, sent.ToArray(), context.Response.Headers);
    }
}
