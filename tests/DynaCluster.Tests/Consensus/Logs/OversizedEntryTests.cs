using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>Logs in which an earlier version left an entry that fits into no frame.</summary>
public sealed class OversizedEntryTests
{
    private const ulong Own = GroupLogBed.Replica;

    /// <param name="log">The voters at the start, then the entries: a digit changes the number of voters, "e" is a
    /// normal entry and "X" an oversized one.</param>
    [Theory]
    [InlineData("3eXe", 1)]
    [InlineData("3X", 0)]
    [InlineData("1X2eXe", 3)] // only the second one was appended with another voter
    [InlineData("1eXe", 3)]
    [InlineData("1X2e", 3)]
    [InlineData("2X1e", 3)] // the voter that remained alone may have committed it
    public async Task Opening_discards_it_only_if_it_cannot_be_committed(string log, long last)
    {
        MemoryLogStore store = await WriteAsync(log);
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(store);
        Assert.Equal((last, last), (bed.Log.LastIndex, store.Cut().Recover(GroupLogBed.Identity.Group).Last));
        Assert.Equal(last < log.Length - 1 ? last + 1 : 0, bed.Log.DiscardedFrom);
    }

    [Fact]
    public async Task No_such_entry_can_be_appended()
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync();
        long term = await bed.LeadAsync();
        Assert.Throws<InvariantBrokenException>(
            () => bed.Log.TryAppend(term, 0, new byte[Limits.LogEntryBytesMax + 1]));
        Assert.Equal(0, bed.Log.LastIndex);
    }

    /// <summary>Writes the log that the text describes, past the checks of <see cref="GroupLog"/>.</summary>
    internal static async Task<MemoryLogStore> WriteAsync(string log)
    {
        static Membership Voters(char count) => new([.. Enumerable.Range(0, count - '0').Select(i => Own + (ulong)i)]);
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: Voters(log[0]));
        await bed.FollowAsync(1);
        LogBatch batch = new();
        for (int index = 1; index < log.Length; index++)
        {
            LogEntry entry = log[index] switch
            {
                'e' => new(index, 1, LogEntryKind.Application, new byte[10]),
                'X' => new(index, 1, LogEntryKind.Application, new byte[Limits.FrameBytesMax]),
                _ => new(index, 1, LogEntryKind.Configuration, Voters(log[index]).Encode()),
            };
            batch.Append(GroupLogBed.Identity.Group, index, LogRecord.Create(GroupLogBed.Identity.Group, entry));
        }

        await bed.Store.CommitAsync(batch);
        return bed.Store.Cut();
    }
}
