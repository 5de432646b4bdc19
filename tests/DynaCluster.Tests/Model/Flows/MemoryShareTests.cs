using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Model.Flows;

public sealed class MemoryShareTests
{
    private const int MiB = 1024 * 1024;
    private const int BytesMax = 64 * MiB;

    private readonly MemoryBudget _memory = new(BytesMax, new FakeTimeProvider());

    [Fact]
    public async Task A_request_that_holds_memory_is_rejected_instead_of_waiting()
    {
        MemoryShare holder = new(_memory), other = new(_memory);
        Assert.True(holder.TryTake(MiB));
        _memory.Take(BytesMax);

        ValueTask<bool> holding = holder.TakeInTurnAsync(20 * MiB), waiting = other.TakeInTurnAsync(20 * MiB);

        Assert.Equal((true, false), (holding.IsCompleted, waiting.IsCompleted));
        _memory.Return(BytesMax);
        Assert.Equal((false, true), (await holding, await waiting));
    }

    [Fact]
    public void New_requests_cannot_keep_admitted_ones_from_finishing()
    {
        _memory.Take(BytesMax);
        Assert.False(new MemoryShare(_memory).TryTake(MiB));
        Assert.True(new MemoryShare(_memory, isAdmitted: true).TryTake(MiB));
    }

    [Fact]
    public void The_reserve_serves_when_the_budget_is_used_up_and_gets_its_memory_back()
    {
        _memory.Take(2 * BytesMax);
        MemoryShare share = new(_memory);
        Assert.Equal((false, true), (share.TryTake(MiB), share.TryTake(MiB, mayUseReserve: true)));
        Assert.Equal(MiB, _memory.Reserve.Taken);
        share.Clear();
        Assert.Equal((2 * BytesMax, 0), (_memory.Taken, _memory.Reserve.Taken));
    }

    [Fact]
    public void A_request_that_runs_alone_leaves_room_for_its_own_write_and_for_small_requests()
    {
        MemoryShare alone = new(_memory), write = new(_memory, isAdmitted: true), small = new(_memory);
        alone.Demand(2 * BytesMax);
        Assert.Equal((true, true, false), (write.TryTake(MiB), small.TryTake(MiB / 8), _memory.IsUsedUp));
        Assert.False(new MemoryShare(_memory).TryTake(MiB));

        alone.Clear();
        _memory.Take(2 * BytesMax);
        Assert.True(_memory.IsUsedUp);
    }

    [Fact]
    public void A_request_that_runs_alone_grows_beyond_the_budget_but_not_for_ever()
    {
        MemoryShare share = new(_memory);
        share.Demand(BytesMax);
        share.Demand(BytesMax);
        Assert.Same(ApiErrors.RequestNeedsTooMuchMemory, Assert.Throws<ApiException>(() => share.Demand(1)).Error);
    }
}
