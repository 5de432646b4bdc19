using System.CommandLine;
using System.IO.Compression;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Files;
using DynaCluster.Files.Csv;
using DynaCluster.Files.Ion;
using DynaCluster.Files.Json;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna export: writes a table to a file.</summary>
internal sealed class ExportCommand(CliContext context)
{
    private readonly FormatOptions _format = new();
    private readonly FilterOptions _filter = new();

    private readonly Option<string?> _file = new("--out", "--output", "-o")
    {
        Description = "Write to this file, which appears only if the export completes. The extensions .csv, .ion, "
            + ".gz and .zst select the format and the compression. Default: standard output.",
        HelpName = "FILE",
    };

    private readonly Option<bool> _gzip = Arguments.Flag("--gzip", "Compress the output with gzip.");
    private readonly Option<bool> _zstd = Arguments.Flag("--zstd", "Compress the output with Zstandard.");

    private readonly Option<bool> _plain = Arguments.Flag(
        "--plain",
        "Write JSON Lines without type markers. Sets become lists, and binary values become Base64 strings.");

    private readonly Option<bool> _spreadsheet = Arguments.Flag(
        "--spreadsheet",
        "Write CSV with a byte-order mark, and add an apostrophe before text that a spreadsheet would run as a "
        + "formula.");

    private readonly Argument<string?> _table = new("TABLE")
    {
        Description = "The name of the table to export. It is optional with --backup.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<long?> _at = RestoreTime.Option(
        "Export the table as it was at this time, using point-in-time recovery.", context.Time);

    private readonly DeletedTableOption _deleted = new();

    private readonly Option<string?> _backup = Arguments.Text(
        "--backup", "BACKUP", "Export this backup. " + BackupAction.BackupForms);

    public Command Create()
    {
        Command command = new(
            "export",
            "Export a table's items as JSON Lines (the default), DynamoDB JSON, Ion or CSV. Without --at or --backup, "
            + "the export uses a Scan, so it is not a point-in-time snapshot.")
        {
            _table, _file, _at, _deleted.Option, _backup, _gzip, _zstd, _plain, _spreadsheet,
        };
        Arguments.Require(command, has => has(_table) || has(_backup), "Specify the TABLE to export, or --backup.");
        Arguments.Require(command, has => !(has(_at) && has(_backup)), "--at cannot be combined with --backup.");
        Arguments.Require(command, has => !has(_deleted.Option) || has(_at), "--deleted requires --at.");
        ClusterConnector connector = new(context);
        _format.AddTo(command);
        _filter.AddTo(command);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            string? path = parsed.GetValue(_file) is not "-" and var said ? said : null;
            FileFormat format = FormatOf(parsed, path);
            FilterSpecification? filter = _filter.Read(parsed);
            await using BackupSession session =
                await BackupAction.OpenAsync(context, connector, parsed, needsStatus: false, token);
            ProgressLine progress = session.Progress;
            await using IAsyncEnumerator<ArchivePage> pages =
                (await ReadAsync(parsed, filter, session, token)).GetAsyncEnumerator(token);
            ArchivePage first = await pages.MoveNextAsync() && pages.Current.Table is not null
                ? pages.Current
                : throw new CliException("The server did not send the table's definition.");
            long items = 0;
            await WriteWholeAsync(path, async file =>
            {
                await using BufferedStream output = new(Compress(file, parsed, path), 256 * 1024);
                using IItemFileWriter writer = WriterOf(output, format, first.Table, parsed, IsTerminal(path));
                do
                {
                    pages.Current.Items.ToList().ForEach(writer.Write);
                    items += pages.Current.Items.Count;
                    double? share = filter is null ? items / Math.Max(1.0, first.ExpectedItems) : null;
                    progress.Show(() => $"{ProgressLine.Bar(share)}{items:N0} items");
                }
                while (await pages.MoveNextAsync());
                writer.End(token).ToList().ForEach(progress.Say);
            });
            progress.Say($"{items:N0} items of {first.Table.Name} exported in {progress.Seconds:F1} s.");
            return CliExitCodes.Done;
        });
        return command;
    }

    private static bool Ends(string? path, string ending)
        => Path.GetFileName(path)?.ToUpperInvariant().Split('.').Skip(1).TakeLast(2).Contains(ending) == true;

    /// <param name="path">Null for standard output.</param>
    private static bool IsTerminal(string? path) => path is null or "/dev/stdout" ? !Console.IsOutputRedirected
        : path is "/dev/stderr" ? !Console.IsErrorRedirected
        : path.StartsWith("/dev/tty", StringComparison.Ordinal)
            || path.StartsWith("/dev/pts/", StringComparison.Ordinal);

    /// <summary>What is there and has no length may be a pipe or a device: that is written to, not replaced.</summary>
    private static async Task WriteWholeAsync(string? path, Func<Stream, Task> write)
    {
        if (path is null || new FileInfo(path) is { Exists: true, Length: 0 } or { LinkTarget: not null })
        {
            try
            {
                await write(path is null
                    ? Console.OpenStandardOutput()
                    : new FileStream(path, FileMode.Create, FileAccess.Write));
                return;
            }
            catch
            {
                if (path is not null && new FileInfo(path) is { Exists: true, Length: > 0, LinkTarget: null })
                {
                    await File.WriteAllBytesAsync(path, []); // it was an ordinary empty file
                }

                throw;
            }
        }

        string partial = path + ".partial";
        FileStream file = File.Create(partial);
        try
        {
            await write(file);
            File.Move(partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private async Task<IAsyncEnumerable<ArchivePage>> ReadAsync(
        ParseResult parsed, FilterSpecification? filter, BackupSession session, CancellationToken token)
    {
        string? name = parsed.GetValue(_table);
        if (parsed.GetValue(_backup) is { } text)
        {
            Job backup = await session.FindAvailableAsync(text, name, token);
            return session.Admin.ReadArchiveAsync(new ArchiveSelection { Backup = backup.Id, Filter = filter }, token);
        }

        if (parsed.GetValue(_at) is { } time)
        {
            session.Progress.Say($"Reading {name} as of {JobView.TimeOrNull(time) ?? "the latest time"}.");
            ArchiveSelection source = new() { TableName = name, TimeMs = time, Filter = filter };
            source.Deleted = await _deleted.FindAsync(parsed, session, name!, lost: null, token); // --at needs a table
            return session.Admin.ReadArchiveAsync(source, token);
        }

        TableDescription table = await session.Client.DescribeTableAsync(name!, token); // required without --backup
        LiveTablePages pages = new(session.Client, table, filter, session.Progress);
        session.Progress.Say($"The export is a {pages.Operation}, not a point-in-time snapshot: concurrent writes may "
            + "or may not be included.");
        return pages.ReadAsync(token);
    }

    private FileFormat FormatOf(ParseResult parsed, string? path)
    {
        FileFormat format = _format.Read(parsed)
            ?? (Ends(path, "ION") ? FileFormat.Ion
            : Ends(path, "CSV") || parsed.GetValue(_spreadsheet) ? FileFormat.Csv
            : FileFormat.Json);
        return (parsed.GetValue(_plain) && format != FileFormat.Json)
            || (parsed.GetValue(_spreadsheet) && format != FileFormat.Csv)
            || (parsed.GetValue(_gzip) && parsed.GetValue(_zstd))
            ? throw new CliException("The options conflict: --plain applies only to JSON Lines, --spreadsheet applies "
                + "only to CSV, and --gzip cannot be combined with --zstd.")
            : format;
    }

    private Stream Compress(Stream file, ParseResult parsed, string? path)
        => parsed.GetValue(_zstd) || (Ends(path, "ZST") && !parsed.GetValue(_gzip))
            ? new ZstdSharp.CompressionStream(file, leaveOpen: false)
            : parsed.GetValue(_gzip) || Ends(path, "GZ") ? new GZipStream(file, CompressionLevel.Optimal)
            : file;

    private IItemFileWriter WriterOf(
        Stream output, FileFormat format, TableDefinition table, ParseResult parsed, bool isTerminal)
        => format switch
        {
            FileFormat.Csv => new CsvFileWriter(
                output,
                table.SortKey is null ? [table.PartitionKey.Name] : [table.PartitionKey.Name, table.SortKey.Name],
                parsed.GetValue(_spreadsheet))
            {
                Filter = isTerminal ? Terminal.PlainLines : static text => text,
            },
            FileFormat.Ion => new IonFileWriter(output),
            FileFormat.DynamoJson => new JsonFileWriter(output, JsonStyle.Typed),
            _ => new JsonFileWriter(output, parsed.GetValue(_plain) ? JsonStyle.Plain : JsonStyle.Marked),
        };
}
