namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>Tests that cannot run in parallel with other cluster tests. All tests that create network namespaces belong
/// here: ip netns exec briefly holds a copy of every mount, so another test could not remount its disk.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class ExclusiveCollection;
