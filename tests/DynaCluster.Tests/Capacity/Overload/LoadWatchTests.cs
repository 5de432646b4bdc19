using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Overload;
using DynaCluster.Model.Flows;

namespace DynaCluster.Tests.Capacity.Overload;

public sealed class LoadWatchTests
{
    [Fact]
    public async Task A_backlog_of_clients_is_a_delay_until_it_is_served_although_the_thread_pool_has_none()
    {
        CapacityCatalog catalog = new(TimeProvider.System);
        CapacityContext context = new()
        {
            Catalog = catalog.View,
            Channel = null!,
            Partitions = null!,
            Process = 1,
            Time = TimeProvider.System,
            Failed = static _ => { },
        };
        TaskFactory clients = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        using ManualResetEventSlim served = new();
        using LoadWatch watch = new(new TableMeters(catalog.View, context.Time), ReadScheduler.Inline, context)
        {
            Clients = clients,
        };
        Task backlog = clients.StartNew(served.Wait, TestContext.Current.CancellationToken);
        watch.Measure(); // queues the probe
        LoadSample during = watch.Measure();
        served.Set();
        await backlog;
        Assert.True(during.DelayMin > LoadShedder.Overloaded, $"The delay is {during.DelayMin}.");
        Assert.Contains(Enumerable.Range(0, 1000), _ => watch.Measure().DelayMin < LoadShedder.Overloaded);
    }
}
