namespace DynaCluster.Node.Groups;

/// <summary>
/// Makes a GSI read reflect every write acknowledged before it, if this node is the only voter of all groups. Test
/// suites written for DynamoDB Local rely on this.
/// </summary>
internal static class IndexCatchUp
{
    /// <summary>The longest time that a GSI read on a single node waits for earlier writes.</summary>
    private static readonly TimeSpan s_indexReadWait = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_startPause = TimeSpan.FromMilliseconds(5);

    /// <summary>Completes when the table's indexes have all changes that are applied now, or after
    /// <see cref="s_indexReadWait"/>.</summary>
    public static async ValueTask WaitAsync(
        ReplicaTable replicas, uint table, TimeProvider time, CancellationToken token)
    {
        List<(GroupReplica Source, long Applied)>? lagging = null;
        foreach (GroupReplica source in replicas.Unordered)
        {
            long applied = source.State.AppliedIndex;
            if (source.IsAlone && NextProgress(source, table, applied) is not null)
            {
                (lagging ??= []).Add((source, applied));
            }
        }

        if (lagging is null)
        {
            return;
        }

        using CancellationTokenSource deadline = new(s_indexReadWait, time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, token);
        try
        {
            foreach ((GroupReplica source, long applied) in lagging)
            {
                while (NextProgress(source, table, applied) is { } progress)
                {
                    await progress.WaitAsync(linked.Token);
                }
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // The index is far behind, so the read returns its current contents.
        }
    }

    /// <returns>Null if there is nothing to wait for.</returns>
    private static Task? NextProgress(GroupReplica source, uint table, long applied)
    {
        if (!source.Gate.TryEnter())
        {
            return null;
        }

        try
        {
            if (source.FindSchema(table) is not { HasIndexEntries: true }
                || source.Consumers?.HasDelivered(table, applied) == true)
            {
                return null;
            }

            if (source.Consumers?.ShippingOf(table) is not { } shipping)
            {
                return Task.Delay(s_startPause, source.Core.Time); // the leadership or the shipping is just beginning
            }

            Task moved = shipping.NextProgress;
            return shipping.ConfirmedIndex >= applied ? null
                : source.Consumers.ShippingOf(table) == shipping ? moved
                : Task.CompletedTask;
        }
        finally
        {
            source.Gate.Exit();
        }
    }
}
