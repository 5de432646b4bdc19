using DynaCluster.Chaos.Lifetime;

namespace DynaCluster.Tests.Chaos.Lifetime;

public sealed class CostsTests
{
    private const string Metrics = """
        dynacluster_cache_limit_bytes 50
        dynacluster_cache_used_bytes 40
        dynacluster_row_cache_size_bytes 30
        dotnet_gc_last_collection_memory_committed_size_bytes 1000
        dotnet_gc_last_collection_heap_size_bytes{generation="gen1"} 100
        dotnet_gc_last_collection_heap_size_bytes{generation="gen2"} 300
        dotnet_gc_last_collection_heap_fragmentation_size_bytes{generation="gen2"} 7
        """;

    [Fact]
    public void Only_the_caches_within_their_limit_and_the_free_heap_are_spare()
        => Assert.Equal((50d, 607d), Costs.SpareBytesOf(Metrics));

    [Fact]
    public void A_heap_of_unknown_size_does_not_count_as_free() => Assert.Throws<InvalidOperationException>(
        static () => Costs.SpareBytesOf(Metrics.Replace("heap_size", "renamed")));
}
