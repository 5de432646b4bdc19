using System.CommandLine;
using System.CommandLine.Parsing;
using DynaCluster.Cli.Commands;

namespace DynaCluster.Tests.Cli.Commands;

public sealed class DynaHelpTests
{
    private readonly DynaCommand _dyna = new();

    [Fact]
    public void Every_command_is_listed_under_a_heading()
    {
        string help = Help("--help");
        Assert.All(_dyna.Root.Subcommands, command => Assert.Contains($"\n  {command.Name} ", help));
        Assert.All(_dyna.Sections, section => Assert.Contains($"\n{section.Title}:\n", help));
    }

    [Fact]
    public void Every_example_is_a_valid_command() => Assert.All(
        _dyna.Sections.SelectMany(static section => section.Examples),
        example => Assert.Empty(
            _dyna.Root.Parse([.. CommandLineParser.SplitCommandLine(example.Replace('\'', '"'))]).Errors));

    [Fact]
    public void A_command_lists_its_own_options() => Assert.Contains("--handler", Help("trigger --help"));

    private string Help(string line)
    {
        using StringWriter output = new();
        Assert.Equal(0, _dyna.Root.Parse(line).Invoke(new InvocationConfiguration { Output = output }));
        return output.ToString();
    }
}
