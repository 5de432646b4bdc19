using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Splitting;

namespace DynaCluster.Tests.Node.Recovery;

public sealed class MarkerWriteTests
{
    [Fact]
    public void A_full_list_of_pending_markers_replaces_its_newest_one() => SplitBed.Run(async bed =>
    {
        List<JournalMarker> written = [];
        for (int count = 0; count < Limits.JournalMarkersMax + 2; count++)
        {
            written.Add((await bed.AskAsync(new JournalRequest { Group = 1, Mark = new() })).Marker);
        }

        JournalState journal = (await bed.AskAsync(new JournalRequest { Group = 1 })).State;

        Assert.Equal(written[0], journal.Archived); // the journal starts at the first marker
        Assert.Equal(written[1..^2].Append(written[^1]), journal.Pending);
    });
}
