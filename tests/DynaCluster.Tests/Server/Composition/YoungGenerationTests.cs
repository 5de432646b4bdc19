using DynaCluster.Server.Composition;

namespace DynaCluster.Tests.Server.Composition;

public sealed class YoungGenerationTests
{
    [Theory]
    [InlineData(null, 64, 16)]
    [InlineData(512L, 64, 16)]
    [InlineData(65536L, 4, 16)]
    [InlineData(8192L, 8, 32)]
    [InlineData(65536L, 64, 64)]
    public void It_grows_only_with_both_memory_and_processors(long? mebibytes, int processors, long expected)
        => Assert.Equal(expected, YoungGeneration.BytesFor(mebibytes << 20, processors) >> 20);
}
