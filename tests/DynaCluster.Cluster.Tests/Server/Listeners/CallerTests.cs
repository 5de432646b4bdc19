using System.Net;
using System.Net.Http.Headers;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server.Listeners;

/// <summary>Who is answered at which port of a server that others may reach.</summary>
public sealed class CallerTests(CallerTests.OpenServer open) : IClassFixture<CallerTests.OpenServer>
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("[::1]:8003")]
    [InlineData("10.0.0.7:8003")]
    [InlineData("LOCALHOST:8003")]
    [InlineData("db.example.com:8003")]
    [InlineData("host.docker.internal:8003")]
    [InlineData("prometheus-target:8003")]
    public async Task The_admin_door_answers_to_its_own_names(string host)
        => Assert.Equal(HttpStatusCode.OK, await AdminAsync(host));

    [Theory]
    [InlineData("page.example:8003")]
    [InlineData("127.0.0.1.page.example:8003")]
    [InlineData("db.example.com.page.example")]
    [InlineData("xn--0.example")]
    public async Task HazardS01_The_admin_door_does_not_answer_to_a_name_that_was_made_to_lead_to_it(string host)
        => Assert.Equal(HttpStatusCode.Forbidden, await AdminAsync(host));

    [Fact]
    public async Task Its_health_can_be_asked_for_when_it_listens_on_every_address()
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(
            "--health", "--admin-bind", "0.0.0.0", "--admin-port", $"{open.Admin.Port}");
        Assert.Equal((0, "ok"), (exitCode, output.Trim()));
    }

    [Fact]
    public async Task HazardS01_What_browsers_speak_without_TLS_is_refused_at_the_gRPC_door()
        => Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(open.Server.Grpc, origin: null));

    [Theory]
    [InlineData(null, HttpStatusCode.OK)]
    [InlineData("https://app.example.com", HttpStatusCode.OK)]
    [InlineData("https://page.example", HttpStatusCode.Forbidden)]
    public async Task Pages_that_are_named_by_an_option_may_call(string? origin, HttpStatusCode status)
        => Assert.Equal(status, await PostAsync(open.Server.Endpoint, origin));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private async Task<HttpStatusCode> AdminAsync(string host)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(open.Admin, "/metrics"));
        request.Headers.Host = host;
        using HttpResponseMessage answer = await open.Http.SendAsync(request, Token);
        return answer.StatusCode;
    }

    private async Task<HttpStatusCode> PostAsync(string door, string? origin)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, door);
        request.Headers.Add("X-Amz-Target", "DynamoDB_20120810.ListTables");
        if (origin is not null)
        {
            request.Headers.Add("Origin", origin);
        }

        request.Content = new ByteArrayContent("{}"u8.ToArray());
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/x-amz-json-1.0");
        using HttpResponseMessage answer = await open.Http.SendAsync(request, Token);
        return answer.StatusCode;
    }

    public sealed class OpenServer : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();
        private ServerProcess? _server;

        public HttpClient Http { get; } = new();

        public ServerProcess Server => _server!; // started before the first test

        /// <summary>The door that listens on every address, asked on this machine.</summary>
        public Uri Admin => new UriBuilder(Server.Admin) { Host = "127.0.0.1" }.Uri;

        public async ValueTask InitializeAsync() => _server = await ServerProcess.StartAsync(
            _folder.Path,
            ["--admin-bind", "0.0.0.0", "--insecure", "--advertise", "db.example.com",
                "--origins", "https://other.example,https://app.example.com"]);

        public async ValueTask DisposeAsync()
        {
            Http.Dispose();
            await Server.DisposeAsync();
            _folder.Dispose();
        }
    }
}
