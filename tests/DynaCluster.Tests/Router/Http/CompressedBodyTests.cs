using System.IO.Compression;
using System.IO.Pipelines;
using DynaCluster.Model;

namespace DynaCluster.Tests.Router.Http;

/// <summary>A compressed request can hold much more memory than its Content-Length says.</summary>
public sealed class CompressedBodyTests
{
    [Fact]
    public async Task A_small_compressed_body_that_stalls_releases_its_memory_at_the_deadline()
    {
        using MemoryStream compressed = new();
        await using (GZipStream stream = new(compressed, CompressionLevel.Optimal, leaveOpen: true))
        {
            stream.Write(new byte[600_000]);
        }

        byte[] body = compressed.ToArray();
        Pipe pipe = new();
        await pipe.Writer.WriteAsync(body.AsMemory(..^1), TestContext.Current.CancellationToken);
        RouterHost host = new();
        Task<DoorAnswer> stalled = host.SendAsync(request =>
        {
            request.Headers["X-Amz-Target"] = "DynamoDB_20120810.ListTables";
            request.Headers.ContentEncoding = "gzip";
            request.ContentType = "application/x-amz-json-1.0";
            request.ContentLength = body.Length;
            request.Body = pipe.Reader.AsStream();
        });
        Assert.NotEqual(0, host.Memory.Taken);
        host.Time.Advance(Limits.HttpBodyDuration);
        await stalled.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.Equal(0, host.Memory.Taken);
    }
}
