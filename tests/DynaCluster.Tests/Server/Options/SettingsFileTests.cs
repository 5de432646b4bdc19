using System.Text;
using DynaCluster.Server;
using DynaCluster.Server.Options;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Server.Options;

public sealed class SettingsFileTests : IDisposable
{
    private const string Accented = """{ "data": "/srv/données", "port": 8010 }""";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    public static TheoryData<string, byte[]> Encodings() => new()
    {
        { "UTF-8", Encoding.UTF8.GetBytes(Accented) },
        { "UTF-8 with a mark", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Accented)] },
        { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Accented)] },
        { "UTF-16 without a mark", Encoding.Unicode.GetBytes(Accented) },
        {
            "UTF-16, big-endian",
            [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Accented)]
        },
        { "UTF-16, big-endian, without a mark", Encoding.BigEndianUnicode.GetBytes(Accented) },
        { "Latin-1", Encoding.Latin1.GetBytes(Accented) },
    };

    [Theory]
    [MemberData(nameof(Encodings))]
    public void A_file_is_read_in_the_encoding_that_an_editor_wrote(string name, byte[] file)
    {
        ServerOptions options = Read(file);
        Assert.True(options is { Data: "/srv/données", Port: 8010 }, $"{name}: {options}");
    }

    [Theory]
    [InlineData("")]
    [InlineData(" \r\n")]
    [InlineData("{}")]
    [InlineData("// nothing yet")]
    [InlineData("""{ "port": null, "zone": "", "join": [], "data": " " }""")]
    public void An_empty_file_or_value_sets_nothing(string text)
        => Assert.Equal(Print(Bind(new OptionValues())), Print(Read(text)));

    [Theory]
    [InlineData("""{ "port": "8010" }""")]
    [InlineData("""{ "port": " 8010 " }""")]
    [InlineData("""{ "port": 8010.0 }""")]
    [InlineData("""{ "port": 8.01e3 }""")]
    [InlineData("""{ "Port": 8010 }""")]
    [InlineData("""{ "DYNA_PORT": 8010 }""")]
    [InlineData("""{ "--port": [8010] }""")]
    [InlineData("""{ port: 8010, }""")]
    [InlineData("""{ 'port': 8010 } # why not""")]
    [InlineData("""{ “port”: 8010 /* why not */ }""")]
    [InlineData("{\r\"port\":\r8010\r}")]
    public void A_port_is_taken_as_people_write_it(string text) => Assert.Equal(8010, Read(text).Port);

    [Theory]
    [InlineData("true")]
    [InlineData("TRUE")]
    [InlineData("\"True\"")]
    [InlineData("1")]
    [InlineData("yes")]
    public void A_flag_is_taken_as_people_write_it(string value)
        => Assert.True(Read($$"""{ "insecure": {{value}} }""").Insecure);

    [Fact]
    public void What_has_several_values_may_be_an_array()
    {
        ServerOptions options = Read("""
            { "roles": ["Storage", "router"], "join": [ "10.0.0.1:8002", "10.0.0.2:8002", ], "nodePort": 8012 }
            """);
        Assert.True(options is { IsStorage: true, IsRouter: true, IsReplicator: false, NodePort: 8012 });
        Assert.Equal(["10.0.0.1:8002", "10.0.0.2:8002"], options.Join);
    }

    [Fact]
    public void Sizes_times_and_accounts_need_no_quotes()
    {
        ServerOptions options = Read("""
            { "disk-reserve": 64MB, "clock-offset-max": 2s, "account": 001234567890, "region-backlog": "1 GiB" }
            """);
        Assert.Equal(64_000_000, options.DiskReserveBytes);
        Assert.Equal(TimeSpan.FromSeconds(2), options.ClockOffsetMax);
        Assert.Equal("001234567890", options.Account);
        Assert.Equal(1L << 30, options.RegionBacklogBytes);
    }

    [Theory]
    [InlineData("""{ "prot": 1 }""", "Did you mean \"port\"?")]
    [InlineData("""{ "transfer-rate": "1KiB" }""", "must be at least 1MiB")]
    [InlineData("""{ "port": 1, "Port": 2 }""", "is a duplicate")]
    [InlineData("""{ "port": [1, 2] }""", "takes one value but has 2")]
    [InlineData("{ \"zone\": \"a\",\n \"port\": many }", "(it is 'many', from my.json, line 2)")]
    [InlineData("""{ "data": "C:\temp" }""", @"Write \\, or / in a path")]
    [InlineData("{\n \"port\": 1\n \"zone\": \"a\" }", "line 3: a comma is missing")]
    [InlineData("""{ "port": 1""", "the closing } is missing")]
    [InlineData("""{ "port" 1 }""", "a colon is missing")]
    [InlineData("""{ "port": , }""", "a value is missing")]
    [InlineData("""{ "port": { "http": 1 } }""", "must be a string, a number, true or false")]
    [InlineData("""{ "zone": "a }""", "the closing quote of a string is missing")]
    [InlineData("""{ "port": 1 } }""", "there is text after the closing }")]
    [InlineData("port = 8000", "the file must begin with {")]
    [InlineData("""{ "disk-reserve": "1G" }""", "must be a size, e.g. 64MB")]
    public void What_cannot_be_meant_gets_a_message(string text, string message)
    {
        StartRefusedException refusal = Assert.Throws<StartRefusedException>(() => Read(text));
        Assert.Equal(ExitCodes.WrongOptions, refusal.ExitCode);
        Assert.Contains(message, refusal.Message.Replace(_folder.Path + "/", "", StringComparison.Ordinal),
            StringComparison.Ordinal);
    }

    [Fact]
    public void All_faults_are_told_at_once()
    {
        string message = Assert.Throws<StartRefusedException>(
            () => Read("""{ "prot": 1, "zone": "a b", "groups": 0 }""")).Message;
        Assert.Contains("prot", message, StringComparison.Ordinal);
        Assert.Contains("zone must", message, StringComparison.Ordinal);
        Assert.Contains("groups must", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_in_the_place_of_the_file_is_told()
        => Assert.Contains(
            "is a directory", Assert.Single(ConfigFile.Read(_folder.Path).Faults), StringComparison.Ordinal);

    [Fact]
    public void The_log_level_is_printed_with_its_full_name()
        => Assert.Contains(
            "\"log-level\": \"warning\"", Print(Read("""{ "log-level": "warn" }""")), StringComparison.Ordinal);

    [Fact]
    public void What_is_printed_can_be_read_again()
    {
        ServerOptions options = Read("""
            {
              "data": "/srv/a \\ \"b\"", "bind": "0.0.0.0", "insecure": true, "port": 1, "grpc-port": 2, "node-port": 3,
              "admin-port": 4, "admin-bind": "::", "origins": ["https://a.example", "http://b.example:81"],
              "advertise": "db1", "zone": "a", "roles": ["router"], "join": ["h:1", "i:2"],
              "bootstrap": 1, "region": "eu-west-1", "account": "123456789012", "groups": 3, "disk-reserve": "1.5GB",
              "ttl-sweep-interval": "250ms", "ttl-change-interval": "5m", "clock-offset-max": "1.5s",
              "transfer-rate": "300MiB",
              "region-backlog": "2GiB", "auth": "observe", "certs": "/c", "public-certs": "/p", "first-key": "/f",
              "keyring": "/k", "metrics-token": "/m", "clear-node-port": true, "proxies": ["10.0.0.0/8", "::1"],
              "log-level": "debug", "master-key": ["file:/a,b", "env:KEY"], "kms-keys": ["arn:aws:kms:*"],
              "proxy-protocol-port": 8444, "proxy-protocol-from": "10.0.0.9,fd00::/64",
              "allow-plain-archive": true, "seed": ["a", "/b"], "seed-parameters": ["List=1,2", "Stage=a=b"]
            }
            """);
        ServerOptions again = Read(Print(options));
        Assert.Equal(options.Join, again.Join);
        Assert.Equal(options.Origins, again.Origins);
        Assert.Equal(options.Security.Proxies, again.Security.Proxies);
        Assert.Equal("10.0.0.9/32,fd00::/64", string.Join(',', again.Security.ProxyProtocolSenders));
        Assert.Equal(["file:/a,b", "env:KEY"], again.Security.MasterKeys);
        Assert.Equal(["arn:aws:kms:*"], again.Security.KmsKeys);
        Assert.Equal(["/a", "/b"], again.Seeds);
        Assert.Equal(new Dictionary<string, string> { ["List"] = "1,2", ["Stage"] = "a=b" }, again.SeedParameters);
        again = again with
        {
            Seeds = options.Seeds,
            SeedParameters = options.SeedParameters,
            Security = again.Security with
            {
                Proxies = options.Security.Proxies,
                ProxyProtocolSenders = options.Security.ProxyProtocolSenders,
                MasterKeys = options.Security.MasterKeys,
                KmsKeys = options.Security.KmsKeys,
            },
        };
        Assert.Equal(options with { Join = [], Origins = [] }, again with { Join = [], Origins = [] });
    }

    [Theory]
    [InlineData("0.1")]
    [InlineData("0.3")]
    [InlineData("2")]
    public void A_duration_is_printed_as_it_was_given(string seconds)
        => Assert.Contains($"\"stop-delay\": {seconds},", Print(Read($$"""{ "stop-delay": {{seconds}} }""")));

    private static string Print(ServerOptions options) => ConfigPrinter.Print(options, groupsOfFolder: null);

    private ServerOptions Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    private ServerOptions Read(byte[] file)
    {
        string path = _folder["my.json"];
        File.WriteAllBytes(path, file);
        return Bind(ConfigFile.Read(path));
    }

    private static ServerOptions Bind(OptionValues values) => new OptionsBinder(values).Bind("/");
}
