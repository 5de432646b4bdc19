using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace DynaCluster.Router.Http;

/// <summary>
/// Exposes the operator gRPC methods listed in <see cref="Rights"/> as targets of the HTTP API, because browsers cannot
/// use gRPC. Messages use the protobuf JSON mapping.
/// </summary>
public sealed class OperatorBridge : ServiceBinderBase
{
    private readonly OperatorAuthorizer _authorizer;

    /// <param name="regions">Null if this node is no replicator.</param>
    public OperatorBridge(
        RouterContext router, Admin.AdminBase cluster, RegionAdmin.RegionAdminBase? regions,
        Backups.BackupsBase? backups = null, CapacityAdmin.CapacityAdminBase? capacity = null)
    {
        _authorizer = new OperatorAuthorizer(router);
        Admin.BindService(this, cluster);
        if (regions is not null)
        {
            RegionAdmin.BindService(this, regions);
        }

        if (backups is not null)
        {
            Backups.BindService(this, backups);
        }

        if (capacity is not null)
        {
            CapacityAdmin.BindService(this, capacity);
        }
    }

    internal List<DynamoOperation> Operations { get; } = [];

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null && Rights.Find(Rights.OperatorPrefix + method.Name) is not null)
        {
            Operations.Add(new BridgedMethod(
                method.Name, _authorizer, async (request, call) => (IMessage)await handler((TRequest)request, call)));
        }
    }

    /// <summary>Streaming methods are not bridged.</summary>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
    }

    private sealed class BridgedMethod(
        string method, OperatorAuthorizer authorizer, Func<IMessage, ServerCallContext, Task<IMessage>> answer)
        : DynamoOperation(Rights.OperatorPrefix + method)
    {
        public override async ValueTask<ApiError?> ExecuteAsync(
            RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token)
        {
            if (body.Length > Limits.KeptBufferBytesMax)
            {
                return ApiErrors.BodyTooLarge;
            }

            MethodDescriptor described = Admin.Descriptor.FindMethodByName(method)
                ?? RegionAdmin.Descriptor.FindMethodByName(method) ?? Backups.Descriptor.FindMethodByName(method)
                ?? CapacityAdmin.Descriptor.FindMethodByName(method);
            IMessage request;
            try
            {
                request = JsonParser.Default.Parse(
                    body.Length == 0 ? "{}" : Encoding.UTF8.GetString(body.Span), described.InputType);
            }
            catch (IOException wrong) // of its JSON, or of its fields
            {
                return ApiErrors.MalformedJson with { Message = wrong.Message };
            }

            access.AuditParameters = OperatorAuthorizer.ParametersOf(request);
            if (await authorizer.AuthorizeAsync(request, access, token) is { } denial)
            {
                return denial;
            }

            JsonFormatter formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));
            string json = formatter.Format(await answer(request, new BridgedCall(Name, token)));
            response.Json.WriteRawValue(json, skipInputValidation: true);
            return null;
        }
    }

    /// <summary>A call context without metadata: the HTTP endpoint has already authorized the caller.</summary>
    private sealed class BridgedCall(string name, CancellationToken token) : ServerCallContext
    {
        protected override string MethodCore => name;

        protected override string HostCore => "";

        protected override string PeerCore => "";

        protected override DateTime DeadlineCore => DateTime.MaxValue;

        protected override Metadata RequestHeadersCore => Metadata.Empty;

        protected override CancellationToken CancellationTokenCore => token;

        protected override Metadata ResponseTrailersCore => Metadata.Empty;

        protected override Status StatusCore { get; set; }

        protected override WriteOptions? WriteOptionsCore { get; set; }

        protected override AuthContext AuthContextCore => new(null, []);

        protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options)
            => throw new NotSupportedException();

        protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders)
            => throw new NotSupportedException();
    }
}
