using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Moving;

/// <summary>Gives a restored table the settings of a lost one that the server has not applied. Idempotent.</summary>
internal sealed class RestoredSettings(BackupSession session, TableDefinition lost)
{
    private readonly TargetTable _target = new(session.Client, lost.Name, session.Progress);

    /// <returns>Null if TTL is off.</returns>
    public static string? TtlAttributeOf(TableDefinition table)
        => table.Ttl is { Status: TtlStatus.Enabled or TtlStatus.Enabling } ttl ? ttl.Attribute : null;

    public static string WordOf(StreamView view) => view switch
    {
        StreamView.KeysOnly => "KEYS_ONLY",
        StreamView.NewImage => "NEW_IMAGE",
        StreamView.OldImage => "OLD_IMAGE",
        _ => "NEW_AND_OLD_IMAGES",
    };

    /// <summary>TTL comes last, so that the stream reports the items that it deletes.</summary>
    public async Task ApplyAsync(RestoreJob restore, IReadOnlyList<TableTag> streamTags, CancellationToken token)
    {
        if (restore.AppliedSettings)
        {
            await WaitAsync(restore.Target, token);
            return;
        }

        await _target.WaitAsync(token);
        TableDescription table = await session.Client.DescribeTableAsync(lost.Name, token);
        foreach (UpdateTableRequest update in UpdatesOf(table))
        {
            update.TableName = lost.Name;
            await session.Client.UpdateTableAsync(update, token);
            await _target.WaitAsync(token);
        }

        if (lost.Tags.Count > 0)
        {
            await session.Client.TagAsync(
                table.TableArn, lost.Tags.Select(static tag => KeyValuePair.Create(tag.Key, tag.Value)), token);
        }

        if (lost.Stream is not null && streamTags.Count > 0)
        {
            await session.Client.TagAsync(
                (await session.Client.DescribeTableAsync(lost.Name, token)).LatestStreamArn,
                streamTags.Select(static tag => KeyValuePair.Create(tag.Key, tag.Value)), token);
        }

        if (lost.RecoveryPeriodDays > 0)
        {
            await session.Client.UpdateContinuousBackupsAsync(lost.Name, true, lost.RecoveryPeriodDays, token);
        }

        if (lost.BackupSchedule is { } schedule)
        {
            await session.Admin.SetBackupScheduleAsync(lost.Name, schedule, token);
        }

        if (TtlAttributeOf(lost) is { } attribute
            && (await session.Client.DescribeTimeToLiveAsync(lost.Name, token)).TimeToLiveStatus == "DISABLED")
        {
            await session.Client.UpdateTimeToLiveAsync(lost.Name, attribute, enabled: true, token);
        }
    }

    /// <summary>Waits until the table is usable and PITR has started. Its policy may deny DescribeTable.</summary>
    private async Task WaitAsync(uint id, CancellationToken token)
    {
        bool IsStarting(TableProtection table)
            => table is { RecoveryPeriodDays: > 0, Window: null } && table.TableName == lost.Name;
        while (await session.PollAsync(node => node.ArchiveStatusAsync(token), token) is var status
            && (status.RestoringTables.Contains(id) || status.Tables.Any(IsStarting)))
        {
            if (status.Problem.Length > 0 && !status.RestoringTables.Contains(id))
            {
                throw new AdminException($"Point-in-time recovery has not started. {status.Problem}");
            }

            session.Progress.Show(() => TargetTable.Waiting(lost.Name, lost.GlobalIndexes.Count));
            await session.PauseAsync(token);
        }
    }

    /// <summary>UpdateTable does not accept every combination, so each request changes one setting.</summary>
    private IEnumerable<UpdateTableRequest> UpdatesOf(TableDescription table)
    {
        TableReplica? own = lost.Global?.Replicas.FirstOrDefault(one => one.RegionId == lost.Global.OwnRegion);
        string tableClass = own?.TableClass.Length > 0 ? own.TableClass : lost.TableClass;
        if (tableClass.Length > 0 && table.TableClass.Length == 0)
        {
            yield return new UpdateTableRequest { TableClass = tableClass };
        }

        if (lost.DeletionProtection && !table.DeletionProtectionEnabled)
        {
            yield return new UpdateTableRequest { DeletionProtectionEnabled = true };
        }

        if (lost.Stream is { } stream && table.StreamSpecification is not { StreamEnabled: true })
        {
            string view = WordOf(stream.View);
            yield return new UpdateTableRequest
            {
                StreamSpecification = new StreamSpecification { StreamEnabled = true, StreamViewType = view },
            };
        }
    }
}
