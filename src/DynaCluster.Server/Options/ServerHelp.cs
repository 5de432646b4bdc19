using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text;

namespace DynaCluster.Server.Options;

/// <summary>Prints --help, with the options grouped by subject and the text wrapped to the terminal's width.</summary>
public sealed class ServerHelp(RootCommand root) : SynchronousCommandLineAction
{
    private const int WidthDefault = 80;
    private const int WidthMin = 40;
    private const int DescriptionIndent = 6;

    /// <summary>As with the library's own help, a wrong option on the same command line does not prevent it.</summary>
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        // A terminal that does not know its size reports 0.
        int width = Console.IsOutputRedirected ? 0 : Console.WindowWidth;
        parseResult.InvocationConfiguration.Output.Write(Format(width > 0 ? width : WidthDefault));
        return ExitCodes.Clean;
    }

    /// <param name="width">In columns. Less than 40 counts as 40.</param>
    public string Format(int width)
    {
        width = Math.Max(width, WidthMin);
        StringBuilder text = new();
        text.AppendLine("Usage: dynacluster [options]").AppendLine("       dynacluster salvage --help").AppendLine();
        AppendWrapped(text, root.Description, 0, width);
        foreach (OptionSection section in OptionTable.Sections)
        {
            text.AppendLine().Append(section.Title).AppendLine(":");
            foreach ((string label, string? description) in EntriesOf(section))
            {
                text.Append("  ").AppendLine(label);
                AppendWrapped(text, description, DescriptionIndent, width);
            }
        }

        return text.ToString();
    }

    /// <summary>The first section also lists the options that are not settings, such as --version.</summary>
    private IEnumerable<(string Label, string? Description)> EntriesOf(OptionSection section)
    {
        foreach (OptionDefinition setting in section.Options)
        {
            yield return ($"--{setting.Name} {setting.Form}".TrimEnd(), setting.Description);
        }

        if (section == OptionTable.Sections[0])
        {
            foreach (Option option in root.Options
                .Where(static one => OptionTable.Find(one.Name) is null)
                .OrderBy(static one => one.Name, StringComparer.Ordinal))
            {
                yield return (option.Name, option.Description);
            }
        }
    }

    private static void AppendWrapped(StringBuilder text, string? paragraph, int indent, int width)
    {
        int column = 0;
        foreach (string word in (paragraph ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (column > 0 && column + 1 + word.Length > width)
            {
                text.AppendLine();
                column = 0;
            }

            int blanks = column == 0 ? indent : 1;
            text.Append(' ', blanks).Append(word);
            column += blanks + word.Length;
        }

        text.AppendLine();
    }
}
