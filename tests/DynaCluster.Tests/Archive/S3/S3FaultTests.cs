using System.Security.Cryptography;
using System.Text;
using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Sources;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Tests.Archive.Buckets;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Archive.S3;

/// <summary>Uploads, downloads and imports with stores that fail, lie, or differ from Amazon S3.</summary>
public sealed class S3FaultTests : IAsyncLifetime
{
    private const string OtherTag = "\"00000000000000000000000000000000\"";

    private readonly MemoryS3 _s3 = new();
    private readonly BucketImport _import = new() { Bucket = "files", Format = "CSV", Header = { "id" } };
    private S3Connection _connection = null!; // set when the test starts

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IObjectStore Store => _connection.OpenArchive(new("files", ""));

    public async ValueTask InitializeAsync()
    {
        await _s3.StartAsync();
        _s3.Objects["/files/a"] = "123456789"u8.ToArray();
        _connection = new S3Connection(
            new S3Settings("us-east-1") { Endpoint = _s3.Url, CallDuration = TimeSpan.FromMinutes(2) },
            static name => name is "AWS_ACCESS_KEY_ID" or "AWS_SECRET_ACCESS_KEY" ? "local" : null,
            TimeProvider.System);
    }

    [Fact]
    public async Task An_upload_has_Content_MD5_and_no_other_checksum()
    {
        List<string> sent = [];
        Alter(call => sent.AddRange(call.Request.Headers
            .Where(static one => one.Key == "Content-MD5" || one.Key.Contains("checksum"))
            .Select(one => $"{one.Value}")));
        await Store.PutAsync("b", new byte[] { 7 }, Token);
        Assert.Equal([Convert.ToBase64String(MemoryS3.Md5Of([7]))], sent);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [InlineData(OtherTag, true)]
    [InlineData(OtherTag, false)]
    public async Task An_upload_without_a_matching_ETag_counts_only_if_the_store_has_it(string? tag, bool isStored)
    {
        Alter(call => (call.Response.Headers.ETag, _s3.Objects["/files/b"]) = (tag, isStored ? [7] : [8]));
        Exception? failure = await Record.ExceptionAsync(() => Store.PutAsync("b", new byte[] { 7 }, Token));
        Assert.Equal(isStored ? null : typeof(IOException), failure?.GetType());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_download_that_ends_early_is_repeated(bool statesLength)
    {
        int calls = 0;
        _s3.Respond = (call, body) =>
        {
            call.Response.ContentLength = statesLength ? body.Length : null;
            return Task.FromResult(++calls < 3 ? body[..4] : body);
        };
        Assert.Equal("123456789"u8.ToArray(), await Store.GetAsync("a", Token));
    }

    [Theory]
    [InlineData(404, "NoSuchKey", null)]
    [InlineData(404, "NoSuchBucket", "S3NoSuchBucket")]
    [InlineData(301, "PermanentRedirect", "S3PermanentRedirect")]
    [InlineData(405, "MethodNotAllowed", "S3AccessDenied")]
    public async Task A_rejected_delete_is_reported_by_its_cause(int status, string error, string? code)
    {
        _s3.Respond = (call, _) => Task.FromResult(MemoryS3.Error(call, status, error));
        Exception? failure = await Record.ExceptionAsync(() => Store.DeleteAsync("a", Token));
        Assert.Equal(code, (failure as BucketException)?.Code ?? failure?.Message);
    }

    [Fact]
    public async Task An_object_whose_key_begins_with_a_slash_is_imported()
    {
        (_s3.Objects["/files//a"], _import.Prefix) = ("1\n2\n"u8.ToArray(), "/");
        Assert.Equal("2 rows", await ImportAsync());
    }

    [Fact]
    public async Task An_import_fails_if_its_object_is_replaced_between_two_ranges()
    {
        _s3.Objects["/files/a"] = Large('1');
        Alter(call => _ = call.Response.StatusCode == 206 ? _s3.Objects["/files/a"] = Large('2') : null);
        Assert.Equal("ObjectModifiedInS3DuringImport", await ImportAsync());
    }

    [Fact]
    public async Task An_import_does_not_resume_with_another_version_of_the_same_length()
    {
        _import.Versions = await PreviewAsync();
        _s3.Objects["/files/a"] = "987654321"u8.ToArray();
        Assert.Equal("ObjectModifiedInS3DuringImport", await ImportAsync());
    }

    [Theory]
    [InlineData("crc32", "cbf43926")]
    [InlineData("crc32c", "e3069283")]
    [InlineData("crc64nvme", "ae8b14860a799888")]
    [InlineData("sha1", "f7c3bc1d808e04732adf679965ccc34ca7ae3441")]
    [InlineData("sha256", "15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225")]
    public async Task An_import_verifies_the_checksum_of_its_object(string kind, string hex)
    {
        string value = Convert.ToBase64String(Convert.FromHexString(hex));
        Alter(call => call.Response.Headers[$"x-amz-checksum-{kind}"] = call.Request.Method == "HEAD" ? value : null);
        Assert.Equal("1 rows", await ImportAsync());
        _s3.Objects["/files/a"][0]++;
        Assert.Equal("S3BadDigest", await ImportAsync());
    }

    [Theory]
    [InlineData(true, "S3BadDigest")]
    [InlineData(false, "1 rows")]
    public async Task A_multipart_checksum_is_verified_if_the_store_describes_the_parts(bool describes, string damaged)
    {
        string value = Convert.ToBase64String(
            SHA256.HashData([.. SHA256.HashData("12345"u8), .. SHA256.HashData("6789"u8)]));
        Alter(call =>
        {
            call.Response.Headers["x-amz-checksum-sha256"] = call.Request.Method == "HEAD" ? $"{value}-2" : null;
            if (describes && call.Request.Query["partNumber"] is [var part])
            {
                call.Response.Headers["x-amz-mp-parts-count"] = "2";
                call.Response.ContentLength = part == "1" ? 5 : 4;
            }
        });
        Assert.Equal("1 rows", await ImportAsync());
        _s3.Objects["/files/a"][7]++;
        Assert.Equal(damaged, await ImportAsync());
    }

    [Fact]
    public async Task An_ETag_reveals_a_damaged_download()
    {
        int downloads = 0;
        _s3.Respond = (call, body)
            => Task.FromResult(call.Response.StatusCode == 206 && ++downloads == 1 ? "023456789"u8.ToArray() : body);
        Assert.Equal("S3BadDigest", await ImportAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(OtherTag)]
    public async Task An_import_works_if_downloads_have_no_ETag_or_one_that_is_no_digest(string? tag)
    {
        Alter(call => call.Response.Headers.ETag = tag);
        Assert.Equal("1 rows", await ImportAsync());
    }

    [Fact]
    public async Task The_preview_of_an_export_downloads_only_the_start_of_a_large_file()
    {
        (_s3.Objects["/files/e/data/a"], _import.Prefix) = (Large('1'), "e/");
        _s3.Objects["/files/e/manifest-summary.json"] = "{}"u8.ToArray();
        _s3.Objects["/files/e/manifest-files.json"] = """{"dataFileS3Key":"a","md5Checksum":"x"}"""u8.ToArray();
        long? bytes = 0;
        Alter(call => _ = call.Response.StatusCode == 206 ? bytes += call.Response.ContentLength : null);
        await PreviewAsync();
        Assert.InRange(bytes.Value, 100_000, 2_200_000);
    }

    public async ValueTask DisposeAsync()
    {
        _connection.Dispose();
        await _s3.DisposeAsync();
    }

    private static byte[] Large(char digit)
        => Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(new string(digit, 100_000) + "\n", 90)));

    private void Alter(Action<HttpContext> change) => _s3.Respond = (call, body) =>
    {
        change(call);
        return Task.FromResult(call.Request.Method == "HEAD" ? [] : body);
    };

    private Task<string> PreviewAsync() => BucketImports.OnOwnThreadAsync(()
        => BucketImports.Preview(_connection.OpenBuckets(null), _import, BucketBed.Table, _ => { }, Token).Versions);

    /// <returns>The number of rows, or the failure code.</returns>
    private Task<string> ImportAsync() => BucketImports.OnOwnThreadAsync(() =>
    {
        try
        {
            using RowSource rows = BucketImports.Open(_connection.OpenBuckets(null), _import, BucketBed.Table);
            return $"{Enumerable.Range(0, 1000).TakeWhile(_ => rows.Next() is not null).Count()} rows";
        }
        catch (BucketException failure)
        {
            return failure.Code;
        }
    });
}
