using DynaCluster.Archive.Aws;
using DynaCluster.Archive.S3;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Files;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Options;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Server.Composition;

/// <summary>This node's archive and buckets. Creating them accesses neither, so the node starts while they are
/// unreachable.</summary>
internal sealed class ArchiveStores : IDisposable
{
    /// <summary>How much a disk's free space may change between two consecutive measurements.</summary>
    private const long FreeBytesTolerance = 64 * 1024 * 1024;

    private readonly ServerOptions _options;
    private readonly string _directory;
    private readonly S3Connection? _s3;

    /// <exception cref="StartRefusedException">An option names S3, but there are no credentials.</exception>
    public ArchiveStores(ServerOptions options)
    {
        BackupOptions backups = options.Backups;
        _options = options;
        _directory = backups.ArchiveDirectory ?? Path.Combine(options.Data, DataFolder.ArchiveName);
        _s3 = backups.S3 is { } settings ? Connect(settings) : null;
    }

    /// <returns>Null without --buckets.</returns>
    public IBuckets? OpenBuckets(FreeSpace dataDisk) => _options.Backups switch
    {
        { BucketsDirectory: { } root }
            => new FolderBuckets(
                root, [.. _options.Security.Paths, _options.Data, _directory], new SharedSpace(this, root, dataDisk)),
        { HasS3Buckets: true } => _s3?.OpenBuckets(_options.Backups.ArchiveBucket),
        _ => null,
    };

    public IObjectStore OpenArchive(FreeSpace dataDisk)
        => _options.Backups.ArchiveBucket is { } bucket && _s3 is not null
            ? _s3.OpenArchive(bucket)
            : new FolderStore(_directory, new SharedSpace(this, _directory, dataDisk));

    /// <inheritdoc cref="S3Connection.FindObjectLockDaysAsync"/>
    public Task<int> FindObjectLockDaysAsync(CancellationToken token)
        => _options.Backups.ArchiveBucket is { } bucket && _s3 is not null
            ? _s3.FindObjectLockDaysAsync(bucket, token)
            : Task.FromResult(0);

    public void Dispose() => _s3?.Dispose();

    private static S3Connection Connect(S3Settings settings)
    {
        try
        {
            return new S3Connection(settings, AwsSettings.Variable, TimeProvider.System);
        }
        catch (IOException failure)
        {
            throw StartRefusedException.WrongOptions(failure.Message);
        }
    }

    /// <summary>Compares size and free space instead of paths, because one disk can have several mount points, as the
    /// volumes of a container do.</summary>
    private bool IsOnDataDisk(string directory)
    {
        string existing = directory;
        while (!Directory.Exists(existing) && Path.GetDirectoryName(existing) is { } parent)
        {
            existing = parent;
        }

        (DiskSpace own, DiskSpace data) = (DiskSpace.Of(existing), DiskSpace.Of(_options.Data));
        return own.Total == data.Total && Math.Abs(own.Available - data.Available) <= FreeBytesTolerance;
    }

    private sealed class SharedSpace(ArchiveStores stores, string directory, FreeSpace dataDisk) : FreeSpace
    {
        public override bool IsLow => dataDisk.IsLow && stores.IsOnDataDisk(directory);

        public override bool IsCritical => dataDisk.IsCritical && stores.IsOnDataDisk(directory);
    }
}
