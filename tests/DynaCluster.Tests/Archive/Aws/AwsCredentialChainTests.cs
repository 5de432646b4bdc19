using System.Collections.Specialized;
using System.Net;
using System.Text;
using System.Web;
using Amazon.Runtime;
using DynaCluster.Archive.Aws;
using DynaCluster.Cli;
using DynaCluster.Cli.Security;
using DynaCluster.Tests.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Archive.Aws;

/// <summary>
/// Each row has the variables, the credentials file, the config file, and the identities that the server and dyna
/// select. In a file, a semicolon ends a line, "key X" stands for an access key, and "process X" for a
/// credential_process that prints one. An assumed role is written ROLE(CALLER).
/// </summary>
public sealed class AwsCredentialChainTests : IAsyncLifetime
{
    private const string Rejected = "rejected";
    private const string Container = "the role of this container";
    private const string Instance = "the role of this EC2 instance";
    private const string Key = "AWS_ACCESS_KEY_ID=ENV AWS_SECRET_ACCESS_KEY=x ";
    private const string Web = "AWS_WEB_IDENTITY_TOKEN_FILE=@/token AWS_ROLE_ARN=web ";
    private const string InContainer = "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1 ";
    private const string Named = "AWS_PROFILE=p ";

    private readonly TemporaryFolder _folder = new();
    private readonly WebApplication _sts;
    private NameValueCollection _lastStsRequest = [];

    public AwsCredentialChainTests()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _sts = builder.Build();
        _sts.Run(IssueAsync);
    }

    public async ValueTask InitializeAsync() => await _sts.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _sts.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(Key + Web + Named + InContainer, "[p];key P", "", "ENV")]
    [InlineData(Key + "AWS_SESSION_TOKEN=T", "", "", "ENV+T")]
    [InlineData("AWS_ACCESS_KEY_ID=ENV", "[default];key D", "", Rejected)]
    [InlineData(Web + Named, "[p];key P", "", "web(TOKEN)")]
    [InlineData(Web, "", "[default];role_arn=r;web_identity_token_file=@/token", "web(TOKEN)")]
    [InlineData("AWS_WEB_IDENTITY_TOKEN_FILE=@/token", "[default];key D", "", Rejected)]
    [InlineData("AWS_ROLE_ARN=web", "[default];key D", "", "D")]
    [InlineData(InContainer, "[default];key D;aws_session_token=T", "[default];key C", "D+T")]
    [InlineData(Named, "[default];key D;[p];key P", "", "P")]
    [InlineData(Named, "", "[profile p];key C;s3 =;  a = 1;s3api =;  a = 1", "C")]
    [InlineData(Named, "[p];key P", "[p];role_arn=r", "P")]
    [InlineData(Named + InContainer, "[default];key D", "", Rejected)]
    [InlineData("", "", "[default];process X", "X")]
    [InlineData("", "[default];key D", "[default];process X", "D")]
    [InlineData("", "[default];key D", "[default];role_arn=r;web_identity_token_file=@/token", "r(TOKEN)")]
    [InlineData(InContainer, "[default];key D", "[default];sso_start_url=u;sso_account_id=1", Rejected)]
    [InlineData(InContainer, "", "[default];region=eu-west-1", Container)]
    public async Task Both_programs_select_the_same_identity(string variables, string keys, string config, string id)
        => Assert.Equal((id, id), await SelectAsync(Arrange(variables, keys, config)));

    [Theory]
    [InlineData("[b];key B", "source_profile=b", "r(B)")]
    [InlineData("[b];process X", "source_profile=b", "r(X)")]
    [InlineData("[p];key P", "source_profile=p", "r(P)")]
    [InlineData("[b];key B;[m];role_arn=m;source_profile=b", "source_profile=m", "r(m(B))")]
    [InlineData("[m];role_arn=m;web_identity_token_file=@/token", "source_profile=m", "r(m(TOKEN))")]
    [InlineData("[m];role_arn=m;source_profile=p", "source_profile=m", Rejected)]
    [InlineData("[default];key D", "source_profile=typo", Rejected)]
    [InlineData("[b];key B", "source_profile=b;mfa_serial=m", Rejected)]
    [InlineData("[b];key B", "source_profile=b;duration_seconds=1h", Rejected)]
    public async Task Both_programs_assume_a_role_through_its_source_profile(string keys, string source, string id)
        => Assert.Equal(
            (id, id), await SelectAsync(Arrange(Named + InContainer, keys, "[profile p];role_arn=r;" + source)));

    [Theory]
    [InlineData("", "", "", Rejected, Instance)]
    [InlineData("AWS_EC2_METADATA_DISABLED=true", "", "", Rejected, Rejected)]
    [InlineData("AWS_SECRET_ACCESS_KEY=x", "[default];key D", "", Rejected, "D")]
    [InlineData("AWS_DEFAULT_PROFILE=p", "[default];key D;[p];key P", "", "D", "P")]
    [InlineData(Web, "[b];key B", "[default];role_arn=r;source_profile=b", "web(TOKEN)", "r(B)")]
    [InlineData(Named + InContainer, "", "[profile p];region=eu-west-1", Rejected, Container)]
    [InlineData(Named, "", "[p];key P", Rejected, "P")]
    [InlineData("", "", "[default];key C;process X", "C", "X")]
    [InlineData("", "[default];key D", "[default];aws_session_token=T", "D+T", "D")]
    [InlineData("", "[default];aws_access_key_id=D", "[default];key C", "D", "C")]
    [InlineData(InContainer, "[default];aws_access_key_id=D", "", Container, Rejected)]
    [InlineData("", "[default];key D", "[default];sso_start_url=u", "D", Rejected)]
    [InlineData("", "[default];key D", "[default];login_session=me", Rejected, "D")]
    [InlineData("", "[default];key FIRST;[default];key LAST", "", "FIRST", "LAST")]
    [InlineData(InContainer, "[default];key FIRST;key LAST", "", Container, "LAST")]
    [InlineData(InContainer, "key D", "", Container, "D")]
    [InlineData(InContainer, "[default];key D;nonsense", "", Rejected, "D")]
    [InlineData(InContainer + "F=@ AWS_SHARED_CREDENTIALS_FILE=$F/keys", "[default];key D", "", Container, "D")]
    public async Task Each_program_keeps_its_identity_where_the_SDK_and_the_AWS_CLI_differ(
        string variables, string keys, string config, string server, string dyna)
        => Assert.Equal((server, dyna), await SelectAsync(Arrange(variables, keys, config)));

    [Fact]
    public void A_profile_cannot_make_the_server_use_instance_metadata()
    {
        ServerCredentials server =
            Server(Arrange("", "", "[default];role_arn=r;credential_source=Ec2InstanceMetadata"));
        Assert.Throws<IOException>(() => server.CreateProvider(usesInstance: false));
    }

    [Fact]
    public void The_option_for_instance_metadata_overrides_the_chain()
        => Assert.IsType<InstanceCredentials>(Server(Arrange(Key, "", "")).CreateProvider(usesInstance: true));

    [Fact]
    public void An_error_does_not_quote_the_credentials_file()
    {
        ServerCredentials server = Server(Arrange("", "[default];SECRET", ""));
        Assert.DoesNotContain("SECRET", Assert.Throws<IOException>(() => server.CreateProvider(false)).Message);
    }

    [Fact]
    public async Task A_profile_in_an_option_overrides_the_variables()
    {
        AwsSettings settings = new("p") { Variables = Arrange(Key + Web, "[p];key P", "") };
        Assert.Equal("P", await NameAsync(new SourceIdentity(settings, "us-east-1", isAws: true).Resolve));
    }

    [Theory]
    [InlineData("", "dynacluster,,")]
    [InlineData("role_session_name=s;external_id=agreed;duration_seconds=900", "s,agreed,900")]
    public async Task The_settings_of_a_role_are_sent_to_STS(string settings, string expected)
    {
        await NameAsync(Server(Arrange("", "[b];key B", "[default];role_arn=r;source_profile=b;" + settings)).Resolve);
        NameValueCollection sent = _lastStsRequest;
        Assert.Equal(expected, $"{sent["RoleSessionName"]},{sent["ExternalId"]},{sent["DurationSeconds"]}");
    }

    private static ServerCredentials Server(Func<string, string?> variables)
        => new("S3", "us-east-1", TimeSpan.FromMinutes(5), variables);

    private static async Task<(string Server, string Dyna)> SelectAsync(Func<string, string?> variables) => (
        await NameAsync(Server(variables).Resolve),
        await NameAsync(new SourceIdentity(new() { Variables = variables }, "us-east-1", isAws: true).Resolve));

    /// <summary>The providers of a container and of an instance are never created, so nothing contacts them.</summary>
    private static async Task<string> NameAsync(Func<AwsIdentity> resolve)
    {
        try
        {
            AwsIdentity identity = resolve();
            if (identity.Description is Container or Instance)
            {
                return identity.Description;
            }

            ImmutableCredentials key = await identity.CreateProvider().GetCredentialsAsync();
            return key.UseToken ? $"{key.AccessKey}+{key.Token}" : key.AccessKey;
        }
        catch (Exception e) when (e is AwsCredentialsException or CliException)
        {
            return Rejected;
        }
    }

    /// <summary>Writes the files and returns the environment. "@" stands for the test's directory.</summary>
    private Func<string, string?> Arrange(string variables, string keys, string config)
    {
        Write("token", "TOKEN");
        Write("X", """{"Version":1,"AccessKeyId":"X","SecretAccessKey":"x"}""");
        Write("keys", keys);
        Write("config", config);
        Dictionary<string, string> environment = [];
        string all = $"HOME=@ AWS_SHARED_CREDENTIALS_FILE=@/keys AWS_CONFIG_FILE=@/config {variables}";
        foreach (string[] pair in all.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split('=')))
        {
            environment[pair[0]] = pair[1].Replace("@", _folder.Path, StringComparison.Ordinal);
        }

        environment["AWS_ENDPOINT_URL_STS"] = _sts.Urls.Single();
        return environment.GetValueOrDefault;
    }

    private void Write(string file, string lines) => File.WriteAllLines(
        Path.Combine(_folder.Path, file),
        lines.Split(';').Select(line => (line.Split(' ') switch
        {
            ["key", var id] => $"aws_access_key_id = {id}\naws_secret_access_key = x",
            ["process", var id] => $"credential_process = cat @/{id}",
            _ => line,
        }).Replace("@", _folder.Path, StringComparison.Ordinal)));

    /// <summary>Acts as STS, and issues a key that names the role and the caller.</summary>
    private async Task IssueAsync(HttpContext call)
    {
        using StreamReader body = new(call.Request.Body);
        NameValueCollection form = _lastStsRequest = HttpUtility.ParseQueryString(await body.ReadToEndAsync());
        string caller = form["WebIdentityToken"] ?? call.Request.Headers.Authorization.ToString().Split('=', '/')[1];
        await call.Response.Body.WriteAsync(Encoding.UTF8.GetBytes($"""
            <{form["Action"]}Response><{form["Action"]}Result><Credentials>
            <AccessKeyId>{form["RoleArn"]}({caller})</AccessKeyId><SecretAccessKey>x</SecretAccessKey>
            <Expiration>2999-01-01T00:00:00Z</Expiration>
            </Credentials></{form["Action"]}Result></{form["Action"]}Response>
            """));
    }
}
