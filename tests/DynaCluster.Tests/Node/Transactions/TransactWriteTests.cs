using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Transactions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using DynaCluster.Tests.Routing.Links;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>Transactions within one group, where entries are lost and leaders change.</summary>
public sealed class TransactWriteTests
{
    private static readonly byte[] s_a = NodeItems.Item("a", 1);
    private static readonly byte[] s_b = NodeItems.Item("b", 2);

    [Fact]
    public void All_its_writes_are_one_entry() => SequencerBed.RunLeading(async bed =>
    {
        int before = bed.Log.Entries.Count;
        Task<TransactResponse> writing = bed.TransactAsync("t", null, s_a, s_b);
        await bed.IdleAsync();
        Assert.Equal(before + 1, bed.Log.Entries.Count);
        Assert.False(writing.IsCompleted);
        bed.Log.Commit();
        Assert.Equal(TransactVerdict.Done, (await writing).Verdict);
        Assert.Equal(s_a, bed.Stored(s_a));
        Assert.Equal(s_b, bed.Stored(s_b));
        Assert.Equal(2, bed.TotalOf(0));
    });

    [Fact]
    public void A_repetition_while_the_first_one_is_in_flight_waits_for_it_and_does_nothing_more()
        => SequencerBed.RunLeading(async bed =>
    {
        _ = bed.TransactAsync("t", "attribute_not_exists(pk)", s_a, s_b);
        await bed.IdleAsync();
        Task<TransactResponse> again = bed.TransactAsync("t", "attribute_not_exists(pk)", s_a, s_b);
        await bed.IdleAsync();
        Assert.False(again.IsCompleted);
        bed.Log.Commit();
        Assert.Equal(TransactVerdict.Repeated, (await again).Verdict);
    });

    [Fact]
    public void The_next_leader_knows_the_token_as_long_as_it_counts() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        await bed.TransactAsync("t", null, s_a, s_b);
        bed.Log.Depose();
        await bed.IdleAsync();
        await bed.LeadAsync();
        await bed.PassAsync(Limits.TransactionTokenLife - TimeSpan.FromSeconds(5));
        Assert.Equal(TransactVerdict.Repeated, (await bed.TransactAsync("t", null, s_a, s_b)).Verdict);
        Assert.Equal(TransactVerdict.Mismatch, (await bed.TransactAsync("t", null, s_a)).Verdict);
        await bed.PassAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(TransactVerdict.Done, (await bed.TransactAsync("t", null, s_a)).Verdict);
    });

    [Fact]
    public void HazardT36_A_token_does_not_expire_early_because_its_leader_had_a_slow_clock()
        => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        await bed.TransactAsync("earlier", null, s_a);
        bed.Skew = TimeSpan.FromDays(-2);
        await bed.PassAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(TransactVerdict.Done, (await bed.TransactAsync("t", null, s_a, s_b)).Verdict);

        bed.Skew = TimeSpan.Zero;
        await bed.PassAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(TransactVerdict.Repeated, (await bed.TransactAsync("t", null, s_a, s_b)).Verdict);
    });

    [Fact]
    public void What_nobody_committed_has_not_happened() => SequencerBed.RunLeading(async bed =>
    {
        Task<TransactResponse> lost = bed.TransactAsync("t", null, s_a, s_b);
        await bed.IdleAsync();
        bed.Log.Depose();
        bed.Log.ReplaceUncommitted();
        await bed.IdleAsync();
        bed.Log.CommitsAtOnce = true;
        await bed.LeadAsync();
        Assert.NotNull((await lost).Error);
        Assert.Null(bed.Stored(s_a));
        Assert.Equal(TransactVerdict.Done, (await bed.TransactAsync("t", null, s_a, s_b)).Verdict);
    });

    [Fact]
    public void HazardT12_Each_of_its_writes_counts() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        await bed.TransactAsync("t", null, s_a, s_b);
        Assert.Equal(2, bed.TotalOf(0));
        await bed.TransactAsync("u", null, NodeItems.Item("c", 3), s_b, NodeItems.Item("d", 4));
        Assert.Equal(4, bed.TotalOf(0));
    });

    /// <summary>Deletes are small, and the old items that the stream shows are not.</summary>
    [Fact]
    public void HazardT21_More_than_an_entry_takes_is_refused()
    {
        TableDefinition table = SequencerBed.Table();
        table.Stream = new TableStream { Id = 1, Label = "now", View = StreamView.NewAndOldImages };
        SequencerBed.RunLeading(
            async bed =>
            {
                bed.Log.CommitsAtOnce = true;
                byte[][] items = [.. Enumerable.Range(0, 22).Select(static number
                    => NodeItems.Map(("pk", $"{number}"), ("text", new string('x', 400_000))))];
                foreach (byte[] item in items)
                {
                    await bed.PutAsync(item);
                }

                byte[][] keys = [.. Enumerable.Range(0, 22).Select(static number => NodeItems.Key($"{number}"))];
                TransactResponse refused = await bed.TransactAsync("t", WriteKind.Delete, null, keys);
                Assert.Equal(ApiErrors.TransactionEffectsTooLarge.Message, refused.Error?.Message);
                Assert.Equal(22, bed.TotalOf(0));
                Assert.Equal(
                    TransactVerdict.Done, (await bed.TransactAsync("t", WriteKind.Delete, null, keys[..19])).Verdict);
            },
            table);
    }

    [Fact]
    public void HazardT04_Old_tokens_are_forgotten_when_no_group_waits_for_an_outcome()
        => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        var groups = new ScriptedGroups { HasLocks = true };
        var map = new PartitionMap([(1u, 0ul)]);
        await using LedgerTrimmer trimmer = new(bed.Core, groups, () => map);
        trimmer.Start();
        await bed.TransactAsync("t", null, s_a);
        await bed.PassAsync(5 * Limits.TransactionTokenLife);
        Assert.Equal(1, CountTokens(bed));
        groups.HasLocks = false;
        await bed.PassAsync(2 * Limits.TransactionTokenLife);
        Assert.Equal(0, CountTokens(bed));
    });

    private static int CountTokens(SequencerBed bed)
    {
        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.DecidedTransaction);
        using IStorageCursor cursor = bed.State.OpenCursor(ColumnFamily.Meta, low, high, reverse: false);
        int count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }
}
