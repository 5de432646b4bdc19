using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace DynaCluster.Tests.Architecture;

/// <summary>People copy what documents show.</summary>
public sealed partial class SampleTests
{
    /// <summary>What a new console project has without asking.</summary>
    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    [GeneratedRegex("^```csharp\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Sample { get; }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void The_sample_of_our_client_compiles_as_it_stands()
    {
        string page = File.ReadAllText(Path.Combine(Repository.Instance.Root, "docs/reference/clients.md"));
        string program = Assert.Single(
            Sample.Matches(page).Select(static match => match.Groups[1].Value),
            static text => text.Contains("using DynaCluster.Client;", StringComparison.Ordinal));
        Repository.AssertNone(Errors(program), "Errors of the sample");
    }

    private static IEnumerable<string> Errors(string program)
    {
        string all = (string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!; // every .NET host sets it
        return CSharpCompilation.Create(
                "sample",
                [CSharpSyntaxTree.ParseText(ImplicitUsings), CSharpSyntaxTree.ParseText(program)],
                all.Split(Path.PathSeparator).Select(static file => MetadataReference.CreateFromFile(file)),
                new CSharpCompilationOptions(OutputKind.ConsoleApplication))
            .GetDiagnostics()
            .Where(static diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
            .Select(static diagnostic => diagnostic.ToString());
    }
}
