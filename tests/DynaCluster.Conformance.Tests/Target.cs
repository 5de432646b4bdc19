using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

[assembly: AssemblyFixture(typeof(DynaCluster.Conformance.Tests.Target))]

namespace DynaCluster.Conformance.Tests;

/// <summary>What the tests talk to: the endpoint in DYNACLUSTER_ENDPOINT, or a server of this build on an empty folder.
/// DYNACLUSTER_CREDENTIALS names a file with the key that signs; a server of this build then asks for it.
/// DYNACLUSTER_ROLE names a role that the clients assume with that key. DYNACLUSTER_CACHE gives a server of this
/// build a cache of that size. With DYNACLUSTER_THROUGH_KESTREL, no request of the two clients is plain.</summary>
public sealed class Target : IAsyncLifetime
{
    /// <summary>The name is valid, but has a character that only Kestrel reads.</summary>
    private const string UnusualHeader = "X-Through+Kestrel";

    private static readonly string? s_keyFile = Environment.GetEnvironmentVariable("DYNACLUSTER_CREDENTIALS");

    private TemporaryFolder? _folder;
    private ServerProcess? _server;

    public static string? CacheSize => Environment.GetEnvironmentVariable("DYNACLUSTER_CACHE");

    public static AccessCredentials Key { get; }
        = s_keyFile is null ? new("local", "local") : CredentialsFile.Read(s_keyFile).RequireCredentials();

    /// <summary>It is a server of this build, and not another service.</summary>
    public bool IsOwn => _server is not null;

    public string Endpoint { get; private set; } = "";

    public AmazonDynamoDBClient Client { get; private set; } = null!; // set before the first test

    /// <summary>Raw requests, where the SDK would hide what is asked for.</summary>
    public HttpClient Http { get; private set; } = null!; // set before the first test

    public async ValueTask InitializeAsync()
    {
        if (Environment.GetEnvironmentVariable("DYNACLUSTER_ENDPOINT") is { Length: > 0 } endpoint)
        {
            Endpoint = endpoint;
        }
        else
        {
            ChildRuntime.OptimizeOnlyHotCode();
            _folder = new TemporaryFolder();
            string[] auth = s_keyFile is null ? [] : ["--auth", "on", "--first-key", s_keyFile];
            string[] cache = CacheSize is { } size ? ["--cache", size] : [];
            _server = await ServerProcess.StartAsync(
                _folder.Path,
                ["--groups", "4", "--disk-reserve", "0", "--ttl-sweep-interval", "0.2", .. auth, .. cache]);
            Endpoint = _server.Endpoint;
        }

        AccessCredentials key = Environment.GetEnvironmentVariable("DYNACLUSTER_ROLE") is { Length: > 0 } role
            ? await StsClient.AssumeRoleAsync(Endpoint, Key, role)
            : Key;
        Http = new(new RequestSigner(key, new SocketsHttpHandler())) { Timeout = TimeSpan.FromSeconds(30) };
        Amazon.AWSConfigs.InitializeCollections = true;
        Client = new AmazonDynamoDBClient(
            key.SessionToken is { } token
                ? new SessionAWSCredentials(key.KeyId, key.Secret, token)
                : new BasicAWSCredentials(key.KeyId, key.Secret),
            new AmazonDynamoDBConfig
            {
                ServiceURL = Endpoint,
                AuthenticationRegion = "us-east-1",
                MaxErrorRetry = 0,
                Timeout = TimeSpan.FromSeconds(30),
            });
        if (Environment.GetEnvironmentVariable("DYNACLUSTER_THROUGH_KESTREL") is { Length: > 0 })
        {
            Http.DefaultRequestHeaders.Add(UnusualHeader, "1");
            Client.BeforeRequestEvent += static (_, e) => ((WebServiceRequestEventArgs)e).Headers[UnusualHeader] = "1";
        }
    }

    /// <summary>What the server wrote, for the message of a failure; empty for a foreign target.</summary>
    public string ServerOutput => _server?.Output ?? "";

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        Http.Dispose();
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _folder?.Dispose();
    }
}
