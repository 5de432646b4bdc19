using System.Net;
using DynaCluster.Protocol;
using DynaCluster.Server;
using DynaCluster.Server.Options;

namespace DynaCluster.Tests.Server.Options;

public sealed class LocalModeTests
{
    [Fact]
    public void The_documented_command_line_selects_one_port_on_loopback_and_a_directory_of_its_own()
    {
        ServerOptions options = Bind(
            "-Djava.library.path=./DynamoDBLocal_lib -jar DynamoDBLocal.jar -sharedDB -dbPath /db -port 8001");
        Assert.Equal((IPAddress.Loopback, 8001, "/db/dynacluster-local"), (options.Bind, options.Port, options.Data));
        Assert.Equal((0, 0, 0), (options.GrpcPort, options.NodePort, options.AdminPort));
        Assert.Equal(["-Djava.library.path=./DynamoDBLocal_lib"], options.Local?.WithoutEffect);
    }

    [Theory]
    [InlineData("--sharedDb --port 8001 --dbPath=/db")]
    [InlineData("--dbPath /db -port 8001 --disableTelemetry --cors *")]
    [InlineData("--enable-native-access=ALL-UNNAMED --add-opens a/b=c -jar x.jar --DBPATH /db --port=8001")]
    public void Flags_may_have_two_dashes(string line)
        => Assert.True(Bind(line, isInImage: true) is { Local.DbPath: "/db", Port: 8001 });

    [Theory]
    [InlineData("--port 8001")]
    [InlineData("--data --inMemory")]
    public void The_servers_own_options_and_their_values_never_select_local_mode(string line)
        => Assert.Null(Bind(line).Local);

    [Theory]
    [InlineData("--cors * --port 8001", "--cors")]
    [InlineData("--enable-native-access=ALL-UNNAMED", "--enable-native-access=ALL-UNNAMED")]
    public void Other_flags_with_two_dashes_need_one_that_selects_local_mode(string line, string flag)
        => Assert.Contains($"{flag} alone does not select local mode", Rejection(line));

    [Theory]
    [InlineData("-inMemory", true)]
    [InlineData("-inMemory --bind localhost", true)]
    [InlineData("-inMemory --bind 127.0.0.1", false)]
    [InlineData("-inMemory -port 0", false)]
    public void A_known_port_is_on_both_loopback_addresses_unless_one_was_chosen(string line, bool hasBoth)
        => Assert.Equal(hasBoth, Bind(line).Local?.HasIPv6Loopback);

    [Fact]
    public void A_server_in_memory_has_port_8000_and_outlives_its_input()
        => Assert.True(Bind("-inMemory") is { IsEphemeral: true, IsChild: false, Port: 8000 });

    [Fact]
    public void In_the_image_only_the_http_port_is_open_to_the_network()
    {
        ServerOptions options = Bind("-inMemory", isInImage: true);
        Assert.Equal((IPAddress.Any, IPAddress.Loopback), (options.Bind, options.GrpcBind));
        Assert.Equal((IPAddress.Loopback, AuthMode.Off), (options.AdminBind, options.Auth));
    }

    [Theory]
    [InlineData("-port 8000")]
    [InlineData("-cors * -port 8000")]
    [InlineData("-Xmx1g")]
    public void In_the_image_a_possible_typo_does_not_select_local_mode(string line)
        => Assert.Contains("alone does not select local mode", Rejection(line, isInImage: true));

    [Fact]
    public void Every_security_and_cluster_setting_is_rejected()
        => Assert.All(
            ((OptionSection[])[OptionTable.Security, OptionTable.Encryption, OptionTable.Cluster])
                .SelectMany(static one => one.Options).Except([OptionTable.Origins]).Append(OptionTable.Archive),
            static option => Assert.Contains(
                $"does not allow the setting {option.Name} ", Rejection($"-port 8000 --{option.Name} 1")));

    [Theory]
    [InlineData("-sharedDb --bind 0.0.0.0", "does not allow the setting bind")]
    [InlineData("--sharedDb --bind 0.0.0.0", "does not allow the setting bind")]
    [InlineData("-inMemory -dbPath .", "Use only one of")]
    [InlineData("-dbPath a --data b", "Use only one of")]
    [InlineData("-inMemory --data b", "Use only one of")]
    [InlineData("-dbPath -sharedDb", "-dbPath needs a value")]
    [InlineData("-port 1 --port 2", "Remove one of them")]
    [InlineData("-port x", "from -port")]
    [InlineData("-cors a/b", "-cors must be")]
    [InlineData("-inMemry -sharedDb", "Unknown option -inMemry")]
    public void A_contradiction_is_rejected(string line, string message) => Assert.Contains(message, Rejection(line));

    [Theory]
    [InlineData("-sharedDb", "")]
    [InlineData("-cors *", "*")]
    [InlineData("-cors a.test,https://b.test:8443", "http://a.test https://a.test https://b.test:8443")]
    [InlineData("--origins file://", "file://")]
    public void Origins_are_those_that_the_flags_name(string line, string origins)
        => Assert.Equal(origins, string.Join(' ', Bind(line).Origins));

    [Fact]
    public void Without_local_flags_a_default_port_gives_way_to_a_chosen_one()
    {
        Assert.True(Bind("--port 8001") is { Local: null, GrpcPort: 0, NodePort: null, AdminPort: null });
        Assert.True(Bind("--port 8003 --grpc-port 8002") is { NodePort: 0, AdminPort: 0 });
    }

    private static string Rejection(string line, bool isInImage = false)
    {
        StartRefusedException rejection = Assert.Throws<StartRefusedException>(() => Bind(line, isInImage));
        Assert.Equal(2, rejection.ExitCode);
        return rejection.Message;
    }

    private static ServerOptions Bind(string line, bool isInImage = false)
    {
        ServerCommand command = new() { IsInImage = isInImage };
        return command.Bind(command.Parse(line.Split(' ')));
    }
}
