using System.Net;
using System.Xml.Linq;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Tests.Policies;
using DynaCluster.Tests.Router.Identity;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Iam;

/// <summary>The response to a form request.</summary>
internal sealed record FormReply(int Status, string Xml)
{
    /// <summary>Null on success.</summary>
    public string? Code => Status == 200 ? null : this["Code"];

    public AccessCredentials Credentials
        => new AccessCredentials(Ok["AccessKeyId"], this["SecretAccessKey"]).WithSession(this["SessionToken"]);

    public FormReply Ok => Status == 200 ? this : throw new InvalidOperationException(Xml);

    public string this[string name] => All(name).FirstOrDefault() ?? throw new KeyNotFoundException(Xml);

    public string[] All(string name)
        => [.. XDocument.Parse(Xml).Descendants().Where(one => one.Name.LocalName == name).Select(one => one.Value)];
}

/// <summary>STS and IAM without sockets, over the node's real access service and the catalog's real rules.</summary>
internal sealed class IamBed : IDisposable
{
    public const string Iam = PolicyBed.Iam;

    private readonly DynamoEndpoint _endpoint;

    public IamBed(AuthMode mode = AuthMode.On, bool isEphemeral = false, bool hasConsole = true)
    {
        Gate = new GateBed(mode, isEphemeral: isEphemeral);
        Editor = new(new NodeIdentity(default, 1, default, 1), Gate.State, Gate.Router.Context.Partitions, null);
        OperatorBridge bridge = new(Gate.Router.Context, new(null, Editor.ForConsole, null, null, null));
        _endpoint = new DynamoEndpoint(
            Gate.Router.Context, OperationTable.Of(Gate.Router.Context, hasConsole ? bridge : null))
        {
            Gate = Gate.Gate,
        };
        Admin = Gate.Add("admin", ManagedPolicies.Administrator);
    }

    public GateBed Gate { get; }
    public KeyEditor Editor { get; }
    public AccessCredentials Admin { get; }
    public IPAddress Source { get; set; } = IPAddress.Loopback;
    public DateTimeOffset Now => Gate.Time.GetUtcNow();
    public AccessRecords Records => Gate.State.Catalog.Current.Access;

    /// <param name="fields">Each is NAME=VALUE.</param>
    public static string Form(params IEnumerable<string> fields) => string.Join(
        '&', fields.Select(static field => string.Join('=', field.Split('=', 2).Select(Uri.EscapeDataString))));

    public static string ExchangeForm(string token, string role = "app", params string[] more) => Form(
    [
        "Action=AssumeRoleWithWebIdentity", "Version=2011-06-15", $"RoleArn={Iam}role/{role}", "RoleSessionName=test",
        $"WebIdentityToken={token}", .. more,
    ]);

    /// <summary>An IAM request of the administrator.</summary>
    public Task<FormReply> CallAsync(string action, params string[] fields) => CallAsAsync(Admin, action, fields);

    public async Task<FormReply> DoAsync(string action, params string[] fields) => (await CallAsync(action, fields)).Ok;

    public Task<FormReply> CallAsAsync(AccessCredentials? key, string action, params string[] fields)
        => PostAsync(key, "iam", Form([$"Action={action}", "Version=2010-05-08", .. fields]));

    public Task<FormReply> ExchangeAsync(string token, string role = "app", params string[] more)
        => PostAsync(null, "sts", ExchangeForm(token, role, more));

    public async Task<FormReply> PostAsync(AccessCredentials? key, string service, string body)
    {
        HttpRequest request = Gate.Request(key, "", body, $"us-east-1/{service}");
        request.ContentType = "application/x-www-form-urlencoded; charset=utf-8";
        DoorAnswer response = await SendAsync(request);
        return new FormReply(response.Status, response.Text);
    }

    /// <param name="body">With ` for a quotation mark.</param>
    /// <returns>The name of the error, or null.</returns>
    public async Task<string?> JsonAsync(AccessCredentials? key, string operation, string body = "{}")
    {
        string service = operation.Contains('.') ? "dynacluster" : "dynamodb";
        DoorAnswer response =
            await SendAsync(Gate.Request(key, operation, body.Replace('`', '"'), $"us-east-1/{service}"));
        return response.Status == 200 ? null : response.Error;
    }

    /// <returns>The error's message, or null.</returns>
    public string? Change(AccessAction action, AccessRecord record, AccessRecord? removed = null) => Gate.Change(new()
    {
        Access = new() { Changes = { new AccessChange { Action = action, Record = record, Removed = removed } } },
    })?.Message;

    /// <summary>Registers the issuer with its keys, unless the record has a CA.</summary>
    public void Register(TestIssuer issuer, AccessRecord? settings = null) => Assert.Null(Change(
        AccessAction.Create,
        new AccessRecord(settings ?? new() { SigningKeys = issuer.KeySet })
        {
            Kind = AccessKind.Provider,
            Name = issuer.Name,
            Audiences = { TestIssuer.Audience },
        }));

    /// <returns>The error's message, or null.</returns>
    public string? CreateRole(string trust, string name = "app", string? policy = null)
        => Change(AccessAction.Create, new AccessRecord
        {
            Kind = AccessKind.Role,
            Name = name,
            Document = trust.Replace('`', '"'),
            InlinePolicies = { ["own"] = policy?.Replace('`', '"') ?? PolicyBed.Allow() },
        });

    /// <summary>A user who has only these statements.</summary>
    public AccessCredentials CreateUser(string name, params string[] statements)
    {
        AccessRecord user = AccessBed.User(name);
        user.InlinePolicies["own"] = PolicyBed.Document(statements).Replace('`', '"');
        Assert.Null(Change(AccessAction.Create, user));
        return Gate.Add(name, "");
    }

    public void Dispose() => Gate.Dispose();

    private Task<DoorAnswer> SendAsync(HttpRequest request)
    {
        request.HttpContext.Connection.RemoteIpAddress = Source;
        return GateBed.SendAsync(_endpoint, request);
    }
}
