using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;
using DotNet.Testcontainers.Volumes;

namespace DynaCluster.Container.Tests;

/// <summary>One container of the image of deploy/Dockerfile.</summary>
public sealed class ImageTests
{
    private const string Lack = "needs an image: ./dev test containers builds it where there is a container engine";
    private const ushort Port = 8000;

    private static readonly Dictionary<string, AttributeValue> s_key = new() { ["pk"] = new() { S = "a" } };

    public static string? Image { get; } = Environment.GetEnvironmentVariable("DYNACLUSTER_IMAGE");

    public static bool HasImage => Image is not null;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Skip = Lack, SkipUnless = nameof(HasImage))]
    public async Task What_was_written_through_the_mapped_port_is_there_in_the_next_container()
    {
        await using IVolume volume = new VolumeBuilder().Build();
        await volume.CreateAsync(Token);
        await using (IContainer first = await StartAsync(volume))
        {
            using AmazonDynamoDBClient client = CreateClient(first);
            await client.CreateTableAsync(
                "things", [new("pk", KeyType.HASH)], [new("pk", ScalarAttributeType.S)], new(1, 1), Token);
            await client.PutItemAsync("things", s_key, Token);
            await first.StopAsync(Token);
        }

        await using IContainer second = await StartAsync(volume);
        using AmazonDynamoDBClient reader = CreateClient(second);
        Assert.True((await reader.GetItemAsync("things", s_key, consistentRead: true, Token)).IsItemSet);
    }

    [Fact(Skip = Lack, SkipUnless = nameof(HasImage))]
    public async Task It_has_no_rights_of_root_and_ends_cleanly_when_it_is_stopped()
    {
        await using IContainer container = await StartAsync(volume: null);
        ExecResult elsewhere = await container.ExecAsync(["dynacluster", "--data", "/else"], Token);
        Assert.Contains("Give this user write access", elsewhere.Stderr, StringComparison.Ordinal);
        await container.StopAsync(Token);
        Assert.Equal(0, await container.GetExitCodeAsync(Token));
    }

    /// <summary>The settings are those of the Java recipe in docs/how-to/test-in-containers.md.</summary>
    [Fact(Skip = Lack, SkipUnless = nameof(HasImage))]
    public async Task An_ephemeral_container_has_its_seed_when_it_is_ready()
    {
        await using IContainer container = new ContainerBuilder(Image!) // the test is skipped without it
            .WithEnvironment("DYNA_PORT", "8000").WithEnvironment("DYNA_ADMIN_PORT", "8003")
            .WithEnvironment("DYNA_INSECURE", "true")
            .WithCommand("--ephemeral", "--bind", "0.0.0.0", "--seed", "/seed")
            .WithResourceMapping(
                "Resources: {songs: {Type: 'AWS::Serverless::SimpleTable'}}"u8.ToArray(), FilePath.Of("/seed/a.yml"))
            .WithPortBinding(Port, assignRandomHostPort: true)
            .WithWaitStrategy(
                Wait.ForUnixContainer().UntilHttpRequestIsSucceeded(http => http.ForPort(Port).ForPath("/readyz")))
            .Build();
        await container.StartAsync(Token);
        using AmazonDynamoDBClient client = CreateClient(container);
        Assert.Equal(["songs"], (await client.ListTablesAsync(Token)).TableNames);
    }

    /// <summary>The settings are those of AWS's Compose file for DynamoDB Local.</summary>
    [Fact(Skip = Lack, SkipUnless = nameof(HasImage))]
    public async Task It_replaces_the_image_of_DynamoDB_Local()
    {
        await using IVolume volume = new VolumeBuilder().Build();
        await using IContainer container = new ContainerBuilder(Image!) // the test is skipped without it
            .WithCommand("-jar", "DynamoDBLocal.jar", "-sharedDb", "-dbPath", "./data")
            .WithWorkingDirectory("/home/dynamodblocal").WithVolumeMount(volume, "/home/dynamodblocal/data")
            .WithPortBinding(Port, assignRandomHostPort: true)
            .WithWaitStrategy(Wait.ForUnixContainer().UntilContainerIsHealthy())
            .Build();
        await container.StartAsync(Token);
        await container.ExecAsync(["dyna", "table", "create", "things", "--key", "pk"], Token);
        using AmazonDynamoDBClient client = CreateClient(container);
        Assert.Equal(["things"], (await client.ListTablesAsync(Token)).TableNames);
        ExecResult unwritable = await container.ExecAsync(["dynacluster", "-sharedDb", "-dbPath", "/app"], Token);
        Assert.Contains("chown -R 1654:1654", unwritable.Stderr, StringComparison.Ordinal);
    }

    /// <returns>When its own health check says that it serves requests.</returns>
    private static async Task<IContainer> StartAsync(IVolume? volume)
    {
        ContainerBuilder builder = new ContainerBuilder(Image!) // a test that starts one is skipped without it
            .WithCommand("--bind", "0.0.0.0", "--insecure", "--disk-reserve", "0")
            .WithPortBinding(Port, assignRandomHostPort: true)
            .WithWaitStrategy(Wait.ForUnixContainer().UntilContainerIsHealthy());
        IContainer container = (volume is null ? builder : builder.WithVolumeMount(volume, "/data")).Build();
        await container.StartAsync(Token);
        return container;
    }

    private static AmazonDynamoDBClient CreateClient(IContainer container) => new(
        new BasicAWSCredentials("local", "local"),
        new AmazonDynamoDBConfig
        {
            ServiceURL = $"http://{container.Hostname}:{container.GetMappedPublicPort(Port)}",
            AuthenticationRegion = "us-east-1",
        });
}
