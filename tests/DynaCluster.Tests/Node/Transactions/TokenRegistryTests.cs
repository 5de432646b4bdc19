using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>A token that is used for requests with different coordinators, each through a router of its own.</summary>
public sealed class TokenRegistryTests
{
    [Theory]
    [InlineData("x+1", "y+1")]
    [InlineData("z+1", "x+1 y+1")]
    [InlineData("x+1 z+1", "y+1 z+1")]
    public void A_token_that_is_reused_with_other_items_is_rejected(string first, string second)
        => TransactionBed.Run(async bed =>
        {
            Assert.Equal(TransactVerdict.Done, await WriteAsync(bed, first));
            string? before = await bed.ReadAsync("x y z");

            Assert.Equal(TransactVerdict.Mismatch, await WriteAsync(bed, second));
            Assert.Equal(TransactVerdict.Repeated, await WriteAsync(bed, first));
            Assert.Equal((before, 0, 0), (await bed.ReadAsync("x y z"), bed.LocksOf("y"), bed.LocksOf("z")));
        });

    [Fact]
    public void The_token_of_a_cancelled_transaction_can_be_used_again() => TransactionBed.Run(async bed =>
    {
        Assert.Equal(TransactVerdict.Refused, await WriteAsync(bed, "x=5"));

        Assert.Equal(TransactVerdict.Done, await WriteAsync(bed, "y+1"));
        Assert.Equal(TransactVerdict.Mismatch, await WriteAsync(bed, "x=5"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_request_that_is_overtaken_after_its_registration_does_not_commit(bool changesLeader)
        => TransactionBed.Run(async bed =>
        {
            TransactionClient router = bed.NewRouter(registers: true);
            await bed.WriteAsync("x-", "earlier", router); // so that its attempts are not void anyway
            TransactionBed.Gate deciding = bed.Hold(static request => request is TransactRequest { Target.Group: 1 });
            Task<Outcome<TransactResponse>> slow = bed.WriteAsync("x+1", router: router);
            await bed.IdleAsync();
            Assert.Equal(TransactVerdict.Done, await WriteAsync(bed, "y+1"));
            await (changesLeader ? bed.LeadAnewAsync("x") : Task.CompletedTask);

            deciding.Open();

            Assert.Equal((TransactVerdict.Mismatch, 0, 1), ((await slow).Value.Verdict, bed["x"], bed["y"]));
        });

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_retry_through_a_router_of_another_level_commits_once(bool first, bool second)
        => TransactionBed.Run(async bed =>
        {
            Assert.Equal(TransactVerdict.Done, await WriteAsync(bed, "y+1 z+1", first));

            Assert.Equal(TransactVerdict.Repeated, await WriteAsync(bed, "y+1 z+1", second));
            Assert.Equal((1, 1), (bed["y"], bed["z"]));
        });

    [Fact]
    public void A_transaction_whose_token_cannot_be_registered_writes_nothing() => TransactionBed.Run(async bed =>
    {
        bed.Throttles = static request => request is OutcomeRequest { HasRegisters: true };

        Assert.NotNull((await bed.WriteAsync("x+1 y+1", router: bed.NewRouter(registers: true))).Error);
        Assert.Equal((0, 0, 0), (bed["x"], bed["y"], bed.LocksOf("y")));
    });

    private static async Task<TransactVerdict> WriteAsync(TransactionBed bed, string actions, bool registers = true)
        => (await bed.WriteAsync(actions, router: bed.NewRouter(registers))).Value.Verdict;
}
