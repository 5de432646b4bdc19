using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using Xunit;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>What an evaluation reads of what it has staged itself.</summary>
public sealed class StagedMutationsTests
{
    private const int Keys = 10;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_key_reads_as_the_newest_put_delete_or_range_delete_has_left_it(int seed)
    {
        var random = new Random(seed);
        var staged = new StagedMutations();
        SortedDictionary<(ColumnFamily Family, byte Key), byte?> model = [];
        for (int step = 0; step < 200; step++)
        {
            Stage(random, staged, model);
            foreach (ColumnFamily family in new[] { ColumnFamily.Items, ColumnFamily.Meta })
            {
                for (byte key = 0; key < Keys; key++)
                {
                    bool isStaged = staged.TryFind(family, [key], out StagedMutation found);
                    Assert.Equal(model.TryGetValue((family, key), out byte? value), isStaged);
                    byte? read = found.Value is { } bytes ? bytes.Span[0] : null;
                    Assert.Equal(value, read);
                }
            }
        }
    }

    [Fact]
    public void Nothing_is_found_after_a_clear()
    {
        var staged = new StagedMutations();
        for (byte key = 0; key < 100; key++)
        {
            staged.Add(new StagedMutation(RecordKind.TrimMark, [key], null));
            Assert.True(staged.TryFind(ColumnFamily.Meta, [0], out _));
        }

        staged.Clear();
        Assert.False(staged.TryFind(ColumnFamily.Meta, [0], out _));
    }

    private static void Stage(
        Random random, StagedMutations staged, SortedDictionary<(ColumnFamily Family, byte Key), byte?> model)
    {
        ColumnFamily family = random.Next(2) == 0 ? ColumnFamily.Items : ColumnFamily.Meta;
        byte key = (byte)random.Next(Keys);
        if (random.Next(10) == 0)
        {
            byte end = (byte)random.Next(key, Keys + 1);
            staged.Add(new StagedMutation(KindOf(family), [key], null) { RangeEnd = [end] });
            for (byte gone = key; gone < end; gone++)
            {
                model[(family, gone)] = null;
            }

            return;
        }

        byte? value = random.Next(3) == 0 ? null : (byte)random.Next(256);
        ReadOnlyMemory<byte>? bytes = value is { } put
            ? new ReadOnlyMemory<byte>([put])
            : default(ReadOnlyMemory<byte>?);
        staged.Add(new StagedMutation(KindOf(family), [key], bytes));
        model[(family, key)] = value;
    }

    private static RecordKind KindOf(ColumnFamily family)
        => family == ColumnFamily.Items ? RecordKind.Item : RecordKind.TrimMark;
}
