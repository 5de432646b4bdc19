using System.Globalization;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Salvage;

/// <summary>The data directory of a node that is not running. Its log is opened in a copy, because opening changes a
/// log.</summary>
internal sealed class StoppedNode : IDisposable
{
    private readonly NodeKeys _keys;
    private readonly SegmentLogStore? _log;
    private readonly ICollection<string> _problems;

    /// <param name="scratch">A new directory for the copy.</param>
    /// <param name="problems">Receives a sentence for each part that cannot be read.</param>
    /// <exception cref="MasterKeyException">The directory needs another master key.</exception>
    public StoppedNode(string folder, string scratch, MasterKeys master, ICollection<string> problems)
    {
        (Folder, _problems) = (folder, problems);
        Identity = NodeIdentity.Find(folder) ?? throw new SalvageException(
            $"{folder} is not the data directory of a node. Specify a directory with a file {NodeIdentity.FileName}.");
        _keys = new NodeKeys(folder, master);
        string log = Path.Combine(folder, "raftlog");
        try
        {
            Directory.CreateDirectory(scratch);
            foreach (string file in Directory.GetFiles(log, "*.log"))
            {
                ScratchFiles.Copy(file, scratch);
            }

            _log = SegmentLogStore.Open(scratch, sync: false, keys: _keys);
            if (_log.Discarded.Count > 0)
            {
                problems.Add($"The last write in the log of {folder} is incomplete or damaged, and is not used.");
            }
        }
        catch (Exception e) when (e is DirectoryNotFoundException or LogStoreException { Fault: LogStoreFault.Damaged })
        {
            problems.Add($"The log in {folder} is missing or damaged, so only its flushed data is used.");
        }
    }

    public string Folder { get; }

    public NodeIdentity Identity { get; }

    /// <summary>The node's own run record, and those of its peers.</summary>
    public IEnumerable<RunHistory> Records
        => RunsFile.Load(Folder) is { } runs ? runs.Others.Append(runs.Own).OfType<RunHistory>() : [];

    /// <summary>Whether the node, or one of these run records, knows of a later state of this directory.</summary>
    public bool IsRolledBack(IEnumerable<RunHistory> recorded) => RunsFile.Load(Folder) is { Own: { } own } runs
        && recorded.Append(runs.Accusation).Any(seen => seen?.Incarnation == own.Incarnation && !own.Reaches(seen));

    public bool IsEncrypted => _keys.NewestLogKey is not null;

    /// <summary>The groups that the node may have a replica of.</summary>
    public IEnumerable<uint> Groups => Enumerable.Range(0, Identity.DataGroups + 1).Select(static group => (uint)group)
        .Union(StateFolders().Select(static one => one.Group));

    /// <returns>The last catalog that the node has saved outside its replicas, or null.</returns>
    public CatalogSnapshot? FindCatalogCopy() => new CatalogCopyFile(Folder, _keys).Load() is { } copy
        ? CatalogCopies.Apply(copy, CatalogSnapshot.Empty)
        : null;

    /// <returns>Null if the node has no replica of the group.</returns>
    public StoppedReplica? FindReplica(uint group)
    {
        try
        {
            if (_log is not null && GroupLog.FindIdentity(_log, group) is { } identity)
            {
                string name = GroupLog.StateFolder(_log, group) is { Length: > 0 } own ? own : $"{group}";
                StoppedLog log = new(
                    _log, identity.Replica, GroupLog.StartIndex(_log, group), _log.Recover(group),
                    GroupLog.FindMembers(_log, group)?.Voters ?? []);
                return new StoppedReplica(Folder, group, Path.Combine(Folder, "groups", name), log);
            }

            if (_log is not null && GroupLog.IsRetired(_log, group))
            {
                return null;
            }
        }
        catch (LogStoreException damage) when (damage.Fault == LogStoreFault.Damaged)
        {
            _problems.Add($"The log of group {group} in {Folder} is damaged, so only its flushed data is used.");
        }

        // Only the log names the current directory, but that is the newest one except during a replacement.
        return StateFolders().Where(one => one.Group == group).OrderByDescending(static one => one.Number)
            .Select(one => new StoppedReplica(Folder, group, one.Folder, Log: null)).FirstOrDefault();
    }

    public void Dispose() => _log?.Dispose();

    private static uint? NumberOf(string text)
        => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint number) ? number : null;

    private IEnumerable<(uint Group, uint Number, string Folder)> StateFolders()
        => from folder in ReplicaFolders.CompleteIn(Path.Combine(Folder, "groups"))
           let parts = Path.GetFileName(folder).Split('.')
           let id = NumberOf(parts[0])
           where id is not null
           select (id.Value, NumberOf(parts.ElementAtOrDefault(1) ?? "") ?? 0, folder);
}

/// <summary>A replica's files in a data directory.</summary>
/// <param name="Log">Null if it cannot be read.</param>
internal sealed record StoppedReplica(string NodeFolder, uint Group, string StateFolder, StoppedLog? Log);

/// <summary>One replica's part of a node's log.</summary>
/// <param name="StartIndex">The index before the first entry.</param>
/// <param name="Voters">According to the latest membership.</param>
internal sealed record StoppedLog(
    ILogStore Store, ulong Replica, long StartIndex, LogContents Contents, IReadOnlyList<ulong> Voters);
