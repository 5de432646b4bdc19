using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Runs the test code that replaces the controller in a scripted cluster. It starts when it is created.
/// </summary>
internal sealed class ScriptedOperator : IClusterOperator
{
    private readonly Operator _operator;
    private readonly Reshaper? _reshaper;
    private readonly Task _operating;
    private readonly Task _reshaping;

    public ScriptedOperator(SimulatedCluster cluster, Connection connection)
    {
        _operator = new Operator(cluster);
        _operating = cluster.Nodes.Count == 1 ? Task.CompletedTask : _operator.RunAsync();
        _reshaper = cluster.Forms.Elastic is null ? null : new Reshaper(cluster, _operator, connection);
        _reshaping = _reshaper?.RunAsync() ?? Task.CompletedTask;
    }

    public Task SettleAsync(Task faults)
    {
        _reshaper?.End();
        return Task.WhenAll(faults, _reshaping);
    }

    public Task StopAsync()
    {
        _operator.End();
        return _operating;
    }
}
