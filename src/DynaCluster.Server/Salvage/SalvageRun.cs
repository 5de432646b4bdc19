using System.Globalization;
using System.Text;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Salvage;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Salvage;
using DynaCluster.Protocol;
using DynaCluster.Router.Messages;
using DynaCluster.Server.Composition;
using Google.Protobuf;

namespace DynaCluster.Server.Salvage;

/// <summary>One salvage: it reads the directories, writes the output, and prints the report. If it fails, it deletes
/// what it has written.</summary>
internal sealed class SalvageRun(SalvageOptions options, TextWriter output, TextWriter errors)
{
    private readonly SalvageProgress _progress = new(errors, TimeProvider.System);

    public async Task RunAsync(CancellationToken token)
    {
        using SalvageFolders folders = new(options);
        using ArchiveStores stores = new(options.Server);
        MasterKeys master =
            await MasterKeySource.ReadAsync(options.Server.Security.MasterKeys, TimeProvider.System, token);
        _progress.Report("Reading the logs.");
        using StoppedCluster stopped = new(options.Folders, folders.Scratch, master, TimeProvider.System, token);
        SalvagedContent data = stopped.ReadData(
            new NodeSite(options.Server.Region, options.Server.Account, options.Server.Zone),
            (done, all) => _progress.Update(() => $"Reading the logs: {done} of {all} groups."), token);
        SalvageReport report = new(options, stopped, data);
        report.CheckRanges();
        MasterKeys? outputKeys = await ChooseKeysAsync(master, stopped.IsEncrypted, token);
        IObjectStore store = stores.OpenArchive(FreeSpace.Unlimited);
        IdentityExport identities = stopped.ExportIdentities(options.Server.Security.Keyring);
        if (options.IsStaging)
        {
            identities.Keys.Clear();
        }

        bool hasIdentityFile = identities.Records.Count > 0 && outputKeys is null && !options.IsExport;
        folders.CheckOutside(hasIdentityFile ? options.WorkingFolder : null, "Run the command in another directory.");
        if (!options.IsExport)
        {
            await CheckArchiveAsync(store, data, report, token);
        }

        SalvageOutput writer = await CreateOutputAsync(
            store, SourceOf(data, report), (outputKeys, identities), folders.Scratch, token);
        string? identityFile = hasIdentityFile ? WriteIdentities(identities) : null;
        report.NoteIdentities(identities, identityFile);
        try
        {
            _progress.Report($"Writing {data.Tables.Count} {(data.Tables.Count == 1 ? "table" : "tables")}.");
            await writer.WriteAsync(token);
            await writer.CommitAsync(report.Warnings(), token);
        }
        catch
        {
            // The first failure is the one to report, and may prevent this too.
            await writer.DiscardAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (identityFile is not null)
            {
                File.Delete(identityFile);
            }

            throw;
        }

        report.Print(output, writer, store.Location, isEncrypted: outputKeys is not null);
    }

    /// <returns>Null if the output is not encrypted.</returns>
    private async Task<MasterKeys?> ChooseKeysAsync(MasterKeys master, bool isEncrypted, CancellationToken token)
    {
        MasterKeys? chosen = options.OutputMasterKey is { } source
            ? await MasterKeySource.ReadAsync([source], TimeProvider.System, token)
            : master.Primary == 0 || options.IsPlaintext || options.IsExport ? null : master;
        return isEncrypted && options.IsStaging && (chosen is null || master.Ids.Contains(chosen.Primary))
                ? throw new SalvageException("A staging copy of encrypted directories needs a master key of its own. "
                    + "Create one with `dyna encryption keygen`, and specify it with --to-master-key.")
            : isEncrypted && chosen is null && !options.IsPlaintext
                ? throw new SalvageException(
                    "The directories are encrypted, but an export is not. Add --plaintext to allow that.")
            : chosen;
    }

    private async Task CheckArchiveAsync(
        IObjectStore store, SalvagedContent data, SalvageReport report, CancellationToken token)
    {
        RecoveryState recovery = data.Catalog.Recovery;
        bool isOwn = recovery.ArchiveId != 0 && await ArchiveIdentity.ReadAsync(store, token) == recovery.ArchiveId;
        if (isOwn && options.IsStaging)
        {
            throw new SalvageException(
                $"{store.Location} is the archive of the cluster itself. Specify another --to for a staging copy.");
        }

        report.NoteArchive(isOwn, isOwn ? await ArchiveComparison.FindNewerAsync(store, data, token) : null);
    }

    private SalvageSource SourceOf(SalvagedContent data, SalvageReport report) => new(
        data.Catalog, data.Tables, [.. data.Ranges.Select(static range => (range.Low, range.High))],
        data.Ranges.Max(static range => range.LatestStamp) is > 0 and var latest
            ? latest
            : HybridTime.Of(TimeProvider.System.GetUtcNow()),
        (table, range) => data.Ranges[range].Read(table.Id, (low, high) => report.NoteUnreadable(table, low, high))
            .Select(item => _progress.Count(new ArchiveRecord(item.Key, item.Item))));

    private async Task<SalvageOutput> CreateOutputAsync(
        IObjectStore store, SalvageSource source, (MasterKeys? Keys, IdentityExport Identities) secrets, string scratch,
        CancellationToken token)
    {
        string own = Directory.CreateDirectory(Path.Combine(scratch, "output")).FullName;
        if (options.IsExport)
        {
            return new SalvageExports(store, source, TimeProvider.System, new Random())
            {
                Checkpoints = new FolderStore(own, FreeSpace.Unlimited),
                ToMessage = static item => ItemMessageWriter.Map(new MapView(item.Span)),
            };
        }

        if (secrets.Keys is { } master)
        {
            // A generation that the archive does not have yet gets a new data key.
            NodeKeys keys = new(own, master);
            uint newest = await new ArchiveKeys(store, master).FindNewestAsync(source.Catalog.Cluster.ClusterId, token);
            keys.AdvanceTo(newest + 1);
            store = new EncryptedStore(store, keys);
        }

        return new SalvageBackups(store, source, TimeProvider.System, new Random())
        {
            Identities = secrets.Keys is null ? null : secrets.Identities,
            IsStaging = options.IsStaging,
        };
    }

    /// <summary>An archive without encryption must not contain the secrets of access keys.</summary>
    /// <returns>The path of the file.</returns>
    private string WriteIdentities(IdentityExport identities)
    {
        string name = string.Create(
            CultureInfo.InvariantCulture, $"identities-{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss-fff}.json");
        string path = Path.Combine(options.WorkingFolder, name);
        try
        {
            DurableFile.ReplaceSecret(path, Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(identities) + "\n"));
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SalvageException(
                $"Cannot write the identities to {path}: {e.Message} Run the command in a writable directory.");
        }
    }
}
