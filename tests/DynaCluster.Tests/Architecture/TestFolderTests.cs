namespace DynaCluster.Tests.Architecture;

/// <summary>A test is in the folder that has the name of the code that it tests: the tests of
/// src/DynaCluster.Node/Streams are in Node/Streams.</summary>
public sealed class TestFolderTests
{
    private static readonly string[] s_roots = ["src", "chaos", "tests"];

    /// <summary>The folders for shared fixtures, and for subjects that no single project contains.</summary>
    private static readonly Dictionary<string, string[]> s_otherFolders = new()
    {
        ["DynaCluster.Tests"] = ["Allocation", "Architecture", "Tooling"],
        ["DynaCluster.Cluster.Tests"] =
            ["Disasters", "Elasticity", "Encryption", "Fixtures", "Hosts", "Kubernetes", "Upgrades"],
        ["DynaCluster.Conformance.Tests"] = ["Differential"],
    };

    [Fact]
    public void Every_test_is_in_a_folder_that_the_tested_code_has()
        => Repository.AssertNone(
            from file in Repository.Instance.Files
            let parts = file.Path.Split('/')
            where s_otherFolders.ContainsKey(parts[1])
            let folder = string.Join('/', parts[2..^1])
            where folder.Length == 0
                ? file.Path.EndsWith("Tests.cs", StringComparison.Ordinal)
                : !s_otherFolders[parts[1]].Contains(folder) && !IsFolderOfCode(parts[1], folder)
            select file.Path,
            "Tests outside the folders of the tested code");

    /// <summary>The conformance tests see only the HTTP API, so their folders are those of the router.</summary>
    private static bool IsFolderOfCode(string project, string folder)
    {
        string prefix = project == "DynaCluster.Conformance.Tests" ? "DynaCluster.Router/" : "DynaCluster.";
        return s_roots.Any(root => Directory.Exists(Path.Combine(Repository.Instance.Root, root, prefix + folder)));
    }
}
