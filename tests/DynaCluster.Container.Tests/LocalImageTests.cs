using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Containers;

namespace DynaCluster.Container.Tests;

/// <summary>The image for tests, started in the ways in which projects start DynamoDB Local's.</summary>
public sealed class LocalImageTests
{
    private const string Lack = "needs an image: ./dev test containers builds it where there is a container engine";
    private const ushort Port = 8000;

    public static string? Image { get; } = Environment.GetEnvironmentVariable("DYNACLUSTER_LOCAL_IMAGE");

    public static bool HasImage => Image is not null;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static ContainerBuilder Builder
        => new ContainerBuilder(Image!).WithPortBinding(Port, assignRandomHostPort: true); // skipped without it

    [Theory(Skip = Lack, SkipUnless = nameof(HasImage))]
    [InlineData("dynacluster --health")]
    [InlineData("[ \"$(curl --silent --head -o /dev/null -w '%{http_code}' localhost:8000)\" == 400 ]")]
    [InlineData("curl --fail http://localhost:8000/shell/")]
    [InlineData("timeout 5 bash -c ': </dev/tcp/localhost/8000'")]
    public Task Without_a_command_it_serves_when_a_usual_health_check_passes(string check)
        => AssertServesAsync(Builder.WithWaitStrategy(Wait.ForUnixContainer().UntilCommandIsCompleted(check)));

    /// <summary>The settings are those of Testcontainers' module for Go.</summary>
    [Fact(Skip = Lack, SkipUnless = nameof(HasImage))]
    public Task It_starts_as_java() => AssertServesAsync(Builder
        .WithEntrypoint("java", "-Djava.library.path=./DynamoDBLocal_lib").WithCommand("-jar", "DynamoDBLocal.jar")
        .WithWaitStrategy(Wait.ForUnixContainer().UntilInternalTcpPortIsAvailable(Port)));

    [Theory(Skip = Lack, SkipUnless = nameof(HasImage))]
    [InlineData("./data")]
    [InlineData("/data")]
    public Task It_keeps_tables_in_the_usual_directories(string path) => AssertServesAsync(Builder
        .WithCommand("-jar", "DynamoDBLocal.jar", "--sharedDb", "-dbPath", path)
        .WithWaitStrategy(Wait.ForUnixContainer().UntilMessageIsLogged("Initializing DynamoDB Local")));

    private static async Task AssertServesAsync(ContainerBuilder builder)
    {
        await using IContainer container = builder.Build();
        await container.StartAsync(Token);
        using AmazonDynamoDBClient client = new(
            new BasicAWSCredentials("local", "local"),
            new AmazonDynamoDBConfig
            {
                ServiceURL = $"http://{container.Hostname}:{container.GetMappedPublicPort(Port)}",
                AuthenticationRegion = "us-east-1",
            });
        await client.CreateTableAsync(
            "things", [new("pk", KeyType.HASH)], [new("pk", ScalarAttributeType.S)], new(1, 1), Token);
        Assert.Equal(["things"], (await client.ListTablesAsync(Token)).TableNames);
    }
}
