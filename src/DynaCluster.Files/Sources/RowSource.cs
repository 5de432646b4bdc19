using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Files.Csv;
using DynaCluster.Files.Ion;
using DynaCluster.Files.Json;
using DynaCluster.Files.Text;
using DynaCluster.Model;
using ZstdSharp;

namespace DynaCluster.Files.Sources;

/// <summary>
/// Reads the rows of a list of files once, in order. Memory does not grow with the input, except for incremental
/// exports without manifests, which need one timestamp per changed item.
/// </summary>
public sealed class RowSource(IReadOnlyList<InputFile> files, ReadOptions options) : IDisposable
{
    private const int FilesPerNoteMax = 5;

    private readonly Queue<Row> _ahead = new();
    private readonly List<InputFile> _files = [.. files];
    private readonly long _length = files.Sum(static file => file.Length);
    private readonly RowKeys _keys = new(options.Keys);
    private readonly Dictionary<UInt128, long> _latestWrites = [];
    private readonly Dictionary<string, (string File, int Files)> _notes = [];
    private IEnumerator<Row>? _rows;
    private int _next;
    private long _index;
    private long _passed;
    private long _exportRows;
    private long _outdated;

    /// <summary>Of text that was read.</summary>
    public long Bytes { get; private set; }

    /// <summary>Like <see cref="Bytes"/>, but it also grows within a row.</summary>
    public long BytesRead { get; private set; }

    /// <summary>From 0 to 1; null: the length is not known.</summary>
    public double? Share => _length == 0 ? null : Math.Min(1, (double)_passed / _length);

    /// <summary>The files are a full export followed by incremental exports, so rows may delete items.</summary>
    public bool AppliesChanges { get; } = files is [{ Export: { From: null } }, .., { Export.From: not null }];

    /// <summary>Tells these files, read in this way, from others, on any machine. Running imports store it, so it must
    /// not change between versions. Input that earlier versions rejected has an extra line, so that they never take
    /// over such an import.</summary>
    public string Identity => Convert.ToHexStringLower(XxHash128.Hash(Encoding.UTF8.GetBytes(string.Join(
        '\n',
        [
            .. files.Select(static file => $"{Path.GetFileName(file.Name)} {file.Length}"), .. options.Keys,
            .. options.Types.Concat(options.Renames).Select(static one => $"{one}"), .. options.Header,
            $"{options.Encoding?.CodePage} {options.Delimiter} {options.HeaderLine} {options.Decimal} {options.Trims}",
            $"{options.TakesShortRows} {options.SourceTable}{(options.IsFromSpreadsheet ? " spreadsheet" : "")}",
            .. options.Format == FileFormat.Ion || (options.IsOfService && AppliesChanges) ? ["2"] : (string[])[],
        ]))));

    /// <summary>Looks at the first rows before anything is made; they are still to come.</summary>
    /// <returns>Those that could be read.</returns>
    /// <exception cref="InputException">A file cannot be read, or none of them is an item.</exception>
    public IReadOnlyList<Row> Preview()
    {
        while (_ahead.Count < Limits.LoadRowsMax && Bytes < Limits.ImportRowBytesMax && ReadOn() is { } row)
        {
            _ahead.Enqueue(row);
        }

        Row[] good = [.. _ahead.Where(static row => row.Error is null)];
        return good.Length == 0 && _ahead.TryPeek(out Row first) && !options.IsOfService
            ? throw new InputException($"{first.File}, line {first.Line}: {first.Error}" + (_ahead.Count == 1
                ? ""
                : $" (all {_ahead.Count:N0} rows that were read are rejected; nothing was imported)"))
            : good;
    }

    /// <summary>For the service a file that cannot be read on is one refused row, and the next file follows.</summary>
    /// <returns>Null: that was all.</returns>
    /// <exception cref="InputException">A file cannot be read on.</exception>
    public Row? Next()
    {
        try
        {
            return _ahead.TryDequeue(out Row row) ? row : ReadOn();
        }
        catch (InputException broken) when (options.IsOfService)
        {
            return Row.Refused(0, broken.Message) with { File = _files[_next - 1].Name, Index = _index };
        }
    }

    public void Dispose() => _rows?.Dispose();

    private Row? ReadOn()
    {
        try
        {
            while (_rows?.MoveNext() != true)
            {
                if (_next == _files.Count)
                {
                    return null;
                }

                (_rows, _index) = (ReadChecked(_next++).GetEnumerator(), 0);
            }

            return _rows.Current with { File = _files[_next - 1].Name, Index = _index++ };
        }
        catch (Exception e) when (e is InputException or InvalidDataException or ZstdException or EndOfStreamException
            or DecoderFallbackException)
        {
            throw new InputException($"{_files[_next - 1].Name}: " + (e is InputException
                ? e.Message
                : $"the file is damaged, truncated or not in the expected encoding ({e.Message}): copy it again"));
        }
    }

    /// <summary>Checks an export's item count, or orders incremental records if there is no manifest to do so.
    /// </summary>
    private IEnumerable<Row> ReadChecked(int at)
    {
        InputFile file = _files[at];
        (long bytes, long passed) = (Bytes, _passed);
        foreach (Row row in Read(file))
        {
            if (file.Export is not null)
            {
                _exportRows++;
            }
            else if (row.WrittenAt is not null && _index == 0 && at < files.Count && files.Count > 1 && file.Length > 0)
            {
                // Incremental files must follow all files of the full export, whatever their names are.
                _files.Add(file);
                (Bytes, _passed) = (bytes, passed);
                yield break;
            }
            else if (IsOutdated(row))
            {
                _outdated++;
                continue;
            }

            yield return row;
        }

        if (at == _files.Count - 1 && _outdated > 0)
        {
            options.Tell($"Rows skipped because an incremental export has a later change of the item: {_outdated:N0}.");
        }

        if (file.Export is { } export && !ReferenceEquals(export, _files.ElementAtOrDefault(at + 1)?.Export))
        {
            export.CheckItemCount(Interlocked.Exchange(ref _exportRows, 0));
        }
    }

    private bool IsOutdated(Row row)
    {
        if ((row.WrittenAt is null && _latestWrites.Count == 0) || _keys.HashOf(row.Json) is not { } key)
        {
            return false;
        }

        if (row.WrittenAt is not { } time)
        {
            return _latestWrites.ContainsKey(key); // a full export behind incremental ones, in one stream
        }

        _latestWrites[key] = Math.Max(time, _latestWrites.GetValueOrDefault(key));
        return time < _latestWrites[key];
    }

    private IEnumerable<Row> Read(InputFile file)
    {
        using Stream stream = file.Open();
        if (file.Md5 is not null)
        {
#pragma warning disable CA5351 // what manifests have, against accidents
            stream.Position = Convert.ToBase64String(MD5.HashData(stream)) == file.Md5
#pragma warning restore CA5351
                ? 0
                : throw new InputException("the file's MD5 checksum does not match the manifest: copy it again");
        }

        (long bytes, long passed) = (Bytes, _passed);
        ReadOptions own = options with { Tell = note => Tell(file, note), FollowsFullExport = AppliesChanges };
        using TextWindow text = new(stream, options)
        {
            Filled = count =>
            {
                BytesRead += count;
                _passed = passed + (stream.CanSeek ? stream.Position : 0);
                options.Advanced();
            },
        };
        if (!text.Skip("\r\n"u8) || (text.IsLast && text.Span.TrimStart(JsonRows.Blanks).IsEmpty))
        {
            if (file.Export is null) // an export has an empty file for each empty partition
            {
                options.Tell($"{file.Name}: the file is empty");
            }

            yield break;
        }

        FileFormat format = FormatOf(file.Name, text.Span);
        using CsvRows? csv = format == FileFormat.Csv ? new CsvRows(text, own) : null;
        using IonRows? ion = format == FileFormat.Ion ? new IonRows(text, own) : null;
        using JsonRows json = new(text, own) { HasNextPage = file.HasNextPage };
        foreach (Row row in csv?.Read() ?? ion?.Read() ?? json.Read())
        {
            Bytes = bytes + text.Position;
            if (row.Error is not null)
            {
                options.Advanced(); // rejecting a row can take much longer than reading one
            }

            yield return row;
        }

        Bytes = bytes + text.Position;
    }

    /// <summary>A note that applies to many files is shown for the first few.</summary>
    private void Tell(InputFile file, string note)
    {
        (string? last, int count) = _notes.GetValueOrDefault(note);
        if (last != file.Name && count < FilesPerNoteMax)
        {
            _notes[note] = (file.Name, ++count);
            options.Tell($"{file.Name}: {note}" + (count == FilesPerNoteMax ? " (not repeated for more files)" : ""));
        }
    }

    private FileFormat FormatOf(string name, ReadOnlySpan<byte> start)
    {
        start = start.TrimStart(JsonRows.Blanks);
        if (start.StartsWith(IonRows.VersionMarker))
        {
            return options.Format is null or FileFormat.Ion
                ? FileFormat.Ion
                : throw new InputException(
                    $"the file is Amazon Ion: use {(options.IsOfService ? "InputFormat ION" : "--format ion")}");
        }

        return options.Format ?? Path.GetFileName(name).ToUpperInvariant().Split('.')
            .LastOrDefault(static part => part is not ("GZ" or "ZST")) switch
        {
            "CSV" or "TSV" => FileFormat.Csv,
            "ION" => FileFormat.Ion,
            "JSON" or "JSONL" or "NDJSON" => FileFormat.Json,
            _ => start is [(byte)'{' or (byte)'[', ..] ? FileFormat.Json : FileFormat.Csv,
        };
    }
}
