using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.AutoScaling;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Iam;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.Providers;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Telemetry.Audit;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.ObjectPool;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Http;

/// <summary>
/// The DynamoDB HTTP API: the entry point for every HTTP request. Checks run in DynamoDB's order: body size, method and
/// content type, JSON, target, signature, permissions. Then the operation runs.
/// </summary>
public sealed partial class DynamoEndpoint
{
    private const string JsonType = "application/json";
    private const string AmzJsonType = "application/x-amz-json-1.0";
    private const string OtherServicesType = "application/x-amz-json-1.1";
    private const int ServiceNameLengthMax = 100;

    private readonly OperationTable _operations;
    private readonly RequestPipeline _pipeline;
    private readonly TokenService _tokens;
    private readonly IamService _iam;
    private readonly RouterOptions _options;
    private readonly OtherRegionGuard _regions;
    private readonly RequestIds _requestIds;
    private readonly FailureEvents _failures;
    private readonly DefaultObjectPool<Exchange> _exchanges;

    public DynamoEndpoint(RouterContext context)
        : this(context, OperationTable.Of(context))
    {
    }

    public DynamoEndpoint(RouterContext context, OperationTable operations)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(operations);
        _operations = operations;
        _pipeline = new RequestPipeline(context);
        Providers = new ProviderDirectory(context);
        _tokens = new TokenService(context.Options, Providers, context.Time);
        _iam = new IamService(context, operations.Operators?.Identities);
        _options = context.Options;
        Memory = context.Memory;
        _regions = new OtherRegionGuard(context);
        _requestIds = new RequestIds(context.Random);
        _failures = new FailureEvents(context.Log, context.Time);
        _exchanges = new DefaultObjectPool<Exchange>(
            new Exchange.Policy(context.Time, context.Memory), Limits.KeptExchangesMax);
    }

    /// <summary>Authenticates callers; null if there is no authentication.</summary>
    public Gatekeeper? Gate { get; init; }

    public ProviderDirectory Providers { get; }

    public MemoryBudget Memory { get; }

    public async Task HandleAsync(HttpContext context)
    {
        IHeaderDictionary headers = context.Response.Headers;
        string requestId = _requestIds.Next();
        headers["x-amzn-RequestId"] = requestId;
        headers.Server = "Server"; // the value that DynamoDB sends
        if (context.Request.Headers.Origin is { Count: > 0 } origin)
        {
            // With authentication on, every origin is allowed, because a browser never adds these credentials itself.
            if (Gate?.Mode != AuthMode.On && !_options.Origins.Allow(origin))
            {
                await RejectOriginAsync(context, origin);
                return;
            }

            if (HandleCors(context))
            {
                return;
            }
        }

        if (!HttpMethods.IsPost(context.Request.Method) && !IsStsQuery(context.Request))
        {
            await HandleOtherMethodAsync(context);
            return;
        }

        Exchange exchange = _exchanges.Get();
        bool reusable = false;
        try
        {
            HttpContextView view = new(context);
            await (Forwarder?.FindTarget(view) is { } region
                ? ForwardAsync(context, exchange, Forwarder, region)
                : HandlePostAsync(context, view, exchange));
            reusable = true;
        }
        catch (Exception failure)
        {
            if (StatusOf(failure) is { } status)
            {
                await SendTextAsync(context, status, "");
            }
            else
            {
                context.Abort();
            }
        }
        finally
        {
            Release(exchange, reusable);
        }
    }

    /// <returns>Null if the client has disconnected or is too slow, and gets no response.</returns>
    private int? StatusOf(Exception failure)
    {
        if (failure is OperationCanceledException or IOException)
        {
            return (failure as BadHttpRequestException)?.StatusCode;
        }

        _failures.Add("An HTTP request", failure);
        return StatusCodes.Status500InternalServerError;
    }

    private void Release(Exchange exchange, bool reusable)
    {
        if (reusable)
        {
            _exchanges.Return(exchange);
        }
        else
        {
            exchange.Dispose();
        }
    }

    private void NoteUnread(ApiError error)
    {
        if (ReferenceEquals(error, ApiErrors.LargeBodies))
        {
            _failures.AddLackOfMemory();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask HandlePostAsync(HttpContext context, RequestView view, Exchange exchange)
    {
        HttpRequest request = context.Request;
        string? type = MediaType(request.ContentType)
            ?? (FindOtherService(view) is { } other
                && (other + "." == ScalingOperation.Prefix || TargetOf(view) is DescribeKeyOperation.Target)
                ? OtherServicesType
                : null);
        SignatureClaim? claim = Inspect(view);
        ApiError? bodyError = type is null && IsForm(request) && request.ContentLength > Limits.KeptBufferBytesMax
            ? ApiErrors.FormTooLarge
            : BodyReader.IsSmall(request) ? null : CheckBeforeLargeBody(view, claim, request.ContentLength);
        bodyError ??= await BodyReader.ReadAsync(request, exchange, isSigned: claim is not null);
        if (bodyError is not null)
        {
            NoteUnread(bodyError);
            await RejectUnreadAsync(context, exchange, bodyError);
            return;
        }

        if ((type is null || !HttpMethods.IsPost(request.Method))
            && FindQuery(request, exchange.Body) is var (protocol, fields))
        {
            await HandleQueryAsync(context, protocol, fields, exchange);
            return;
        }

        if (type is null && FindOtherService(view) is { } service)
        {
            context.Response.ContentType = OtherServicesType;
            await RespondAsync(context, exchange, ApiErrors.ServiceNotSupported(service));
            return;
        }

        if (type is null && exchange.Body.Length > 0)
        {
            await SendTextAsync(context, StatusCodes.Status404NotFound, "<UnknownOperationException/>\n");
            return;
        }

        context.Response.ContentType = type ?? AmzJsonType;
        await RespondAsync(context, exchange, await ExecuteAsync(view, exchange, claim));
    }

    /// <summary>Rejects a request whose body was not read completely.</summary>
    private static async ValueTask RejectUnreadAsync(HttpContext context, Exchange exchange, ApiError error)
    {
        context.Response.Headers.Connection = "close"; // the body may be longer than SkipAsync discards
        if (error.Status == StatusCodes.Status413PayloadTooLarge)
        {
            await SendTextAsync(context, error.Status, "");
        }
        else if (error == ApiErrors.FormTooLarge)
        {
            await RespondAsync(context, QueryProtocol.Iam, "", error); // clients of STS read it too
        }
        else
        {
            context.Response.ContentType = AmzJsonType;
            await RespondAsync(context, exchange, error);
        }

        await context.Response.BodyWriter.FlushAsync();
        await BodyReader.SkipAsync(context.Request, exchange.Begin(Limits.HttpBodyDuration));
    }

    /// <returns>Null if signatures are not checked.</returns>
    private SignatureClaim? Inspect(RequestView request)
        => Gate is { Mode: not AuthMode.Off } ? Gate.Inspect(request, TargetOf(request)) : default(SignatureClaim?);

    /// <summary>A stranger must not make the node hold a body that is not small.</summary>
    /// <returns>Null if the body is to be read.</returns>
    private ApiError? CheckBeforeLargeBody(RequestView request, in SignatureClaim? claim, long? length)
        => length > Limits.RequestBodyBytesMax ? ApiErrors.BodyTooLarge
            : Gate is { Mode: AuthMode.On } && claim?.Error is { } error
                ? Gate.Refuse(request, PermitOf(_operations.Find(TargetOf(request))), error)
            : null;

    /// <param name="claim">The request's signature; null if signatures are not checked.</param>
    private ValueTask<ApiError?> ExecuteAsync(RequestView request, Exchange exchange, in SignatureClaim? claim)
    {
        DynamoOperation? operation = _operations.Find(TargetOf(request));
        if (!JsonText.IsEncodedRight(exchange.Body.Span))
        {
            return new(ApiErrors.MalformedJson);
        }

        if (operation is null)
        {
            bool isMalformed = exchange.Body.Length > 0 && !JsonText.IsWellFormed(exchange.Body.Span);
            return new(isMalformed ? ApiErrors.MalformedJson : ApiErrors.UnknownTarget);
        }

        Permit permit = PermitOf(operation);
        Outcome<RequestAccess> access = CheckRegion(Admit(request, permit, claim, exchange.Body), request, permit);
        if (access.Error is not null)
        {
            bool isMalformed = exchange.Body.Length > 0 && !JsonText.IsWellFormed(exchange.Body.Span);
            return new(isMalformed ? ApiErrors.MalformedJson : access.Error);
        }

        exchange.Body.Host = request.Host;
        exchange.Response.MustAnswer = !operation.IsRead;
        access.Value.Memory = exchange.Memory;
        ValueTask<ApiError?> running = _pipeline.RunAsync(
            new HttpCall(operation, exchange), access.Value, exchange.Begin(_options.RequestDeadline));
        return running.IsCompleted ? running : access.Value.EndIfLeftAsync(running, exchange.Deadline, request.Left);
    }

    private Outcome<RequestAccess> CheckRegion(Outcome<RequestAccess> access, RequestView request, Permit permit)
    {
        if (access.Error is not null || _regions.Check(request, permit) is not { } error)
        {
            return access;
        }

        access.Value.Report(error);
        return error;
    }

    /// <summary>Returns X-Amz-Target. A presigned request has it in the query string, all of which is signed.</summary>
    private static ReadOnlySpan<char> TargetOf(RequestView request)
        => request.Find(SigV4Verifier.TargetName) is { } target
            ? target.Span
            : request.Query[SigV4Verifier.TargetName].ToString();

    /// <summary>The service of a request that an SDK meant for Application Auto Scaling, KMS or the like.</summary>
    private static string? FindOtherService(RequestView request)
    {
        ReadOnlySpan<char> target = TargetOf(request);
        return request[HeaderNames.ContentType].StartsWith(OtherServicesType, StringComparison.OrdinalIgnoreCase)
            && target.LastIndexOf('.') is > 0 and <= ServiceNameLengthMax and var end
            && !target.StartsWith("DynamoDB", StringComparison.Ordinal)
            ? target[..end].ToString()
            : null;
    }

    private static string? MediaType(ReadOnlySpan<char> type)
    {
        int parameters = type.IndexOf(';');
        type = (parameters < 0 ? type : type[..parameters]).Trim();
        if (type.Equals(AmzJsonType, StringComparison.OrdinalIgnoreCase))
        {
            return AmzJsonType;
        }

        return type.Equals(JsonType, StringComparison.OrdinalIgnoreCase) ? JsonType : null;
    }
}
