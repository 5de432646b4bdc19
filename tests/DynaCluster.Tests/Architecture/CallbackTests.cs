using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DynaCluster.Tests.Architecture;

public sealed class CallbackTests
{
    /// <summary>These run in the process of an application or of a command, and compose no node.</summary>
    private static readonly string[] s_otherProjects = ["Cli", "Client", "Files", "Testing"];

    private static readonly string[] s_allowed =
    [
        // The default is the safe choice, or the real one.
        "EncryptedStore.AcceptsPlain", "Evaluation.MayResetClock", "JobTask.OnFailureAsync", "AwsSettings.Variables",
        "SeedSettings.Environment", "TemplateEvaluator.Passed",

        // The default is in use until a later step of the start has created what replaces it.
        "ClusterNode.SurveyArchiveKeys", "ClusterNode.InspectAsync", "NodeCapacity.Flush", "NodeKeys.Required",
    ];

    /// <summary>With a default such as <c>() => false</c>, a forgotten connection compiles and turns a guard off.
    /// </summary>
    [Fact]
    public void Callbacks_between_the_parts_of_a_node_have_no_default()
        => Repository.AssertNone(
            from file in Repository.Instance.Product
            where !s_otherProjects.Contains(file.Path.Split('/')[1].Split('.')[1])
            from type in file.Types.OfType<TypeDeclarationSyntax>()
            from property in type.Members.OfType<PropertyDeclarationSyntax>()
            let name = $"{type.Identifier.Text}.{property.Identifier.Text}"
            where property is { Initializer: not null, Type: SimpleNameSyntax { Identifier.Text: "Func" or "Action" } }
                && !s_allowed.Contains(name)
            select $"{file.At(property)} {name}",
            "Callbacks with a default; pass a named object, or make the property required");
}
