using System.Reflection;
using DynaCluster.Client;
using DynaCluster.Testing;
using PublicApiGenerator;

namespace DynaCluster.Tests.Architecture;

/// <summary>What applications are written against: PublicApi/*.txt shows each change of it in review.</summary>
public sealed class PublicApiTests
{
    [Theory]
    [InlineData(typeof(DynaClient))]
    [InlineData(typeof(TestDatabase))]
    public void The_public_surface_of_a_package_is_as_it_is_written_down(Type type)
    {
        Assembly assembly = type.Assembly;
        string root = Repository.Instance.Root;
        string file = Path.Combine(
            root, "tests/DynaCluster.Tests/Architecture/PublicApi", assembly.GetName().Name + ".txt");
        string surface = assembly.GeneratePublicApi(new ApiGeneratorOptions
        {
            IncludeAssemblyAttributes = false,

            // It names a generated type, whose number changes with every private member.
            ExcludeAttributes = ["System.Runtime.CompilerServices.AsyncIteratorStateMachineAttribute"],
        });
        string written = File.Exists(file) ? File.ReadAllText(file) : "";
        if (surface.Trim() != written.Trim())
        {
            string now = Path.Combine(root, "artifacts", Path.GetFileName(file));
            Directory.CreateDirectory(Path.GetDirectoryName(now)!); // it lies in a folder
            File.WriteAllText(now, surface.Trim() + "\n");
            Assert.Fail($"The public surface has changed: see diff {file} {now}. What is gone breaks programs that use "
                + $"it. If the change is meant: cp {now} {file}");
        }
    }
}
