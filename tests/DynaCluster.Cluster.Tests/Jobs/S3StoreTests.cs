using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Cluster.Tests.Jobs;

/// <summary>The S3 client against SeaweedFS: ./dev test backups.</summary>
[Trait("Suite", "backups")]
[Collection(nameof(SeaweedServer))]
public sealed class S3StoreTests(SeaweedServer server)
{
    private const string Bucket = SeaweedServer.Bucket;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Files_are_written_read_by_range_listed_and_deleted()
    {
        using S3Connection s3 = Connect(server.Port);
        IObjectStore store = s3.OpenArchive(new(Bucket, await server.NewPrefixAsync() + "/"));
        byte[] content = new byte[9_000_000];
        new Random(1).NextBytes(content);
        await store.PutAsync("a/b c+d.gz", content.AsMemory(1), Token);
        await store.PutAsync("a/e/empty", default, Token);
        Assert.True((await store.GetAsync("a/b c+d.gz", Token)).AsSpan().SequenceEqual(content.AsSpan(1)));
        Assert.Equal(content[11..16], await store.GetAsync("a/b c+d.gz", 10, 5, Token));
        Assert.Equal(content[^2..], await store.GetAsync("a/b c+d.gz", content.Length - 3, 5, Token));
        Assert.Equal(0, (await store.GetAsync("a/b c+d.gz", content.Length, 5, Token))?.Length);
        Assert.Equal(0, (await store.GetAsync("a/e/empty", Token))?.Length);
        Assert.Equal(["a/"], await store.ListAsync("", Token));
        Assert.Equal(["b c+d.gz", "e/"], await store.ListAsync("a", Token));
        await store.DeleteAsync("a/b c+d.gz", Token);
        await store.DeleteAsync("a/b c+d.gz", Token);
        Assert.Null(await store.GetAsync("a/b c+d.gz", Token));
        Assert.Empty(await store.ListAsync("nothing", Token));
    }

    [Fact(Explicit = true)]
    public async Task A_listing_continues_after_its_first_page_and_stops_at_the_limit()
    {
        string prefix = await server.NewPrefixAsync();
        using S3Connection s3 = Connect(server.Port);
        IBuckets buckets = s3.OpenBuckets(null);
        IObjectStore store = buckets.Open(new(Bucket));
        string[] names = [.. Enumerable.Range(0, 1010).Select(static number => $"{number:D4}")];
        await Parallel.ForEachAsync(names, Token, async (name, token)
            => await store.PutAsync($"{prefix}/{name}", new byte[1], token));
        Assert.Equal(names, await store.ListAsync(prefix, Token));
        Assert.Equal(
            names[..1005].Select(name => ($"{prefix}/{name}", 1L)),
            (await buckets.OpenReader(new(Bucket)).ListAsync(prefix, 1005, Token))
                .Select(static one => (one.Key, one.Length)));
    }

    [Theory(Explicit = true)]
    [InlineData(true, "archive/file")]
    [InlineData(true, "ARCHIVE/file")]
    [InlineData(true, "/archive//file")]
    [InlineData(true, "other/../archive/file")]
    [InlineData(true, "archive\\file")]
    [InlineData(false, "archive/deep/file")]
    public async Task No_key_of_a_bucket_leads_into_an_archive(bool isNamed, string key)
    {
        string prefix = await server.NewPrefixAsync();
        S3Location archive = new(Bucket, $"{prefix}/archive/");
        using S3Connection s3 = Connect(server.Port);
        await s3.OpenArchive(archive).PutAsync("dynacluster.archive", new byte[1], Token);
        IObjectStore bucket = s3.OpenBuckets(isNamed ? archive : null).Open(new(Bucket));
        await AssertRejectedAsync("S3AccessDenied", bucket.GetAsync($"{prefix}/{key}", Token));
        await AssertRejectedAsync("S3AccessDenied", bucket.PutAsync($"{prefix}/{key}", new byte[1], Token));
        await AssertRejectedAsync("S3AccessDenied", bucket.DeleteAsync($"{prefix}/{key}", Token));
        await bucket.PutAsync($"{prefix}/archive2/file", new byte[1], Token);
    }

    [Fact(Explicit = true)]
    public async Task A_missing_bucket_and_a_wrong_secret_are_final_failures()
    {
        await server.NewPrefixAsync();
        using S3Connection s3 = Connect(server.Port);
        using S3Connection stranger = Connect(server.Port, "wrong");
        await AssertRejectedAsync("S3NoSuchBucket", s3.OpenArchive(new("missing", "")).GetAsync("file", Token));
        await AssertRejectedAsync("S3AccessDenied", stranger.OpenArchive(new(Bucket, "")).GetAsync("file", Token));
    }

    [Fact(Explicit = true)]
    public async Task A_store_that_does_not_respond_is_a_failure_that_may_be_retried()
    {
        await server.NewPrefixAsync();
        TaskCompletionSource<bool> never = new();
        await using S3Proxy proxy = new(server.Port) { AdmitAsync = _ => never.Task };
        using S3Connection s3 = Connect(proxy.Port, seconds: 0.5);
        IOException failure = await Assert.ThrowsAsync<IOException>(
            () => s3.OpenArchive(new(Bucket, "")).GetAsync("file", Token));
        Assert.Contains("did not respond in time", failure.Message, StringComparison.Ordinal);
    }

    private static async Task AssertRejectedAsync(string code, Task call)
        => Assert.Equal(code, (await Assert.ThrowsAsync<BucketException>(() => call)).Code);

    private static S3Connection Connect(int port, string secret = SeaweedServer.Secret, double seconds = 120) => new(
        new S3Settings("us-east-1")
        {
            Endpoint = $"http://127.0.0.1:{port}",
            CallDuration = TimeSpan.FromSeconds(seconds),
        },
        name => name == "AWS_ACCESS_KEY_ID" ? SeaweedServer.KeyId : name == "AWS_SECRET_ACCESS_KEY" ? secret : null,
        TimeProvider.System);
}
