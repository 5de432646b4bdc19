using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.PartiQl;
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

    public OperatorBridge(RouterContext router, OperatorServices services)
    {
        ArgumentNullException.ThrowIfNull(services);
        _authorizer = new OperatorAuthorizer(router);
        Operations = [new CheckPermissionOperation(), new ExplainStatementOperation(new ItemContext(router))];
        if (services is { Cluster: { } cluster, Backups: { } backups })
        {
            Operations.Add(new ExamineClusterOperation(cluster, backups, services.Regions, router.Time));
        }

        Identities = services.Access;
        Admin.BindService(this, services.Cluster);
        Access.BindService(this, services.Access);
        RegionAdmin.BindService(this, services.Regions);
        Backups.BindService(this, services.Backups);
        CapacityAdmin.BindService(this, services.Capacity);
    }

    internal List<DynamoOperation> Operations { get; }

    /// <summary>The service behind the IAM API, or null.</summary>
    internal Access.AccessBase? Identities { get; }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null && Rights.Find(Rights.OperatorPrefix + method.Name) is not null)
        {
            Operations.Add(new BridgedMethod(
                method.Name, _authorizer, async (request, call) => (IMessage)await handler((TRequest)request, call)));
        }
    }

    /// <summary>Of the streaming methods, only those that read a rewind are bridged.</summary>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is ServerStreamingServerMethod<TRequest, RewindPage> read)
        {
            Operations.Add(new BridgedMethod(method.Name, _authorizer, async (request, call) =>
            {
                RewindSummaryWriter pages = new();
                await read((TRequest)request, pages, call);
                return pages.Summary;
            }));
        }
    }

    private sealed class BridgedMethod(
        string method, OperatorAuthorizer authorizer, Func<IMessage, ServerCallContext, Task<IMessage>> invoke)
        : DynamoOperation(Rights.OperatorPrefix + method)
    {
        public override async ValueTask<ApiError?> ExecuteAsync(
            RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token)
        {
            if (body.Length > Limits.KeptBufferBytesMax)
            {
                return ApiErrors.BodyTooLarge;
            }

            MethodDescriptor descriptor = Admin.Descriptor.FindMethodByName(method)
                ?? RegionAdmin.Descriptor.FindMethodByName(method) ?? Backups.Descriptor.FindMethodByName(method)
                ?? CapacityAdmin.Descriptor.FindMethodByName(method) ?? Access.Descriptor.FindMethodByName(method);
            IMessage request;
            try
            {
                request = JsonParser.Default.Parse(
                    body.Length == 0 ? "{}" : Encoding.UTF8.GetString(body.Span), descriptor.InputType);
            }
            catch (IOException invalid) // malformed JSON or invalid fields
            {
                return ApiErrors.MalformedJson with { Message = invalid.Message };
            }

            if (await authorizer.AuthorizeAsync(request, access, token) is { } denial)
            {
                return denial;
            }

            JsonFormatter formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));
            BridgedCall call = new(Name, token);
            call.SetOrigin(access.Origin);
            call.SetJobCaller(access.DescribeForJob);
            call.SetTableFilter(access.MaySee);
            ApiError? sourceDenial = null;
            call.SetSourceCheck((source, archived, isKept) =>
            {
                if ((sourceDenial = OperatorAuthorizer.AuthorizeSource(source, archived, isKept, access)) is not null)
                {
                    throw new ApiException(sourceDenial);
                }
            });
            IMessage result = await invoke(request, call);
            if (sourceDenial is not null)
            {
                return sourceDenial;
            }

            access.RefusalInResponse = OperatorAuthorizer.RefusalOf(result);
            response.Json.WriteRawValue(formatter.Format(result), skipInputValidation: true);
            return null;
        }
    }
}

/// <summary>The services behind an <see cref="OperatorBridge"/>. Each is null if this node does not have it.</summary>
public sealed record OperatorServices(
    Admin.AdminBase? Cluster, Access.AccessBase? Access, RegionAdmin.RegionAdminBase? Regions,
    Backups.BackupsBase? Backups, CapacityAdmin.CapacityAdminBase? Capacity);
