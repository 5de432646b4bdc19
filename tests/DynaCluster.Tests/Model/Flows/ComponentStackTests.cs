using DynaCluster.Model.Flows;

namespace DynaCluster.Tests.Model.Flows;

public sealed class ComponentStackTests
{
    private readonly List<string> _stopped = [];

    [Fact]
    public async Task Components_stop_once_in_reverse_order()
    {
        ComponentStack stack = new();
        stack.Add(Named("disk"));
        stack.AddDisposable(Named("port"));
        stack.OnStop(Named("drain").DisposeAsync);
        await stack.DisposeAsync();
        await stack.DisposeAsync();
        Assert.Equal(["drain", "port", "disk"], _stopped);
    }

    [Fact]
    public async Task An_absent_component_is_ignored()
    {
        await using ComponentStack stack = new();
        Assert.Null(stack.Add<Component>(null));
        Assert.Null(stack.AddDisposable<Component>(null));
    }

    [Fact]
    public async Task A_component_in_a_reserved_position_outlives_those_added_in_between()
    {
        ComponentStack stack = new();
        stack.Add(Named("lock"));
        ComponentStack reserved = stack.Reserve();
        stack.Add(Named("node"));
        reserved.Add(Named("audit"));
        await stack.DisposeAsync();
        Assert.Equal(["node", "audit", "lock"], _stopped);
    }

    [Fact]
    public async Task A_component_that_throws_does_not_keep_the_others_from_stopping()
    {
        ComponentStack stack = new();
        IOException fault = new();
        stack.Add(Named("disk"));
        stack.OnStop(() => throw fault);
        Assert.Same(fault, await Assert.ThrowsAsync<IOException>(async () => await stack.DisposeAsync()));
        Assert.Equal(["disk"], _stopped);
    }

    [Fact]
    public async Task The_exceptions_of_all_components_are_reported()
    {
        ComponentStack stack = new();
        stack.OnStop(static () => ValueTask.FromException(new IOException("disk")));
        stack.OnStop(static () => ValueTask.FromException(new IOException("port")));
        AggregateException all = await Assert.ThrowsAsync<AggregateException>(async () => await stack.DisposeAsync());
        Assert.Equal(["port", "disk"], all.InnerExceptions.Select(static one => one.Message));
    }

    [Fact]
    public async Task A_start_that_fails_halfway_stops_what_had_started()
    {
        static Component OpenPort() => throw new IOException();
        await Assert.ThrowsAsync<IOException>(async () =>
        {
            await using ComponentStack stack = new();
            stack.Add(Named("disk"));
            stack.Add(OpenPort());
            stack.Add(Named("jobs"));
        });
        Assert.Equal(["disk"], _stopped);
    }

    [Fact]
    public async Task Only_a_second_disposal_passes_a_component_that_hangs()
    {
        ComponentStack stack = new();
        TaskCompletionSource hanging = new();
        stack.Add(Named("disk"));
        stack.OnStop(() => new ValueTask(hanging.Task));
        Task first = stack.DisposeAsync().AsTask();
        Assert.Empty(_stopped);
        await stack.DisposeAsync();
        Assert.Equal(["disk"], _stopped);
        hanging.SetResult();
        await first;
    }

    private Component Named(string name) => new(() => _stopped.Add(name));

    private sealed class Component(Action stopped) : IAsyncDisposable, IDisposable
    {
        public void Dispose() => stopped();

        public async ValueTask DisposeAsync()
        {
            await Task.Yield();
            stopped();
        }
    }
}
