using System.Text.RegularExpressions;
using DynaCluster.Processes;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Tooling;

/// <summary>The processors that the native programs are compiled for. MSBuild only evaluates the project.</summary>
public sealed partial class InstructionSetTests
{
    private const string OfTheRelease = "x86-64-v3";

    [GeneratedRegex(@"-p:\w+=\w+|--use-current-runtime")]
    private static partial Regex Option { get; }

    [Theory]
    [InlineData("linux-x64", OfTheRelease)]
    [InlineData("linux-arm64", "")]
    public async Task The_image_has_the_instruction_set_of_the_release_for_its_machine(string machine, string expected)
    {
        string dockerfile = File.ReadAllText(Path.Combine(Repository.Instance.Root, "deploy/Dockerfile"));
        string options = string.Join(' ', Option.Matches(dockerfile))
            .Replace("--use-current-runtime", "-p:UseCurrentRuntimeIdentifier=true");

        Assert.Equal(expected, await EvaluateAsync(machine, options));
    }

    [Theory]
    [InlineData("linux-arm64", "linux-x64", OfTheRelease)]
    [InlineData("linux-x64", "linux-arm64", "")]
    public async Task A_named_runtime_decides_the_instruction_set(string machine, string runtime, string expected)
        => Assert.Equal(expected, await EvaluateAsync(machine, $"-p:PublishAot=true -p:RuntimeIdentifier={runtime}"));

    private static async Task<string> EvaluateAsync(string machine, string options)
    {
        ScratchRepository.RequireScripts();
        (int exitCode, string output) = await Shell.RunAsync(
            $"cd '{Repository.Instance.Root}' && dotnet msbuild src/DynaCluster.Server {options} "
            + $"-p:NETCoreSdkPortableRuntimeIdentifier={machine} -getProperty:IlcInstructionSet");
        Assert.True(exitCode == 0, output);
        return output.Trim();
    }
}
