using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DynaCluster.Tests.Architecture;

public sealed class InterfaceTests
{
    /// <summary>The interfaces of the architecture page, whose other implementations are in the simulator, and the
    /// cursor that belongs to one of them.</summary>
    private static readonly string[] s_doors =
    [
        "IReplicatedLog", "IPartitionChannel", "IStorageEngine", "IStorageCursor", "ILogStore", "IRegionChannel",
        "IClusterPeer", "ILogSource", "INodeEnvironment", "IReplicaStorage", "IElectionEngine", "IStorageSnapshot",
    ];

    /// <summary>An interface that another project implements inverts a dependency: the implementation is in a higher
    /// layer, which the interface's users cannot see.</summary>
    [Fact]
    public void Interfaces_have_several_implementations_or_invert_a_dependency_or_are_one_of_the_doors()
        => Repository.AssertNone(
            from file in Repository.Instance.Product
            from type in file.Types.OfType<InterfaceDeclarationSyntax>()
            let name = type.Identifier.Text
            where !s_doors.Contains(name)
            let projects = ProjectsThatImplement(name)
            where projects.Length < 2 && projects.All(project => project == ProjectOf(file))
            select $"{file.At(type)} {name}: {projects.Length} implementation(s)",
            "Interfaces with one implementation");

    /// <returns>One entry for each implementation.</returns>
    private static string[] ProjectsThatImplement(string name) =>
    [
        .. from file in Repository.Instance.Product
           from type in file.Types
           where type is not InterfaceDeclarationSyntax && type.BaseList?.Types.Any(b => NameOf(b.Type) == name) == true
           select ProjectOf(file),
    ];

    private static string ProjectOf(SourceFile file) => file.Path.Split('/')[1];

    private static string NameOf(TypeSyntax type) => type switch
    {
        GenericNameSyntax generic => generic.Identifier.Text,
        QualifiedNameSyntax qualified => NameOf(qualified.Right),
        _ => type.ToString(),
    };
}
