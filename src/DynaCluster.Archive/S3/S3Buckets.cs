using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.S3;

/// <summary>The buckets of an S3-compatible store, without the archives in them. An archive has the items of all
/// tables, so no import may read it and no export may write into it.</summary>
/// <param name="archive">This node's archive, if it is in the store.</param>
internal sealed class S3Buckets(S3Connection connection, S3Location? archive) : IBuckets
{
    public bool IsLocal => false;

    public IObjectStore Open(BucketAccess bucket) => new GuardedStore(connection, bucket, archive);

    public IBucketReader OpenReader(BucketAccess bucket) => new GuardedStore(connection, bucket, archive);

    private sealed class GuardedStore(S3Connection connection, BucketAccess bucket, S3Location? archive)
        : IObjectStore, IBucketReader
    {
        private readonly S3Store _store = new(connection, bucket, "");

        /// <summary>The directories that were found not to be archives.</summary>
        private readonly ConcurrentDictionary<string, bool> _checked = new(StringComparer.Ordinal);

        public string Location => _store.Location;

        public async Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
            => await (await CheckAsync(key, token)).PutAsync(key, content, token);

        public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
            => await (await CheckAsync(key, token)).GetAsync(key, offset, length, token);

        public async Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
            => await (await CheckAsync(directory + "/", token)).ListAsync(directory, token);

        public async Task DeleteAsync(string key, CancellationToken token)
            => await (await CheckAsync(key, token)).DeleteAsync(key, token);

        public async Task<IReadOnlyList<BucketObject>> ListAsync(string prefix, int countMax, CancellationToken token)
        {
            // The last part of the prefix may be the start of any name.
            S3Store store = await CheckAsync(prefix[..(prefix.LastIndexOf('/') + 1)], token);
            List<BucketObject> objects = await store.ListAsync(prefix, delimiter: null, after: "", token)
                .Where(one => !one.Key.EndsWith('/') && archive?.Contains(bucket.Name, one.Key) != true)
                .Take(countMax).ToListAsync(token);
            return [.. objects.OrderBy(static one => one.Key, StringComparer.Ordinal)];
        }

        public async Task<ObjectRange?> ReadAsync(string key, long offset, int length, CancellationToken token)
            => await (await CheckAsync(key, token)).Downloads.ReadAsync(key, offset, length, token);

        public async Task<ObjectChecksum?> FindChecksumAsync(string key, CancellationToken token)
            => await (await CheckAsync(key, token)).Downloads.FindChecksumAsync(key, token);

        /// <summary>Also recognizes an archive by its identity file, because a router may not have --archive, a bucket
        /// may have several names, and other clusters may share the store.</summary>
        /// <exception cref="BucketException">The key must not be used.</exception>
        private async Task<S3Store> CheckAsync(string key, CancellationToken token)
        {
            if (!S3Location.IsBucketName(bucket.Name))
            {
                throw new BucketException(S3Connection.NoSuchBucket, $"{bucket.Name} is not a valid bucket name.");
            }

            if (!S3Location.IsSafeKey(key))
            {
                throw Denied(key, "has a backslash, a control character, or . or .. as one of its parts");
            }

            string[] parts = key[..(key.LastIndexOf('/') + 1)].Split('/', StringSplitOptions.RemoveEmptyEntries);
            for (int count = 0; count <= parts.Length; count++)
            {
                string directory = string.Concat(parts[..count].Select(static part => part + "/"));
                if (archive?.Contains(bucket.Name, key) == true || await IsArchiveAsync(directory, token))
                {
                    throw Denied(key, "is inside a backup archive");
                }
            }

            return _store;
        }

        private BucketException Denied(string key, string reason)
            => new(BucketException.AccessDenied, $"{Location}/{key} {reason}. Use another bucket or prefix.");

        private async Task<bool> IsArchiveAsync(string directory, CancellationToken token)
        {
            try
            {
                if (!_checked.ContainsKey(directory)
                    && await _store.GetAsync(directory + ArchiveIdentity.FileName, 0, 1, token) is not null)
                {
                    return true;
                }
            }
            catch (BucketException denied) when (denied.Code == BucketException.AccessDenied)
            {
                // The credentials may be limited to a longer prefix, or to writing.
            }
            catch (BucketException missing) when (missing.Code == S3Connection.NoSuchBucket)
            {
                throw new BucketException(missing.Code, $"The specified bucket does not exist: {Location}");
            }

            _checked[directory] = true;
            return false;
        }
    }
}
