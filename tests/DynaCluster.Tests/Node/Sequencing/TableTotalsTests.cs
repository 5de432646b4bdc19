using DynaCluster.Node.Sequencing;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>The form of a table's totals, which is on disks.</summary>
public sealed class TableTotalsTests
{
    [Fact]
    public void Totals_of_a_table_of_one_region_have_their_form()
        => Assert.Equal("01" + "0200000000000000" + "0301000000000000" + new string('0', 5 * 32), Encoded(log: 0));

    [Fact]
    public void The_change_log_that_other_regions_read_is_behind_them()
        => Assert.Equal(
            "01" + "0200000000000000" + "0301000000000000" + new string('0', 5 * 32)
            + "0400000000000000" + "0500000000000000",
            Encoded(log: 5));

    [Fact]
    public void What_is_written_is_read()
    {
        TableTotals totals = TableTotals.Decode(Convert.FromHexString(Encoded(log: 5)));
        Assert.Equal(
            (2, 0x103, 4, 5),
            (totals.Count(0), totals.Bytes(0), totals.Count(TableTotals.ChangeLog),
            totals.Bytes(TableTotals.ChangeLog)));
    }

    private static string Encoded(long log)
    {
        var totals = new TableTotals();
        totals.NoteChange(0, 2, 0x103);
        totals.NoteChange(TableTotals.ChangeLog, log == 0 ? 0 : 4, log);
        return Convert.ToHexString(totals.Encode());
    }
}
