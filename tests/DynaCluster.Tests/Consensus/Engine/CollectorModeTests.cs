using System.Runtime;

namespace DynaCluster.Tests.Consensus.Engine;

public sealed class CollectorModeTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task What_the_engine_switches_the_garbage_collector_to_does_not_stay()
    {
        GCLatencyMode own = GCSettings.LatencyMode;
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        await bed.LeaderAsync();

        // What one group leaves behind while another one begins its round.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        long begun = TimeProvider.System.GetTimestamp();
        while (GCSettings.LatencyMode != own)
        {
            Assert.True(TimeProvider.System.GetElapsedTime(begun) < s_patience);
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }
}
