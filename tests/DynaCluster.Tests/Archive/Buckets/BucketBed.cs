using System.Text;
using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Sources;
using DynaCluster.Model.Files;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Archive.Buckets;

/// <summary>A directory with the bucket "b", in which b/private is a private path.</summary>
internal sealed class BucketBed : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public BucketBed()
    {
        Directory.CreateDirectory(At("b"));
        Buckets = new FolderBuckets(_folder.Path, [At("b/private")], FreeSpace.Unlimited);
    }

    public static TableDefinition Table => new()
    {
        Id = 1,
        Name = "t",
        TableUuid = "uuid",
        PartitionKey = new KeyAttribute { Name = "id" },
    };

    public FolderBuckets Buckets { get; }

    public string At(string path) => Path.Join(_folder.Path, path);

    /// <summary>Writes a file, with " for '.</summary>
    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(path))!);
        File.WriteAllText(At(path), text.Replace('\'', '"'));
    }

    /// <summary>The rows that ImportTable reads, with ' for ".</summary>
    public string[] Import(
        string prefix, string format = "DYNAMODB_JSON", IBuckets? buckets = null, Action<Exception>? beforeRetry = null)
    {
        BucketImport import = new() { Bucket = "b", Prefix = prefix, Format = format };
        using RowSource source = BucketImports.Open(buckets ?? Buckets, import, Table, beforeRetry);
        List<string> rows = [];
        while (source.Next() is { } row)
        {
            rows.Add(row.Error ?? (row.Deletes ? "-" : "") + Encoding.UTF8.GetString(row.Json).Replace('"', '\''));
        }

        return [.. rows];
    }

    public void Dispose() => _folder.Dispose();
}

/// <summary>Remote buckets in which every second call fails.</summary>
internal sealed class FlakyBuckets(IBuckets inner) : IBuckets, IObjectStore, IBucketReader
{
    private readonly IObjectStore _store = inner.Open(new BucketAccess("b"));
    private int _calls;

    public bool IsLocal => false;

    public string Location => "flaky";

    public IObjectStore Open(BucketAccess bucket) => this;

    public IBucketReader OpenReader(BucketAccess bucket) => this;

    public Task<IReadOnlyList<BucketObject>> ListAsync(string prefix, int countMax, CancellationToken token)
        => Call(() => inner.OpenReader(new("b")).ListAsync(prefix, countMax, token));

    public Task<ObjectRange?> ReadAsync(string key, long offset, int length, CancellationToken token)
        => Call(() => inner.OpenReader(new("b")).ReadAsync(key, offset, length, token));

    public Task<ObjectChecksum?> FindChecksumAsync(string key, CancellationToken token)
        => inner.OpenReader(new("b")).FindChecksumAsync(key, token);

    public Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
        => Call(() => _store.PutAsync(key, content, token));

    public Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
        => Call(() => _store.GetAsync(key, offset, length, token));

    public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
        => Call(() => _store.ListAsync(directory, token));

    public Task DeleteAsync(string key, CancellationToken token) => Call(() => _store.DeleteAsync(key, token));

    private T Call<T>(Func<T> call) => ++_calls % 2 == 1 ? throw new IOException("SlowDown") : call();
}
