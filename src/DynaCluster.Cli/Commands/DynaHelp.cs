using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text;

namespace DynaCluster.Cli.Commands;

/// <summary>The commands that dyna --help lists under one heading.</summary>
internal sealed record CommandSection(string Title, Command[] Commands, string[] Examples);

/// <summary>Prints dyna --help with the commands grouped by subject. Each command has the library's help.</summary>
internal sealed class DynaHelp(IReadOnlyList<CommandSection> sections) : SynchronousCommandLineAction
{
    private const int Width = 100;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root)
        {
            return new HelpAction().Invoke(parseResult);
        }

        StringBuilder text = new();
        text.AppendLine("Usage: dyna COMMAND [options]").AppendLine();
        AppendWrapped(text, "", root.Description);
        int column = root.Subcommands.Max(static command => command.Name.Length) + 2;
        foreach (CommandSection section in sections)
        {
            text.AppendLine().Append(section.Title).AppendLine(":");
            foreach (Command command in section.Commands)
            {
                string? summary = command.Description?.Split(". ")[0].TrimEnd('.');
                AppendWrapped(text, "  " + command.Name.PadRight(column), summary);
            }

            text.AppendLine();
            Array.ForEach(section.Examples, example => text.Append("    dyna ").AppendLine(example));
        }

        text.AppendLine()
            .AppendLine("Run dyna COMMAND --help for a command's options, and dyna --version for the version.")
            .AppendLine("To select a server, add --endpoint, for example --endpoint http://127.0.0.1:8000.");
        parseResult.InvocationConfiguration.Output.Write(text);
        return CliExitCodes.Done;
    }

    private static void AppendWrapped(StringBuilder text, string label, string? paragraph)
    {
        string line = label;
        foreach (string word in (paragraph ?? "").Split(' '))
        {
            if (line.Length + word.Length > Width)
            {
                text.AppendLine(line.TrimEnd());
                line = new string(' ', label.Length);
            }

            line += word + " ";
        }

        text.AppendLine(line.TrimEnd());
    }
}
