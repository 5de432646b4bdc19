using DynaCluster.Processes;

[assembly: AssemblyFixture(typeof(DynaCluster.Cluster.Tests.Fixtures.RuntimeSettings))]

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>Configures the child processes before any test starts one.</summary>
public sealed class RuntimeSettings
{
    public RuntimeSettings() => ChildRuntime.OptimizeOnlyHotCode();
}
