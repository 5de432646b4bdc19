using System.Collections.Concurrent;
using System.Globalization;
using DynaCluster.Jobs.Salvage;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Salvage;
using DynaCluster.Protocol;

namespace DynaCluster.Server.Salvage;

/// <summary>Says what a salvage has written, what may be missing, and what to do next.</summary>
internal sealed class SalvageReport(SalvageOptions options, StoppedCluster stopped, SalvagedContent data)
{
    private const string Remedy = "Add the directories of other nodes to --data, or add --allow-missing.";

    private readonly ConcurrentQueue<string> _unreadable = [];
    private readonly List<string> _notes = [];
    private string? _identityFile;

    /// <exception cref="SalvageException">A range is missing, and the operator has not allowed that.</exception>
    public void CheckRanges()
    {
        if (data.Ranges.All(static range => range.Source is null))
        {
            throw new SalvageException(Lines(
                [.. stopped.Notes, "The directories have no readable replica of a data group. Specify those of other "
                    + "storage nodes, or restore the tables from the archive."]));
        }

        if (!options.AllowsMissing && MissingRanges().ToArray() is [_, ..] missing)
        {
            throw new SalvageException(Lines([.. stopped.Notes, .. missing, Remedy]));
        }
    }

    /// <summary>Thread-safe.</summary>
    /// <exception cref="SalvageException">The operator has not allowed missing items.</exception>
    public void NoteUnreadable(TableDefinition table, ulong low, ulong high)
    {
        string line = $"Items of the table {table.Name} are missing, because {Hashes(low, high)} are damaged.";
        _unreadable.Enqueue(options.AllowsMissing ? line : throw new SalvageException(Lines([line, Remedy])));
    }

    /// <param name="isOwn">The output is the archive that the cluster used.</param>
    /// <param name="newerUntilMs">As <see cref="ArchiveComparison"/> finds it.</param>
    public void NoteArchive(bool isOwn, long? newerUntilMs)
    {
        string timeline = data.Catalog.Recovery.Timeline;
        if (newerUntilMs is { } until)
        {
            _notes.Add($"The archive may be newer than the directories: its timeline {timeline} has changes up to "
                + $"{ApiErrors.TimeText(until)}. `dyna backup list --lost` shows which tables can be restored from "
                + "there.");
        }
        else if (!isOwn && data.Catalog.Recovery.ArchiveId != 0 && !options.IsStaging
            && data.Ranges.Any(static range => range.UncertainFromMs is not null))
        {
            _notes.Add($"The cluster had another archive, whose timeline {timeline} may be newer than the directories. "
                + "To compare them, specify that archive as --to.");
        }
    }

    /// <param name="file">Null unless the identities were written to a separate file.</param>
    public void NoteIdentities(IdentityExport identities, string? file)
    {
        _identityFile = file;
        if (!options.IsExport)
        {
            _notes.AddRange(identities.Keys.Where(static key => key.Secret.Length == 0).Select(static key
                => $"The secret of the access key {key.KeyId} is in no keyring. Add --keyring, or create a new key."));
        }
    }

    /// <summary>One sentence for each thing that may be missing.</summary>
    public IEnumerable<string> Warnings() =>
    [
        .. MissingRanges(),
        .. _unreadable.Order(StringComparer.Ordinal),
        .. UncertainWrites(),
        .. from part in data.Discarded.GroupBy(static one => one.Id)
           let tables = part.SelectMany(static one => one.Tables).ToArray()
           select $"The transaction {part.Key} of {ApiErrors.TimeText(part.Min(static one => one.PreparedAtMs))} "
               + (part.First().IsAborted ? "had not committed" : "may have committed")
               + $", and is discarded for {Count(tables.Length, "item")} of {NamesOf(tables)}.",
        .. stopped.Catalog is null
            ? ["The directories have no catalog, so identities, policies, tags and some table settings are missing."]
            : stopped.IsCatalogComplete ? []
            : new[] { "The latest changes to tables, identities and policies may be missing." },
        .. stopped.Notes,
    ];

    public void Print(TextWriter writer, SalvageOutput output, string location, bool isEncrypted)
    {
        writer.WriteLine($"Salvaged {Count(output.Jobs.Count, "table")} of cluster {data.Catalog.Cluster.ClusterId}.");
        Section(writer, "Tables", output.Jobs.Select(job
            => $"{job.Table.Name}: {Count(job.Parts.Sum(static part => part.Items), "item")}" + (options.IsExport
                ? $" with {KeysOf(job.Table)}, in {location}/{SalvageExports.DirectoryOf(job)}"
                : "")));
        Section(writer, "Sources", from range in data.Ranges
                                   let source = range.Source
                                   where source is not null
                                   select $"Hashes {range.Low:x16}-{range.High:x16}: group {source.Value.Group} in "
                                       + $"{source.Value.Folder}, up to log entry {range.AppliedIndex}");
        Section(writer, "What may be missing", Warnings().DefaultIfEmpty(
            "No write that was acknowledged before these directories were last used."));
        Section(writer, "Notes", [.. _notes, "Writes that were never acknowledged may be included."]);
        if (output is SalvageBackups backups)
        {
            Section(writer, "Next steps", NextSteps(backups.Timeline, location, isEncrypted));
        }
    }

    private static void Section(TextWriter writer, string title, IEnumerable<string> lines)
    {
        writer.WriteLine();
        writer.WriteLine($"{title}:");
        lines.DefaultIfEmpty("None.").ToList().ForEach(line => writer.WriteLine($"  {line}"));
    }

    private static string Lines(IEnumerable<string> lines) => string.Join(Environment.NewLine, lines);

    private static string Count(long count, string noun)
        => string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    private static string Hashes(ulong low, ulong high) => string.Create(
        CultureInfo.InvariantCulture,
        $"the hashes {low:x16}-{high:x16} ({(high - low + 1.0) / ulong.MaxValue * 100:0.####} % of all keys)");

    private static string KeysOf(TableDefinition table) => "the key " + string.Join(
        ", ", new[] { table.PartitionKey, table.SortKey }.OfType<KeyAttribute>()
            .Select(static key => $"{key.Name.ReplaceLineEndings(" ")} ({key.Type})"));

    private IEnumerable<string> MissingRanges() => data.Ranges.Where(static range => range.Source is null)
        .Select(static range => $"No directory has the items with {Hashes(range.Low, range.High)}.");

    private IEnumerable<string> UncertainWrites()
    {
        string Since(long unixMs) => ApiErrors.TimeText(Math.Max(unixMs, data.Catalog.Cluster.CreatedAtMs));

        foreach (SalvagedRange range in data.Ranges)
        {
            if (range is { Source: not null, UncertainFromMs: { } since })
            {
                yield return $"Writes to {Hashes(range.Low, range.High)} may be missing from {Since(since)} on.";
            }
        }

        // One range is a prefix of one log, and so has each transaction completely or not at all.
        if (data.Ranges.Count > 1 && data.Ranges.Min(static range => range.UncertainFromMs) is { } earliest)
        {
            yield return $"Transactions that had not ended before {Since(earliest)} may be incomplete.";
        }
    }

    private string NamesOf(uint[] tables) => string.Join(", ", tables.Distinct()
        .Select(id => data.Tables.FirstOrDefault(table => table.Id == id)?.Name ?? "a deleted table"));

    private IEnumerable<string> NextSteps(string timeline, string location, bool isEncrypted)
    {
        string key = !isEncrypted ? "" : options.OutputMasterKey is null
            ? " and the same --master-key"
            : " and the key of --to-master-key as its --master-key";
        yield return $"Start a new cluster on empty directories, with --archive {location}{key}.";
        if (_identityFile is not null)
        {
            yield return $"Run: dyna users import {_identityFile}";
        }

        yield return $"Run: dyna backup restore --cluster {timeline} --all";
        if (!options.IsStaging)
        {
            yield return "Keep the old nodes stopped. If some may return, add --retire-source to that command.";
            yield return "Restored streams have new ARNs and no unread records.";
        }
    }
}
