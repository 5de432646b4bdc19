using System.Net;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Router.Identity;

/// <summary>A door without sockets whose keys are made by the catalog's real rules and sealed by a real keyring.
/// </summary>
internal sealed class GateBed : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly DynamoEndpoint _door;
    private readonly Random _random = new(1);

    public GateBed(AuthMode mode = AuthMode.On, bool isEncrypted = false, bool isEphemeral = false)
    {
        Router = new(new() { IsEphemeral = isEphemeral });
        State = new AccessState(Router.Partitions.View, new Keyring(KeyringFile), mode, Time)
        {
            IsOperatorLocal = isEncrypted,
        };
        Gate = new Gatekeeper(State, Router.Context.Options);
        OperatorBridge operators = new(Router.Context, new(null, new EmptyAccessService(), null, null, null));
        _door = new DynamoEndpoint(Router.Context, OperationTable.Of(Router.Context, operators)) { Gate = Gate };
        Writer = Add("writer", ManagedPolicies.FullAccess);
        Reader = Add("reader", ManagedPolicies.ReadOnly);
    }

    /// <summary>The same tables behind a door that asks for nothing.</summary>
    public RouterHost Router { get; }

    public FakeTimeProvider Time => Router.Time;

    public AccessState State { get; }

    public Gatekeeper Gate { get; }

    public AccessCredentials Writer { get; }

    public AccessCredentials Reader { get; }

    public string KeyringFile => Path.Combine(_folder.Path, Keyring.FileName);

    public Identities Identities => State.Catalog.Current.Identities;

    public AccessCredentials Add(string user, string policy, AccessCredentials? key = null)
    {
        Assert.Null(TryAdd(user, policy, key ??= AccessCredentials.Create()));
        return key;
    }

    public ApiError? TryAdd(string user, string policy, AccessCredentials key) => Change(new IdentityChange
    {
        AddKey = new() { User = user, Policy = policy, Key = State.Keyring.Seal(key, State.Keyring.AnyKey()) },
    });

    public ApiError? Change(IdentityChange change)
        => Apply(edit => new AccessRules(edit, Time.GetUtcNow(), _random).Apply(change));

    public ApiError? Apply(Func<CatalogEdit, ApiError?> rule) => Router.Partitions.Apply(rule);

    /// <param name="key">Null: it is not signed.</param>
    public HttpRequest Request(
        AccessCredentials? key, string operation = "ListTables", string body = "{}",
        string scope = "us-east-1/dynamodb")
    {
        byte[] bytes = Encoding.UTF8.GetBytes(body);
        string target = operation.Contains('.') ? operation : "DynamoDB_20120810." + operation;
        HttpRequest request = Post(
            key, scope, "/", Convert.ToHexStringLower(SHA256.HashData(bytes)),
            operation.Length > 0 ? [("x-amz-target", target)] : []);
        request.ContentType = "application/x-amz-json-1.0";
        (request.Body, request.ContentLength) = (new MemoryStream(bytes), bytes.Length);
        return request;
    }

    /// <param name="method">Service/Method of gRPC.</param>
    public HttpRequest Call(AccessCredentials? key, string method)
        => Post(key, "us-east-1/dynacluster", "/dynacluster.v1." + method, SigV4.UnsignedPayload, []);

    /// <returns>The name of the error; null: it may go on.</returns>
    public string? Admit(HttpRequest call, bool isConfidential = true)
        => Gate.AdmitCall(call.HttpContext, Rights.Find(call.Path)!, isConfidential)?.Type;

    public Task<DoorAnswer> SendAsync(HttpRequest request) => SendAsync(_door, request);

    public static async Task<DoorAnswer> SendAsync(DynamoEndpoint endpoint, HttpRequest request)
    {
        HttpResponse response = request.HttpContext.Response;
        using MemoryStream sent = new();
        response.Body = sent;
        await endpoint.HandleAsync(request.HttpContext);
        await response.BodyWriter.FlushAsync();
        return new DoorAnswer(response.StatusCode, sent.ToArray(), response.Headers);
    }

    public void Dispose() => _folder.Dispose();

    private HttpRequest Post(AccessCredentials? key, string scope, string path, string payload, (string, string)[] more)
    {
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = IPAddress.Parse("192.0.2.7") } };
        context.Request.Method = "POST";
        context.Request.Path = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = path;
        more = key?.SessionToken is { } token ? [("x-amz-security-token", token), .. more] : more;
        (string, string)[] headers = [("host", "db.example"), ("x-amz-date", SigV4.TimeOf(Time.GetUtcNow())), .. more];
        Array.ForEach(headers, header => context.Request.Headers[header.Item1] = header.Item2);
        context.Request.Headers.Authorization = key is null ? "" : SigV4.Authorize(key, scope, path, headers, payload);
        return context.Request;
    }

    private sealed class EmptyAccessService : Access.AccessBase
    {
        public override Task<ListKeysResponse> ListKeys(ListKeysRequest request, ServerCallContext context)
            => Task.FromResult(new ListKeysResponse());

        public override Task<AccessChangeResponse> CreateKey(CreateKeyRequest request, ServerCallContext context)
            => Task.FromResult(new AccessChangeResponse());
    }
}
