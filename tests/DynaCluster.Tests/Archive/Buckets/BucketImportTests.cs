using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Sources;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Archive.Buckets;

public sealed class BucketImportTests : IDisposable
{
    private readonly BucketBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Fact]
    public void A_prefix_selects_files_in_key_order_without_empty_and_hidden_ones()
    {
        foreach (string key in (string[])["in/b", "in-a", "in/a/z", "in/.hidden", "other"])
        {
            _bed.Write($"b/{key}", $"{{'id':{{'S':'{key}'}}}}");
        }

        _bed.Write("b/in/empty", "");
        Assert.Equal(["{'id':{'S':'in-a'}}", "{'id':{'S':'in/a/z'}}", "{'id':{'S':'in/b'}}"], _bed.Import("in"));
    }

    [Fact]
    public void The_identity_of_running_imports_has_not_changed()
    {
        _bed.Write("b/in/a.csv", "id\n1\n");
        BucketImport import = new() { Bucket = "b", Prefix = "in/", Format = "CSV" };
        using RowSource rows = BucketImports.Open(
            _bed.Buckets, import, BucketBed.Table, null, TestContext.Current.CancellationToken);
        Assert.Equal(
            Convert.ToHexStringLower(System.IO.Hashing.XxHash128.Hash("a.csv 5\nid\n ,   False\nFalse "u8)),
            rows.Identity);
    }

    [Fact]
    public void Transient_failures_are_retried_within_a_file_of_several_ranges()
    {
        _bed.Write("b/f", "{'id':{'N':'1'}}" + new string('\n', ObjectDownload.RangeBytes - 20) + "{'id':{'N':'2'}}");
        int retries = 0;
        Assert.Equal(
            ["{'id':{'N':'1'}}", "{'id':{'N':'2'}}"],
            _bed.Import("f", buckets: new FlakyBuckets(_bed.Buckets), beforeRetry: _ => retries++));
        Assert.Equal(3, retries); // the listing and two ranges
    }

    [Fact]
    public void A_missing_bucket_is_not_retried()
    {
        Directory.Delete(_bed.At("b"));
        FlakyBuckets flaky = new(_bed.Buckets);
        BucketException failure = Assert.Throws<BucketException>(() => _bed.Import(
            "", buckets: flaky, beforeRetry: static fault => Assert.IsType<IOException>(fault)));
        Assert.Equal("S3NoSuchBucket", BucketImports.FailureOf(failure)?.Code);
    }

    [Theory]
    [InlineData("link")]
    [InlineData("private/")]
    [InlineData("private/absent")]
    [InlineData("priv")]
    public void HazardR18_An_import_reads_no_link_and_no_private_file(string prefix)
    {
        _bed.Write("b/private/key", "secret");
        _bed.Write("outside", "secret");
        File.CreateSymbolicLink(_bed.At("b/link"), _bed.At("outside"));
        Assert.Equal("S3AccessDenied", Assert.Throws<BucketException>(() => _bed.Import(prefix)).Code);
    }
}
