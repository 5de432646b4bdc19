using DynaCluster.Protocol;
using DynaCluster.Replication.Sync;

namespace DynaCluster.Tests.Replication.Sync;

public sealed class BusyTablesTests
{
    private static readonly TimeSpan s_while = 2 * BusyTables.Duration;

    private readonly ReplicationBed _bed = new();

    [Theory]
    [InlineData(TableReplicaStatus.Active, 0)]
    [InlineData(TableReplicaStatus.Creating, 1)]
    public void A_changed_table_is_busy_for_a_while_or_until_it_stops_waiting(TableReplicaStatus status, int later)
    {
        BusyTables busy = new(_bed.Parts);
        _bed.Know(status);
        Assert.Single(busy.Tables);
        _bed.Time.Advance(s_while);
        Assert.Equal(later, busy.Tables.Count());
    }

    [Fact]
    public void A_table_that_another_region_asks_for_is_not_asked_for_in_return()
    {
        BusyTables busy = new(_bed.Parts);
        Assert.Single(busy.Tables);
        _bed.Time.Advance(s_while);
        busy.Note(ReplicationBed.GlobalId, isAsked: true);
        Assert.Equal((1, 0), (busy.List(withAsked: true)!.Length, busy.List(withAsked: false)!.Length));
    }

    [Fact]
    public async Task A_survey_asks_for_a_settled_table_only_in_a_pass_and_remembers_it_in_between()
    {
        List<string> asked = [];
        _bed.Groups.OnReplicate = (request, _) =>
        {
            asked.AddRange(request.Group == 1 ? [request.Status.IsPartial ? $"{request.Status.Tables}" : "all"] : []);
            ShippingState state = new()
            {
                Table = ReplicationBed.Table,
                Region = ReplicationBed.There,
                Place = new(),
                IsSettled = true,
            };
            ShippingStatusResponse status = new() { IsPartial = request.Status.IsPartial };
            status.States.Add(status.IsPartial && request.Status.Tables.Count == 0 ? [] : [state]);
            return Task.FromResult(new ReplicationResponse { Status = status });
        };
        GroupSurvey survey = new(_bed.Parts);
        foreach (int seconds in (int[])[0, 1, 20, 1])
        {
            _bed.Time.Advance(TimeSpan.FromSeconds(seconds));
            await survey.PollAsync(static _ => 0, TestContext.Current.CancellationToken);
            Assert.Equal(4, survey.To(ReplicationBed.There).Count());
        }

        Assert.Equal(["all", "[ 7 ]", "all", "[ ]"], asked);
    }
}
