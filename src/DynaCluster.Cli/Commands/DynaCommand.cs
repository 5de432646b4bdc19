using System.CommandLine;
using System.CommandLine.Help;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>The command line of dyna.</summary>
internal sealed class DynaCommand
{
    /// <summary>Columns when there is no terminal to ask.</summary>
    private const int WidthWithoutTerminal = 160;

    /// <summary>After Ctrl+C, for a step of a lab that is finished or undone first; all else ends at once.</summary>
    private static readonly TimeSpan s_endingPatience = TimeSpan.FromSeconds(15);

    private readonly CliContext _context;

    public DynaCommand()
        : this(new CliContext(CreateConsole(), Console.Error, TimeProvider.System))
    {
    }

    public DynaCommand(CliContext context)
    {
        _context = context;
        Root = new RootCommand(
            "dyna is the administration tool of DynaCluster. It manages data, clusters, regions and security, and runs "
            + "test clusters on this machine.");
        Sections = [.. DataSections(context), .. OperatorSections(context)];
        foreach (Command command in Sections.SelectMany(static section => section.Commands))
        {
            Root.Subcommands.Add(command);
        }

        Root.Options.OfType<HelpOption>().Single().Action = new DynaHelp(Sections);
    }

    public RootCommand Root { get; }

    public IReadOnlyList<CommandSection> Sections { get; }

    /// <summary>Whatever goes wrong is told in a sentence.</summary>
    public async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        if (FindEmpty(args) is { } empty)
        {
            return Refuse([empty]);
        }

        ParseResult parsed = Root.Parse(args switch
        {
            ["help", ..] => [.. args.Skip(1), "--help"],
            ["--data", _, _, ..] => [.. args.Skip(2), .. args.Take(2)],
            _ => args,
        });
        if (parsed.Errors.Count > 0)
        {
            return Refuse(Explain(parsed));
        }

        try
        {
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = s_endingPatience,
            });
        }
        catch (OperationCanceledException)
        {
            return CliExitCodes.Interrupted;
        }
        catch (Exception e)
        {
            // Others than these are faults of dyna, whose kind helps to find them.
            _context.Errors.WriteLine("dyna: " + (
                e is CliException or AdminException or IOException or UnauthorizedAccessException
                    or InvalidDataException or System.Security.Cryptography.CryptographicException
                    or Model.Encryption.MasterKeyException or Files.InputException or Client.Errors.DynaException
                    ? string.Join('\n', e.Message.Split(Environment.NewLine).Select(Views.Terminal.Plain))
                    : $"{e.GetType().Name}: {e.Message}"));
            return e is CliException { IsUsage: true } ? CliExitCodes.Usage : CliExitCodes.Failed;
        }
    }

    private static CommandSection[] DataSections(CliContext context) =>
    [
        new(
            "Tables and items",
            [new TableCommands(context).Create(), QueryCommand.Create(context), new SearchCommand(context).Create()],
            ["table create songs --key artist,title", "query 'SELECT * FROM songs'"]),
        new(
            "Moving and backing up data",
            [
                new ImportCommand(context).Create(), new ExportCommand(context).Create(),
                new CopyCommand(context).Create(), new CopyBackCommand(context).Create(),
                new ShadowCommand(context).Create(), new BulkPutCommands(context).Create(),
                new BackupCommands(context).Create(),
                new ChangesCommand(context).Create(),
            ],
            ["import songs.csv --table songs --key artist,title", "copy --from http://127.0.0.1:8100"]),
        new(
            "Changes",
            [StreamCommands.Create(context), new TriggerCommand(context).Create()],
            ["trigger songs --handler index.handler"]),
    ];

    private static CommandSection[] OperatorSections(CliContext context) =>
    [
        new(
            "Status and usage",
            [
                StatusCommand.Create(context), CapacityCommands.CreateCapacity(context),
                new UsageCommand(context).Create(), CapacityCommands.CreateHotKeys(context),
                new PatternsCommand(context).Create(),
                VerifyCommand.Create(context), DoctorCommand.Create(context), new DebugCommands(context).Create(),
                new BenchCommand(context).Create(),
            ],
            ["status", "doctor", "usage --days 7", "bench --workload b --p99 5ms"]),
        new(
            "Clusters and regions",
            [
                new TaskCommands(context).CreateCluster(), NodeCommands.CreateNode(context),
                new TaskCommands(context).CreateGroup(), new TaskCommands(context).CreateTask(),
                NodeCommands.CreateTransfer(context), TransactionCommands.Create(context),
                RegionCommands.Create(context),
            ],
            ["node drain 3", "region status"]),
        new(
            "Security",
            [
                new AccessCommands(context).CreateKeys(), new IdentityCommands(context, AccessKind.User).Create(),
                new IdentityCommands(context, AccessKind.Group).Create(),
                new IdentityCommands(context, AccessKind.Role).Create(), new PolicyCommands(context).Create(),
                new ProviderCommands(context).Create(), new NetworkCommands(context).Create(),
                new AccessCommands(context).CreateAuth(),
                new AccessCommands(context).CreateKeyring(), new EncryptionCommands(context).Create(),
                new CertificateCommands(context).Create(),
            ],
            ["keys list", "certs create certs --region us-east-1 --host db.example.com"]),
        new("Test clusters on this machine", [LabCommands.Create(context)], ["lab up --zones 3"]),
    ];

    /// <summary>What a shell makes of a variable that is not set.</summary>
    private static string? FindEmpty(IReadOnlyList<string> args)
    {
        for (int i = 0; i < args.Count; i++)
        {
            if (string.IsNullOrWhiteSpace(args[i]) && (i == 0 || args[i - 1] != "--delimiter"))
            {
                return i == 0 ? "The command is empty." : $"The argument after {args[i - 1]} is empty.";
            }

            if (args[i].StartsWith("--", StringComparison.Ordinal) && args[i].EndsWith('='))
            {
                return $"The value of {args[i]} is empty.";
            }
        }

        return null;
    }

    private static IEnumerable<string> Explain(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        if (command.Subcommands.Count == 0 || command.Arguments.Count > 0
            || (command is not RootCommand && command.Action is not null))
        {
            return parsed.Errors.Select(static error => error.Message);
        }

        string known = string.Join(", ", command.Subcommands.Select(static one => one.Name));
        return parsed.UnmatchedTokens.Count > 0
            ? [$"`{Name(command)} {parsed.UnmatchedTokens[0]}` is not a command. Use one of: {known}."]
            : [$"`{Name(command)}` requires a command. Use one of: {known}."];
    }

    private static string Name(Command command)
        => command is RootCommand ? "dyna" : "dyna " + command.Name; // groups of commands are one level deep

    private int Refuse(IEnumerable<string> reasons)
    {
        foreach (string reason in reasons)
        {
            _context.Errors.WriteLine("dyna: " + reason);
        }

        _context.Errors.WriteLine("Run `dyna help` for usage.");
        return CliExitCodes.Usage;
    }

    private static IAnsiConsole CreateConsole()
    {
        IAnsiConsole console = AnsiConsole.Console;
        if (Console.IsOutputRedirected)
        {
            console.Profile.Width = WidthWithoutTerminal;
        }

        return console;
    }
}

/// <summary>The dependencies that every command receives.</summary>
internal sealed record CliContext(IAnsiConsole Console, TextWriter Errors, TimeProvider Time)
{
    /// <summary>Somebody sits there who can be asked.</summary>
    public bool IsAnswered => Console.Profile.Capabilities.Interactive && Console.Profile.Out.IsTerminal
        && !System.Console.IsInputRedirected;

    /// <summary>For what is never wrapped.</summary>
    public TextWriter Output => Console.Profile.Out.Writer;

    /// <summary>Returns only if the user agrees.</summary>
    /// <param name="option">What confirms without a terminal.</param>
    public async Task ConfirmAsync(string consequence, string option, CancellationToken token)
    {
        if (!IsAnswered)
        {
            string remedy = $"There is no terminal to confirm this. Add {option}.";
            throw new CliException($"{consequence} {remedy}") { IsUsage = true };
        }

        string question = Markup.Escape(Views.Terminal.Plain($"{consequence} Continue?"));
        if (!await Console.ConfirmAsync(question, defaultValue: false, token))
        {
            throw new CliException("This was not confirmed, so it was not done.");
        }
    }

    /// <summary>A line that is to be copied.</summary>
    public void WriteLine(string text) => Output.WriteLine(text);

    public void WriteLines(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            WriteLine(line);
        }
    }
}

/// <summary>The exit codes of dyna.</summary>
internal static class CliExitCodes
{
    public const int Done = 0;
    public const int Failed = 1;
    public const int Usage = 2;

    /// <summary>Of verify: not everything could be compared. Of usage: a region is missing. Of encryption status
    /// --check: not everything is encrypted. Of patterns --check: some or all requests were not seen. Of copy: some
    /// keys are unconfirmed. Of shadow: no read was compared, or mismatches were left undecided. Of table rewind: items
    /// were left alone.</summary>
    public const int Incomplete = 3;

    /// <summary>Of status --check: something cannot be written.</summary>
    public const int Unwritable = 4;

    /// <summary>Of policies check: the request would be denied.</summary>
    public const int Denied = 5;

    /// <summary>Of patterns --check: there are findings.</summary>
    public const int Found = 6;

    /// <summary>Of bench: no rate holds, or one of the given rates does not.</summary>
    public const int Missed = 7;

    public const int Interrupted = 130;
}
