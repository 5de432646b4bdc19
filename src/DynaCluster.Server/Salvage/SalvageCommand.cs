using System.CommandLine;
using System.Runtime.InteropServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Salvage;
using DynaCluster.Server.Options;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Server.Salvage;

/// <summary>Parses and runs dynacluster salvage.</summary>
/// <param name="output">Receives the report.</param>
/// <param name="errors">Receives the progress and errors.</param>
public sealed class SalvageCommand(TextWriter output, TextWriter errors)
{
    public const string Name = "salvage";

    private readonly Option<string[]> _data = new("--data")
    {
        Description = "The data directories of stopped nodes of one cluster. Specify all that are left.",
        HelpName = "DIR",
        Required = true,
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<string> _to = new("--to")
    {
        Description = "The archive that gets the backups: a directory or s3://BUCKET/PREFIX.",
        HelpName = "ARCHIVE",
        Required = true,
    };

    private readonly Option<string[]> _masterKeys = new("--master-key")
    {
        Description = $"The key of encrypted directories, from {MasterKeySource.Forms}. It also encrypts the backups. "
            + "During a rotation, give the option twice.",
        HelpName = "SOURCE",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _toMasterKey = Text("--to-master-key", "SOURCE", "Another key for the backups.");
    private readonly Option<bool> _plaintext = Flag("--plaintext", "Write the data of encrypted disks unencrypted.");

    private readonly Option<bool> _export = Flag(
        "--export", "Write an export in DynamoDB JSON for each table to --to, instead of backups.");

    private readonly Option<bool> _staging = Flag(
        "--staging",
        "Omit access keys, regions and Kinesis destinations. This needs a separate archive, and --to-master-key for "
        + "encrypted directories.");

    private readonly Option<bool> _allowMissing = Flag(
        "--allow-missing", "Write the remaining items even if some hash ranges are missing or unreadable.");

    private readonly Option<string> _scratch = Text(
        "--scratch", "DIR",
        "An existing directory for temporary copies, which need about three times the size of the directories' "
        + "raftlog. Default: the system's temporary directory.");

    /// <summary>The settings that mean the same as for the server.</summary>
    private readonly Dictionary<OptionDefinition, Option<string>> _shared = new()
    {
        [OptionTable.Keyring] = Text("--keyring", "FILE", "The nodes' --keyring, if they had that option."),
        [OptionTable.S3Endpoint] = Text("--s3-endpoint", "URL", "The S3-compatible store. Default: Amazon S3."),
        [OptionTable.S3Region] = Text("--s3-region", "NAME", "The bucket's region. Default: the cluster's."),
        [OptionTable.S3Credentials] = Text("--s3-credentials", "SOURCE", "standard (the default) or instance."),
    };

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        Command command = new(
            Name,
            "Turn the data directories of stopped nodes into backups, an export or a staging copy. The directories are "
            + "never changed. A report says which writes may be missing.")
        {
            _data, _to, _export, _staging, _allowMissing, _masterKeys, _toMasterKey, _plaintext, _scratch,
        };
        _shared.Values.ToList().ForEach(command.Options.Add);
        command.SetAction((parsed, _) => RunAsync(parsed));
        ParseResult parsed = new RootCommand { command }.Parse([Name, .. args]);
        return parsed.Errors.Count > 0
            ? Fail(
                string.Join(' ', parsed.Errors.Select(static error => error.Message))
                + " Run dynacluster salvage --help to list the options.",
                ExitCodes.WrongOptions)
            : await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null, Output = output, Error = errors });
    }

    private static Option<string> Text(string name, string form, string description)
        => new(name) { Description = description, HelpName = form };

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>The site only provides defaults here, so its damage must not prevent a salvage.</summary>
    private static NodeSite? FindSite(string folder)
    {
        try
        {
            return NodeSite.Find(folder);
        }
        catch (FolderRefusedException)
        {
            return null;
        }
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        using CancellationTokenSource interrupted = new();
        void Interrupt(PosixSignalContext signal)
        {
            signal.Cancel = !interrupted.IsCancellationRequested; // a second signal ends the process
            interrupted.Cancel();
        }

        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        try
        {
            await new SalvageRun(Bind(parsed), output, errors).RunAsync(interrupted.Token);
            return ExitCodes.Clean;
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return Fail("The salvage was interrupted, and has no output. Run it again.", ExitCodes.Interrupted);
        }
        catch (StartRefusedException e)
        {
            return Fail(e.Message, e.ExitCode);
        }
        catch (Exception e) when (e is SalvageException or MasterKeyException or FolderRefusedException
            or NewerStateException or UnreadableEntryException or UnreadableItemException or ArchiveDamagedException)
        {
            return Fail(e.Message, ExitCodes.SalvageFailed);
        }
        catch (Exception e) when (
            e is IOException or UnauthorizedAccessException or StoreException or LogStoreException)
        {
            return Fail(
                $"{e.Message}{Environment.NewLine}Check the permissions of --data, and the permissions and free space "
                + "of --to and --scratch. Then run the command again.",
                ExitCodes.SalvageFailed);
        }
    }

    private int Fail(string message, int exitCode)
    {
        errors.WriteLine("dynacluster: " + message);
        return exitCode;
    }

    private SalvageOptions Bind(ParseResult parsed)
    {
        string[] data = parsed.GetRequiredValue(_data);
        string? outputKey = parsed.GetValue(_toMasterKey);
        bool isPlain = parsed.GetValue(_export) || parsed.GetValue(_plaintext);
        string? fault = parsed.Tokens.Any(static token => string.IsNullOrWhiteSpace(token.Value)) ? "A value is empty."
            : data.FirstOrDefault(static one => one.StartsWith("--", StringComparison.Ordinal)) is { } unknown
                ? $"Unknown option {unknown}. Run dynacluster salvage --help to list the options."
            : parsed.GetValue(_export) && parsed.GetValue(_staging) ? "Remove --export or --staging."
            : outputKey is not null && isPlain ? "--export and --plaintext do not encrypt. Remove --to-master-key."
            : outputKey is not null && !MasterKeySource.IsValid(outputKey)
                ? $"--to-master-key must be {MasterKeySource.Forms}, and not the key itself."
            : null;
        if (fault is not null)
        {
            throw StartRefusedException.WrongOptions(fault);
        }

        OptionValues values = new();
        values.Set(OptionTable.Data, data[0], "--data");
        values.Set(OptionTable.Archive, parsed.GetRequiredValue(_to), "--to");
        if (parsed.GetValue(_masterKeys) is [_, ..] sources)
        {
            values.Set(OptionTable.MasterKey, string.Join(',', sources), "--master-key");
        }

        foreach ((OptionDefinition setting, Option<string> option) in _shared)
        {
            if (parsed.GetValue(option) is { } text)
            {
                values.Set(setting, text, option.Name);
            }
        }

        return new SalvageOptions(Array.ConvertAll(data, Path.GetFullPath), ServerCommand.Bind(values, FindSite))
        {
            Scratch = Path.GetFullPath(parsed.GetValue(_scratch) ?? Path.GetTempPath()),
            WorkingFolder = Directory.GetCurrentDirectory(),
            OutputMasterKey = outputKey,
            IsExport = parsed.GetValue(_export),
            IsStaging = parsed.GetValue(_staging),
            IsPlaintext = parsed.GetValue(_plaintext),
            AllowsMissing = parsed.GetValue(_allowMissing),
        };
    }
}
