using DynaCluster.Archive.Aws;
using DynaCluster.Cli;
using DynaCluster.Cli.Security;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Cli.Security;

public sealed class SourceIdentityTests : IDisposable
{
    private const string Key = "aws_access_key_id = BASE\naws_secret_access_key = x\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("sso_session = company\n" + Key, "uses sso_session")]
    [InlineData("login_session = me", "uses login_session")]
    [InlineData("role_arn = r\nsource_profile = p\nmfa_serial = m\n" + Key, "uses mfa_serial")]
    [InlineData("role_arn = r\n" + Key, "needs either source_profile")]
    [InlineData("role_arn = r\ncredential_source = Ec2InstanceMetadata", "needs either source_profile")]
    [InlineData("role_arn = r\nsource_profile = p", "form a loop")]
    [InlineData("role_arn = r\nsource_profile = typo", "typo does not exist")]
    [InlineData("aws_access_key_id = A", "p has no complete access key")]
    [InlineData("", "p does not exist")]
    public void A_profile_that_cannot_be_used_is_rejected_by_name(string profile, string message)
    {
        AwsSettings settings = SettingsOf($"[default]\n{Key}[profile p]\n{profile}", "AWS_PROFILE");
        Assert.All([true, false], isAws => Assert.Contains(
            message, Assert.Throws<CliException>(() => new SourceIdentity(settings, "r", isAws).Resolve()).Message));
        Assert.Null(settings.Credentials);
    }

    [Fact]
    public void Only_an_emulator_gets_a_placeholder_key()
    {
        AwsSettings settings = SettingsOf("[default]\nsso_session = company", "UNUSED");
        Assert.Contains("placeholder", new SourceIdentity(settings, "r", isAws: false).Resolve().Description);
        Assert.Throws<CliException>(() => new SourceIdentity(settings, "r", isAws: true).Resolve());
    }

    [Theory]
    [InlineData("[profile \"p\"]", "r")]
    [InlineData("[p]", null)]
    public void Sections_of_the_config_file_are_named_as_for_the_AWS_CLI(string section, string? role)
    {
        File.WriteAllText(Path.Combine(_folder.Path, "keys"), "[p]\n" + Key);
        Assert.Equal(role, SettingsOf(section + "\nrole_arn = r", "AWS_PROFILE").Profile["role_arn"]);
    }

    [Fact]
    public void The_cluster_key_follows_AWS_DEFAULT_PROFILE()
        => Assert.Equal("BASE", SettingsOf("[profile p]\n" + Key, "AWS_DEFAULT_PROFILE").Credentials?.KeyId);

    [Theory]
    [InlineData("dynamodb.eu-west-1.amazonaws.com", "eu-west-1 streams.dynamodb.eu-west-1.amazonaws.com")]
    [InlineData("dynamodb-fips.us-east-2.amazonaws.com", "us-east-2 streams.dynamodb-fips.us-east-2.amazonaws.com")]
    [InlineData("dynamodb-fips.us-gov-west-1.amazonaws.com",
        "us-gov-west-1 streams.dynamodb.us-gov-west-1.amazonaws.com")]
    [InlineData("dynamodb.eu-west-1.api.aws", "eu-west-1 streams-dynamodb.eu-west-1.api.aws")]
    [InlineData("dynamodb-fips.us-east-1.api.aws", "us-east-1 streams-dynamodb-fips.us-east-1.api.aws")]
    [InlineData("dynamodb.cn-north-1.amazonaws.com.cn", "cn-north-1 streams.dynamodb.cn-north-1.amazonaws.com.cn")]
    [InlineData("111122223333.ddb.us-east-1.amazonaws.com", "us-east-1 streams.dynamodb.us-east-1.amazonaws.com")]
    [InlineData("vpce-1a-2b.dynamodb.us-east-1.vpce.amazonaws.com",
        "us-east-1 streams.dynamodb.us-east-1.amazonaws.com")]
    [InlineData("dynamodb.eu-west-1.amazonaws.com.example.org", null)]
    public void A_host_of_AWS_gives_the_region_and_the_streams_endpoint(string host, string? expected) => Assert.Equal(
        expected, AwsHost.Of(new Uri("https://" + host)) is { } aws ? $"{aws.Region} {aws.StreamsHost}" : null);

    private AwsSettings SettingsOf(string config, string profileVariable)
    {
        Dictionary<string, string> variables = new()
        {
            ["AWS_CONFIG_FILE"] = Path.Combine(_folder.Path, "config"),
            ["AWS_SHARED_CREDENTIALS_FILE"] = "${FOLDER}/keys",
            ["FOLDER"] = _folder.Path,
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            [profileVariable] = "p",
        };
        File.WriteAllText(variables["AWS_CONFIG_FILE"], config);
        return new AwsSettings { Variables = variables.GetValueOrDefault };
    }
}
