using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Node.Recovery;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Mutants that give wrong restores. They change what the groups respond to the jobs.</summary>
public static class BackupMutants
{
    /// <summary>The resolved time is read from the archiving node's clock, and is not in the log.</summary>
    public static NodeForms ResolvesFromMemory(NodeForms forms) => Forge(forms, static jobs => Resolving(
        jobs, marker => marker.Resolved < marker.Time ? marker.Resolved : HybridTime.Of(jobs.Time.GetUtcNow())));

    /// <summary>The resolved time ignores transactions that are prepared.</summary>
    public static NodeForms ResolvesPastTransactions(NodeForms forms)
        => Forge(forms, static jobs => Resolving(jobs, static marker => marker.Time));

    /// <summary>A change counts at the time of its log entry.</summary>
    public static NodeForms CommitsAtEntryTime(NodeForms forms) => Forge(forms, static jobs => new ForgedMessages(
        jobs.Channel,
        static _ => null,
        static answer =>
        {
            foreach (JournalChange change in (answer as JournalResponse)?.Changes ?? [])
            {
                ChangeRecord record = new(change.Record.Span);
                ChangeHead head = new(record.Flags, record.SchemaVersion, record.Stamp)
                {
                    CommitTime = record.CommittedAt,
                };
                change.Record = ByteString.CopyFrom(
                    ChangeRecord.Write(head, record.First.Encoded, record.NewImage.Encoded));
            }
        }));

    /// <summary>A replica serves the pages of a data file although it has not reached the job's marker.</summary>
    public static NodeForms CopiesFromLaggingFollower(NodeForms forms) => Forge(forms, static jobs =>
        new ForgedMessages(
            jobs.Channel,
            request =>
            {
                if (request is not ItemPageRequest page || jobs.Cluster.FurthestBehind(page.Group) is not { } life)
                {
                    return null;
                }

                using PartitionState state = new(page.Group, life.Engines[page.Group].Copy(), jobs.Time, faults: null);
                return ItemPageRead.Read(state, page);
            },
            static _ => { }));

    /// <summary>A group gives up the changes that wait for the archive as soon as a disk is low.</summary>
    public static NodeForms DiscardsOnLowDisk(NodeForms forms) => Forge(forms, static jobs => new ForgedMessages(
        jobs.Channel,
        request =>
        {
            if (request is JournalRequest { IsBrief: true } && jobs.Cluster.Nodes.Any(static node => node.IsDiskLow))
            {
                _ = jobs.Channel.SendAsync(
                    new DiscardRequest { Group = request.Group, Consumer = ChangeConsumer.Journal }, default).AsTask();
            }

            return null;
        },
        static _ => { }));

    /// <summary>A rewind leaves every item alone whose version timestamp is after the window.</summary>
    public static NodeForms RewindsByWindowEnd(NodeForms forms)
        => Rewinding(forms, static request => request.Items.ToList().ForEach(static item => item.Stamp = 0));

    /// <summary>A rewind compares only the images, and so undoes a later put of the same item.</summary>
    public static NodeForms RewindsWithoutGuard(NodeForms forms)
        => Rewinding(forms, static request => request.WindowEnd = ulong.MaxValue);

    /// <summary>A rewind of attributes compares only their values, and so undoes a change that was changed back.
    /// </summary>
    public static NodeForms RewindsWithoutMarks(NodeForms forms) => Rewinding(
        forms with { AimsRewinds = true },
        static request => request.WindowEnd = request.Items.Any(IsOnlyValue) ? ulong.MaxValue : request.WindowEnd);

    /// <summary>The images of an aimed round have only the keys and the value.</summary>
    private static bool IsOnlyValue(RewindItem item)
        => !item.Expected.IsEmpty && new MapView(item.Expected.Span).Count == 3;

    private static NodeForms Rewinding(NodeForms forms, Action<RewindRequest> change) => Forge(
        forms with { HasRewinds = true },
        jobs => new ForgedMessages(
            jobs.Channel,
            request =>
            {
                if (request is RewindRequest rewind)
                {
                    change(rewind);
                }

                return null;
            },
            static _ => { }));

    private static ForgedMessages Resolving(JobChannel jobs, Func<JournalMarker, ulong> resolved) => new(
        jobs.Channel,
        static _ => null,
        answer =>
        {
            if (answer is JournalResponse { State: not null, Marker: null } status)
            {
                status.State = status.State.Clone(); // the group shares it
                foreach (JournalMarker next in status.State.Pending)
                {
                    next.Resolved = Math.Max(next.Resolved, resolved(next));
                }
            }
        });

    private static NodeForms Forge(NodeForms forms, Func<JobChannel, IPartitionChannel> through)
        => forms.WithBackups() with { Backups = new BackupForms { Through = through } };
}
