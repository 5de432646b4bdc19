using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Engines;
using static DynaCluster.Tests.Node.Items.NodeItems;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>Rewinds with a filter or attributes. The products a to f begin with the price 10 and the stock 1.</summary>
public sealed class AimedRewindTests
{
    [Fact]
    public void Attributes_are_restored_unless_a_later_change_has_altered_one() => Run(async bed =>
    {
        RewindWindow window = await bed.WindowAsync(async () =>
        {
            await Task.WhenAll("abcd".Select(key => bed.PutAsync(Product($"{key}", price: 0, stock: 2))));
            await Task.WhenAll(bed.DeleteAsync("e"), bed.PutAsync(Product("f", 10, 2)), bed.PutAsync(Product("g", 0)));
        });
        await Task.WhenAll(bed.PutAsync(Product("a", 0, 3)), bed.PutAsync(Product("b", 5)), bed.DeleteAsync("c"));
        await bed.PutAsync(Product("b", 0));
        await bed.PutAsync(Map(("pk", "d"), ("price", 0L), ("name", "later")));
        AimedRewind rewind = new() { Window = window, Attributes = { "price", "name" } };
        string[] preview = await bed.PreviewAsync(rewind);

        await bed.RewindAsync(rewind);

        string[] expected =
        [
            "a Changed Pending", "b Changed ChangedLater", "c Changed ChangedLater", "d Changed ChangedLater",
            "e Deleted WholeItem", "g Created WholeItem",
        ];
        Assert.Equal(expected, preview);
        Assert.Equal(expected.Select(static one => one.Replace("Pending", "Restored")), await bed.PreviewAsync(rewind));
        await AssertItemsAsync(
            bed, Product("a", 10, stock: 3), Product("b", 0), Map(("pk", "d"), ("price", 0L), ("name", "later")),
            Product("f", 10, 2), Product("g", 0));
    });

    [Fact]
    public void An_attribute_that_the_window_added_is_removed_and_one_that_it_removed_comes_back() => Run(async bed =>
    {
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Map(("pk", "a"), ("a.b", 1L), ("stock", 7L))));

        await bed.RewindAsync(new AimedRewind { Window = window, Attributes = { "a.b", "price" } });

        Assert.Equal(Convert.ToHexString(Product("a", 10, stock: 7)), await bed.FindAsync("a"));
    });

    [Fact]
    public void The_filter_tests_the_item_as_the_window_left_it_or_as_it_was_before_its_deletion() => Run(async bed =>
    {
        await bed.PutAsync(Product("d", 0));
        RewindWindow window = await bed.WindowAsync(() => Task.WhenAll(
            bed.PutAsync(Product("a", 0)), bed.PutAsync(Product("b", 10, stock: 2)), bed.DeleteAsync("c"),
            bed.DeleteAsync("d"), bed.PutAsync(Product("e", 0)), bed.PutAsync(Product("g", 0))));
        await Task.WhenAll(bed.PutAsync(Product("b", 0)), bed.PutAsync(Product("e", 5)));
        AimedRewind rewind = new() { Window = window, Filter = PriceIs(0) };

        await bed.RewindAsync(rewind);

        Assert.Equal(
            ["a Changed Restored", "d Deleted Restored", "e Changed ChangedLater", "g Created Restored"],
            await bed.PreviewAsync(rewind));
        await AssertItemsAsync(
            bed, Product("a", 10), Product("b", 0), Product("d", 0), Product("e", 5), Product("f", 10));
    });

    [Theory]
    [InlineData("stock", 10)]
    [InlineData("changed back", 0)]
    [InlineData("created again", 0)]
    [InlineData("restored and zeroed", 0)]
    public void HazardX19_A_change_after_the_journal_was_read_counts_only_if_it_alters_the_attributes(
        string change, long price) => Run(async bed =>
    {
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Product("a", 0)));
        RewindRequest? batch = null;
        bed.Rejects = request => request is RewindRequest sent && (batch = sent) is not null;
        JobsResponse begun = await bed.BeginRewindAsync(new AimedRewind { Window = window, Attributes = { "price" } });
        await bed.Client.UntilAsync(_ => batch is not null);

        await (change switch
        {
            "changed back" => bed.PutAsync(Product("a", 5)),
            "created again" => bed.DeleteAsync("a"),
            "restored and zeroed" => bed.Client.AskAsync(batch!),
            _ => Task.CompletedTask,
        });
        await bed.PutAsync(Product("a", 0, stock: 9));
        await bed.RestartAsync();
        bed.Rejects = static _ => false;

        Assert.Equal(JobPhase.Completed, (await bed.WaitForRewindAsync(begun)).Phase);
        Assert.Equal(Convert.ToHexString(Product("a", price, stock: 9)), await bed.FindAsync("a"));
        Assert.All(bed.Cluster.DataGroups, group =>
        {
            using IStorageCursor marks =
                bed.Cluster.Copy(group)!.State.OpenCursor(ColumnFamily.LocalIndex, [0], [255], reverse: false);
            Assert.False(marks.MoveNext());
        });
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_item_that_would_become_too_large_is_listed_and_unchanged(bool growsBeforeJob) => Run(async bed =>
    {
        string large = new('x', Limits.ItemBytesMax * 2 / 3);
        byte[] grown = Map(("pk", "a"), ("notes", large));
        await bed.PutAsync(Map(("pk", "a"), ("price", large)));
        RewindWindow window =
            await bed.WindowAsync(() => Task.WhenAll(bed.PutAsync(Key("a")), bed.PutAsync(Product("b", 0))));
        AimedRewind rewind = new() { Window = window, Attributes = { "price" } };
        await (growsBeforeJob ? bed.PutAsync(grown) : Task.CompletedTask);
        Assert.Contains(growsBeforeJob ? "a Changed Invalid" : "a Changed Pending", await bed.PreviewAsync(rewind));
        int lost = 0;
        bed.Rejects = request => request is RewindRequest && ++lost > 0;
        JobsResponse begun = await bed.BeginRewindAsync(rewind);
        await bed.Client.UntilAsync(_ => lost > 0);

        await bed.PutAsync(grown);
        bed.Rejects = static _ => false;
        await bed.WaitForRewindAsync(begun);

        Assert.Equal(Convert.ToHexString(grown), await bed.FindAsync("a"));
        await bed.PutAsync(Key("a"));
        Assert.Equal(["a Changed Invalid", "b Changed Restored"], await bed.PreviewAsync(rewind));
    });

    [Fact]
    public void An_item_that_would_get_an_invalid_index_key_is_listed_and_unchanged() => Run(async bed =>
    {
        await bed.PutAsync(Map(("pk", "a"), ("v", "text")));
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Item("a", 1)));
        await bed.Client.ChangeAsync(
            RowTable.AddIndex(RecoveryBed.Name, "by-n"),
            static catalog => catalog.Find(RecoveryBed.Name)!.Definition.GlobalIndexes is
                [{ Status: IndexStatus.Active }]);
        AimedRewind rewind = new() { Window = window, Attributes = { "v" } };

        await bed.RewindAsync(rewind);

        Assert.Equal(["a Changed Invalid"], await bed.PreviewAsync(rewind));
        Assert.Equal(Convert.ToHexString(Item("a", 1)), await bed.FindAsync("a"));
    });

    [Fact]
    public void The_filter_with_its_values_and_the_set_of_attributes_identify_the_job() => Run(async bed =>
    {
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Product("a", 0)));
        async Task<JobId> RunAsync(long? price, params string[] attributes) => (await bed.WaitForRewindAsync(
            await bed.BeginRewindAsync(new AimedRewind
            {
                Window = window,
                Filter = price is { } value ? PriceIs(value) : null,
                Attributes = { attributes },
            }))).Id;

        JobId[] jobs =
        [
            await RunAsync(1, "price", "stock"), await RunAsync(0, "price", "stock"), await RunAsync(0, "price"),
            await RunAsync(0), await RunAsync(null, "price"), await RunAsync(null),
        ];

        Assert.Distinct(jobs);
        Assert.Equal(jobs[1], await RunAsync(0, "stock", "price", "stock"));
        Assert.All(await bed.ListAsync(JobKind.Rewind), static job => Assert.Equal(0, ConditionBytes(job)));
    });

    [Fact]
    public void The_sample_has_the_attributes_that_differ_and_the_last_page_those_that_never_do() => Run(async bed =>
    {
        RewindWindow window = await bed.WindowAsync(
            () => Task.WhenAll("abc".Select(key => bed.PutAsync(Product($"{key}", price: 0, stock: 2)))));

        List<RewindPage> pages =
            await bed.ReadPagesAsync(new() { Window = window, Attributes = { "price", "prize" }, Sample = 2 });

        RewindDifference difference = new()
        {
            Current = new() { Values = { ["price"] = new AttributeValue { N = "0" } } },
            Restored = new() { Values = { ["price"] = new AttributeValue { N = "10" } } },
        };
        Assert.Equal(
            [difference, difference, null], pages.SelectMany(page => page.Entries, (_, one) => one.Difference));
        Assert.Equal(["prize"], pages[^1].UnchangedAttributes);
    });

    [Theory]
    [InlineData("price = ", "price", "Invalid FilterExpression: Syntax error")]
    [InlineData("price = :missing", "price", ":missing")]
    [InlineData(null, "pk", "The attribute pk is part of the table's key")]
    [InlineData(null, "", "none of them empty")]
    public void A_bad_aim_gets_an_error_and_starts_no_job(string? filter, string name, string error) => Run(async bed =>
    {
        AimedRewind rewind = new()
        {
            Window = await bed.WindowAsync(() => bed.PutAsync(Product("a", 0))),
            Filter = filter is null ? null : new() { FilterExpression = filter },
            Attributes = { name },
        };

        Assert.Contains(error, Assert.Single(await bed.PreviewAsync(rewind)));
        Assert.Contains(error, (await bed.BeginRewindAsync(rewind)).Refusal);
        Assert.Empty(await bed.ListAsync(JobKind.Rewind));
    });

    private static int ConditionBytes(Job job) => job.Rewind.Aim?.Condition.Length ?? 0;

    private static byte[] Product(string key, long price, long stock = 1)
        => Map(("pk", key), ("price", price), ("stock", stock));

    private static FilterSpecification PriceIs(long price) => new()
    {
        FilterExpression = "price = :price",
        ExpressionAttributeValues = { [":price"] = new AttributeValue { N = $"{price}" } },
    };

    private static void Run(Func<RecoveryBed, Task> test) => RecoveryBed.Run(async bed =>
    {
        await Task.WhenAll("abcdef".Select(key => bed.PutAsync(Product($"{key}", price: 10))));
        await bed.ProtectAsync();
        await test(bed);
    });

    private static async Task AssertItemsAsync(RecoveryBed bed, params byte[][] items)
        => Assert.Equal(items.Select(Convert.ToHexString).Order(), (await bed.ReadAsync()).Values.Order());
}
