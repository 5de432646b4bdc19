namespace DynaCluster.Tests.Allocation;

/// <summary>Tests that measure the whole process. No other test runs at the same time.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    public const string Name = "alone";
}
