using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Cli.Moving;
using DynaCluster.Client;
using DynaCluster.Files;
using DynaCluster.Files.Json;
using DynaCluster.Files.Sources;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna import: imports files into a table.</summary>
internal sealed class ImportCommand(CliContext context)
{
    private readonly FormatOptions _format = new();
    private readonly Option<string?> _table = Arguments.Text(
        "--table", "NAME", "The table to import into (required). It is created if it does not exist.");

    private readonly Option<string[]> _key = List(
        "--key", "NAME[:TYPE],...",
        "The partition key and optional sort key of a new table. TYPE is S, N or B, and defaults to the type in "
        + "the file.");

    private readonly Option<string[]> _types = List(
        "--types", "NAME:TYPE,...",
        $"The types of columns that are not strings. TYPE is one of {string.Join(", ", TypedJson.Types.Skip(1))}.");

    private readonly Option<string[]> _rename = List(
        "--rename", "OLD=NEW,...", "Import the column or attribute OLD under the name NEW.");

    private readonly Option<string[]> _columns = List(
        "--columns", "NAME,...", "The column names of a CSV file that has no header.");

    private readonly Option<string?> _encoding = Arguments.Text(
        "--encoding", "NAME",
        "The text encoding of files without a byte-order mark, for example windows-1252. Default: UTF-8.");

    private readonly Option<string?> _delimiter = Arguments.Text(
        "--delimiter", "C",
        "The CSV delimiter: one ASCII character, or the word tab. Default: detected among comma, semicolon, vertical "
        + "bar and tab.");

    private readonly Option<int?> _headerLine = Arguments.Number(
        "--header-line", "N",
        "The line number of the CSV header, for files with a title above it. Default: the first non-empty line.",
        1, int.MaxValue);

    private readonly Option<string?> _decimal = Arguments.Text(
        "--decimal", "C",
        "The decimal separator of numbers in CSV: a comma for 1.234,50, or a period for 1,234.50. Default: a period, "
        + "without thousands separators.");

    private readonly Option<bool> _trim = Arguments.Flag(
        "--trim", "Remove spaces and tabs around unquoted CSV column names and values.");

    private readonly Option<bool> _short = Arguments.Flag(
        "--short-rows", "Accept CSV rows that have fewer cells than the header.");

    private readonly Option<string?> _source = Arguments.Text(
        "--source-table", "NAME",
        "The table to read from a batch-write-item request file, or the array to read from a JSON object, if the file "
        + "contains several.");

    private readonly Option<bool> _spreadsheet = Arguments.Flag(
        "--spreadsheet", "Remove the apostrophes that `dyna export --spreadsheet` adds to CSV.");

    private readonly Option<bool> _restart = Arguments.Flag(
        "--restart", "Delete the table of an unfinished import and start over, instead of resuming.");

    public Command Create()
    {
        Argument<string[]> paths = new("FILE")
        {
            Description = "The files, directories or DynamoDB exports to import, optionally compressed with gzip or "
                + "Zstandard. Use - for standard input.",
        };
        Command command = new(
            "import",
            "Import JSON, Ion or CSV files into a table. To resume an interrupted import into a new table, run the "
            + "same command again.")
        {
            paths, _table, _key, _types, _rename, _columns, _encoding, _delimiter, _headerLine, _decimal, _trim, _short,
            _source, _spreadsheet, _restart, Errors(),
        };
        ClusterConnector connector = new(context);
        _format.AddTo(command);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using ProgressLine progress = new(context.Errors, context.Time);
            ReadOptions options = OptionsOf(parsed) with { Tell = progress.Say };
            IReadOnlyList<InputFile> files = InputFiles.OfAll(PathsOf(parsed.GetValue(paths) ?? []));
            string name = parsed.GetValue(_table)
                ?? throw new CliException("Specify the target table with --table NAME.");
            await using DynaClient client = await connector.ConnectPatientlyAsync(
                parsed, token, retriesThrottled: false);
            connector.AnnounceWrites();
            ImportProgress done = await new FileImport(new TargetTable(client, name, progress), progress)
                .RunAsync(files, options, parsed.GetValue(_restart), token);
            progress.Dispose();
            context.WriteLine($"{done.Rows - done.ErrorCount:N0} rows imported into {name} in {progress.Seconds:F1} s"
                + (done.ErrorCount > 0
                    ? $"; {done.ErrorCount:N0} rejected. Fix the rejected rows and import them again."
                    : "."));
            return done.ErrorCount > 0 ? CliExitCodes.Failed : CliExitCodes.Done;
        });
        return command;
    }

    private static Option<string[]> List(string name, string form, string description)
        => new(name) { Description = description, HelpName = form };

    private static string[] PathsOf(string[] said)
        => Array.Find(said, static path => path is ['-', '-', ..] && !Path.Exists(path)) is { } option
            ? throw new CliException(
                $"dyna import has no option {option}. Run `dyna import --help` to list the options.")
            : said.Length > 0 ? said
            : Console.IsInputRedirected ? ["-"]
            : throw new CliException("Specify the FILE to import, or - for standard input.");

    private static string[] Split(string[]? lists) => [.. (lists ?? []).SelectMany(static list => list.Split(','))];

    /// <summary>What follows the last colon is a type only if there is such a type.</summary>
    internal static (string Name, string? Type) Typed(string text)
        => text.LastIndexOfAny([':', '=']) is > 0 and var at && text[(at + 1)..].ToUpperInvariant() is var type
            && TypedJson.Types.Contains(type)
            ? (text[..at], type)
            : (text, null);

    private static Encoding EncodingOf(string name)
    {
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        try
        {
            return Encoding.GetEncoding(
                name.ToUpperInvariant() switch { "UTF8" => "utf-8", "LATIN-1" => "latin1", _ => name },
                EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (ArgumentException e)
        {
            throw new CliException(
                $"The encoding {name} is unknown. Use a name such as windows-1252, latin1 or utf-16le.", e);
        }
    }

    private ReadOptions OptionsOf(ParseResult parsed)
    {
        (string Name, string? Type)[] keys = [.. Split(parsed.GetValue(_key)).Select(Typed)];
        Dictionary<string, string> types = [], renames = [];
        foreach ((string name, string? type) in Split(parsed.GetValue(_types)).Select(Typed)
            .Concat(keys.Where(static key => key.Type is not null)))
        {
            types[name] = type ?? throw new CliException(
                $"--types {name} must have the form NAME:TYPE, where TYPE is one of "
                + $"{string.Join(", ", TypedJson.Types)}.");
        }

        foreach (string pair in Split(parsed.GetValue(_rename)))
        {
            int at = pair.LastIndexOf('=');
            renames[at >= 0 ? pair[..at] : throw new CliException($"--rename {pair} must have the form OLD=NEW.")]
                = pair[++at..];
        }

        return new ReadOptions
        {
            Keys = keys.Length <= 2
                ? [.. keys.Select(static key => key.Name)]
                : throw new CliException("--key accepts at most two names: the partition key and the sort key."),
            Types = types,
            Renames = renames,
            Format = !parsed.GetValue(_spreadsheet) ? _format.Read(parsed)
                : _format.Read(parsed) is null or FileFormat.Csv ? FileFormat.Csv
                : throw new CliException("--spreadsheet applies only to CSV. Remove it or the other format."),
            IsFromSpreadsheet = parsed.GetValue(_spreadsheet),
            Encoding = parsed.GetValue(_encoding) is { } encoding ? EncodingOf(encoding) : null,
            Header = Split(parsed.GetValue(_columns)),
            HeaderLine = parsed.GetValue(_headerLine),
            Trims = parsed.GetValue(_trim),
            TakesShortRows = parsed.GetValue(_short),
            SourceTable = parsed.GetValue(_source),
            Delimiter = parsed.GetValue(_delimiter) switch
            {
                null => null,
                "tab" or @"\t" => '\t',
                [< '\x7F' and not ('"' or '\r' or '\n') and var one] => one,
                _ => throw new CliException(
                    "--delimiter must be one ASCII character other than a quote or a line break, or the word tab."),
            },
            Decimal = parsed.GetValue(_decimal) is var mark and (null or "," or ".")
                ? mark?[0]
                : throw new CliException("--decimal must be a comma or a period."),
        };
    }

    private Command Errors()
    {
        Argument<string> id = new("ID")
        {
            Description = "The import's ImportArn, the last part of that ARN, or the name of the table.",
        };
        ClusterConnector connector = new(context);
        Command command = new(
            "errors", "Print the rows that an import into a new table rejected, with one line of JSON for each row.")
        {
            id,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            await using DynaClient client = await connector.ConnectPatientlyAsync(parsed, token);
            ImportJob job = await client.DescribeLoadAsync(parsed.GetRequiredValue(id), token);
            foreach (ImportError error in job.Progress.Errors)
            {
                JsonObject place = new()
                {
                    ["bucket"] = job.Bucket?.Bucket,
                    ["key"] = error.File,
                    ["itemIndex"] = error.ItemIndex,
                    ["line"] = error.Line,
                };
                JsonObject line = new() { ["itemS3Pointer"] = place, ["errorMessages"] = new JsonArray(error.Message) };
                context.WriteLine(line.ToJsonString(new() { Encoder = TypedJson.Writing.Encoder }));
            }

            context.Errors.WriteLine($"Listed {job.Progress.Errors.Count} of {job.Progress.ErrorCount:N0} errors.");
            return CliExitCodes.Done;
        });
        return command;
    }
}
