using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Running;

/// <summary>Lets a starting job wait until the groups' commit clocks are no longer ahead after a clock fault, and until
/// point-in-time recovery is exact again.</summary>
internal sealed class ClockRecovery(JobContext context)
{
    private const int WaitTicksMax = 60;

    /// <summary>The sum of the groups' clock resets.</summary>
    public static uint CountResets(IEnumerable<JournalResponse> groups)
        => (uint)groups.Sum(static group => group.State?.ClockResets ?? 0);

    /// <summary>Waits for a clock that is slightly ahead, and has one that is far ahead set back. If one stays ahead,
    /// the job continues, and is rejected where it would be inexact.</summary>
    /// <returns>The groups' statuses, and whether a clock was ahead.</returns>
    public async Task<(JournalResponse[] Groups, bool WasAhead)> SettleAsync(PartitionMap map, CancellationToken token)
    {
        for (int tick = 0; ; tick++)
        {
            JournalResponse[] groups = await Task.WhenAll(map.Owners.Select(
                one => context.AskAsync(JournalRequest.StatusOf(one.Group, one.Epoch), token)));
            ulong limit = HybridTime.Of(context.Time.GetUtcNow() + context.Clock.OffsetMax);
            if (tick == WaitTicksMax || groups.All(group => group.Clock <= limit))
            {
                return (groups, tick > 0);
            }

            await Task.WhenAll(
                from one in map.Owners.Zip(groups)
                where context.IsInFuture(HybridTime.Milliseconds(one.Second.Clock))
                select context.AskAsync(new JournalRequest { Group = one.First.Group, Mark = new() }, token));
            await context.DelayAsync(context.Settings.Tick, token);
        }
    }

    /// <summary>Waits until a table has a base copy for a time, which began after this many clock resets.</summary>
    /// <returns>Null if the table or its point-in-time recovery is gone; its files may still be enough.</returns>
    public async Task<RecoveryWindow?> WaitForCopyAsync(uint table, ulong time, uint resets, CancellationToken token)
    {
        while (true)
        {
            Task replaced = context.Catalog.Replaced;
            RecoveryWindow? window = context.Catalog.Current.Find(table)?.Definition.RecoveryWindow;
            if (window is null || time <= window.OpenGap?.From
                || (window.CopiedAtMs != 0 && window.ClockResets >= resets))
            {
                return window;
            }

            await replaced.WaitAsync(token);
        }
    }
}
