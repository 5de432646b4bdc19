using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>
/// Submits catalog changes to group 0's sequencer, and waits until they have taken effect everywhere.
/// </summary>
/// <param name="ttlChangeInterval">Minimum time between two changes of a table's TTL setting.</param>
/// <param name="seedHold">How long a table replica that seeded other regions is protected from deletion.</param>
internal sealed class CatalogAuthority(
    ReplicaTable replicas, CatalogView view, TimeProvider time, TimeSpan ttlChangeInterval, TimeSpan seedHold)
{
    /// <summary>The group whose state is the catalog.</summary>
    public const uint Group = 0;

    private static readonly TimeSpan s_waitMax = TimeSpan.FromMilliseconds(Limits.TableChangeWaitMilliseconds);
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(20);

    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Requests the status of all nodes. Unreachable nodes are left out.</summary>
    public required Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> AskNodesAsync { get; init; }

    public required ILogger Events { get; init; }

    public CatalogAudit Audit { get; } = new(view);

    /// <summary>Whether this node is the catalog's leader and is serving changes.</summary>
    public bool IsLed => replicas.Find(Group) is { IsServing: true };

    /// <summary>
    /// Called when the node stops. Requests that wait for a change to take effect, now or later, get their response at
    /// once, while their connections are still open.
    /// </summary>
    public void EndWaits() => _stopping.TrySetResult();

    /// <summary>
    /// Returns the table as of the change. CreateTable returns when the table is usable, DeleteTable when it is gone,
    /// and UpdateTimeToLive when it has taken effect, or else after a timeout. The response still says CREATING or
    /// DELETING.
    /// </summary>
    public async Task<CatalogResponse> ChangeAsync(CatalogRequest request, CancellationToken token)
    {
        if (view.Current.Map is null)
        {
            // This node can become leader before it has defined the cluster.
            return CatalogResponse.Failed(RequestErrors.NotApplied());
        }

        if (request.ChangeCase == CatalogRequest.ChangeOneofCase.Refresh)
        {
            return await ConfirmAsync(token);
        }

        // The sequencer cannot wait for other nodes, so collect their status first. The rule still sees any node that
        // is removed in the meantime.
        IReadOnlyList<NodeStatus> statuses = request.RemoveNode is { Force: false } ? await AskNodesAsync(token) : [];
        CatalogRule rule = RuleOf(request, statuses);
        bool hasChanged = false;
        TableDefinition? unmerged = null;
        List<CatalogNotice> notices = [];
        void Record(CatalogResponse applied)
        {
            if (hasChanged)
            {
                Audit.Note(request, applied, unmerged);
                notices.ForEach(Log);
            }
        }

        CatalogAnswer answer = await DecideAsync(
            (edit, now, random) =>
            {
                edit.RequestId = request.RequestId;
                unmerged = request.MergeTable?.Theirs is { } theirs ? edit.FindTable(theirs.Name) : null;
                Outcome<CatalogResponse> outcome =
                    TableRules.CheckGuard(edit, request.Guard) is { } stale ? stale : rule(edit, now, random);
                (hasChanged, notices) = (edit.Mutations.Count > 0, edit.Notices);
                return outcome;
            },
            request.CalculateSize(),
            token,
            Record);
        if (answer.Error is { } error)
        {
            return CatalogResponse.Failed(error);
        }

        CatalogResponse response = answer.Response
            ?? throw new InvariantBrokenException("an evaluated change has a response");
        await WaitForEffectAsync(request, response, token);
        response.Revision = view.Current.Revision; // the change was applied before the write completed
        return response;
    }

    private void Log(CatalogNotice notice)
    {
        if (notice is CatalogNotice.ReplicaKept kept)
        {
            Events.ReplicaKept(kept.Table, kept.Reason);
        }
        else if (notice is CatalogNotice.DisassociationFailed failed)
        {
            Events.DisassociationFailed(failed.Table, failed.Region);
        }
        else if (notice is CatalogNotice.HandoverCancelled cancelled)
        {
            Events.HandoverCancelled(cancelled.Table, cancelled.Reason);
        }
        else if (notice is CatalogNotice.MirrorKept mirror)
        {
            Events.MirrorKept(mirror.Table, mirror.Reason);
        }
        else if (notice is CatalogNotice.SettingDiscarded discarded)
        {
            Events.SettingDiscarded(discarded.Table, discarded.Setting, discarded.Reason);
        }
    }

    private async Task WaitForEffectAsync(CatalogRequest request, CatalogResponse response, CancellationToken token)
    {
        switch (request.ChangeCase)
        {
            case CatalogRequest.ChangeOneofCase.CreateTable:
                await WaitAsync(
                    snapshot => snapshot.Find(response.Table.Id) is not { Definition.Status: TableStatus.Creating },
                    token);
                break;
            case CatalogRequest.ChangeOneofCase.UpdateTtl:
                await WaitAsync(
                    snapshot => snapshot.Find(response.Table.Id)?.Definition.ReportedTtlStatus()
                        is not (TtlStatus.Enabling or TtlStatus.Disabling),
                    token);
                break;
            case CatalogRequest.ChangeOneofCase.Kinesis:
                await WaitAsync(
                    snapshot => snapshot.Find(response.Table.Id) is not { } table
                        || !KinesisFacts.IsChanging(table.Definition),
                    token);
                break;
            case CatalogRequest.ChangeOneofCase.TagTable when response.Table?.ConsistentIndexes is not null:
                await WaitAsync(
                    snapshot => snapshot.Find(response.Table.Id)?.Definition.ConsistentIndexes?.Phase
                        is null or ConsistencyPhase.On,
                    token);
                break;
            case CatalogRequest.ChangeOneofCase.DeleteTable:
                await WaitAsync(snapshot => snapshot.Find(response.Table.Id) is null, token);
                break;
        }
    }

    /// <summary>
    /// Returns the catalog's latest revision. If this node still leads after the request has arrived, it has applied
    /// every committed change.
    /// </summary>
    private async Task<CatalogResponse> ConfirmAsync(CancellationToken token)
        => replicas.Find(Group) is { } replica && await replica.ConfirmAsync(token)
            ? new CatalogResponse { Revision = view.Current.Revision }
            : CatalogResponse.Failed(RequestErrors.NotApplied());

    /// <summary>
    /// Submits a change until it is decided, the time limit passes or another node may have become leader. Retrying is
    /// safe, because only a change that was not applied is retried.
    /// </summary>
    public async Task<CatalogAnswer> DecideAsync(
        CatalogRule rule, int bytes, CancellationToken token, Action<CatalogResponse>? onApplied = null)
    {
        long begun = time.GetTimestamp();
        while (true)
        {
            CatalogAnswer answer = await SubmitAsync(new(rule, bytes, Events) { OnApplied = onApplied }, token);
            bool mayServe = replicas.Find(Group) is { } replica && (replica.IsAlone || replica.IsServing);
            if (answer.Error is not { Fate: RequestFate.NotApplied } || !mayServe
                || time.GetElapsedTime(begun) >= s_waitMax)
            {
                return answer;
            }

            await Task.Delay(s_retryPause, time, token);
        }
    }

    private async Task<CatalogAnswer> SubmitAsync(CatalogWrite write, CancellationToken token)
    {
        if (replicas.Find(Group) is not { } replica || !replica.Gate.TryEnter())
        {
            return new CatalogAnswer(RequestErrors.NotApplied(), null);
        }

        try
        {
            return await replica.Sequencer.SubmitAsync(write).WaitAsync(token);
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    private CatalogRule RuleOf(CatalogRequest request, IReadOnlyList<NodeStatus> statuses) => request.ChangeCase switch
    {
        CatalogRequest.ChangeOneofCase.CreateTable => (edit, now, random)
            => OfTable(TableRules.CreateTable(edit, request.CreateTable, now, random)),
        CatalogRequest.ChangeOneofCase.UpdateTable => (edit, now, random)
            => OfTable(TableRules.UpdateTable(edit, request.UpdateTable, now, random, seedHold)),
        CatalogRequest.ChangeOneofCase.UpdateTtl => (edit, now, _)
            => OfTable(TableRules.UpdateTimeToLive(edit, request.UpdateTtl, now, ttlChangeInterval)),
        CatalogRequest.ChangeOneofCase.TagTable when request.TagTable.StreamLabel.Length > 0 => (edit, _, _)
            => TableRules.TagStream(edit, request.TagTable) is { } error ? error : new CatalogResponse(),
        CatalogRequest.ChangeOneofCase.TagTable => (edit, now, _)
            => OfTable(TableRules.TagTable(edit, request.TagTable, now)),
        CatalogRequest.ChangeOneofCase.ProtectTable => (edit, now, random)
            => OfTable(new JobRules(edit, now, random).Protect(request.ProtectTable)),
        CatalogRequest.ChangeOneofCase.DeleteTable => (edit, now, _)
            => OfTable(TableRules.DeleteTable(edit, request.DeleteTable, now, seedHold)),
        CatalogRequest.ChangeOneofCase.MergeTable => (edit, now, random)
            => OfTable(RegionRules.MergeTable(edit, request.MergeTable, now, random)),
        CatalogRequest.ChangeOneofCase.EndDisassociation => (edit, _, _)
            => RegionRules.EndDisassociation(edit, request.EndDisassociation),
        CatalogRequest.ChangeOneofCase.EndDrain => (edit, now, _)
            => OfTable(RegionRules.EndDrain(edit, request.EndDrain, now)),
        CatalogRequest.ChangeOneofCase.Handover => (edit, now, _) => RegionRules.HandOver(edit, request.Handover, now),
        CatalogRequest.ChangeOneofCase.PromoteTable => (edit, _, _)
            => OfTable(RegionRules.PromoteTable(edit, request.PromoteTable)),
        CatalogRequest.ChangeOneofCase.AddRegion => (edit, now, _)
            => OfRegion(RegionRules.AddRegion(edit, request.AddRegion, now)),
        CatalogRequest.ChangeOneofCase.RemoveRegion => (edit, _, _)
            => OfRegion(RegionRules.RemoveRegion(
                edit, request.RemoveRegion, view.Current.Tables.Select(table => table.Definition.Name))),
        CatalogRequest.ChangeOneofCase.Rollback => (edit, now, _)
            => RegionRules.ChangeStanding(edit, request.Rollback, now) is { } error ? error : new CatalogResponse(),
        CatalogRequest.ChangeOneofCase.RegisterNode => (edit, now, _)
            => OfNode(NodeRules.RegisterNode(edit, request.RegisterNode, now)),
        CatalogRequest.ChangeOneofCase.RemoveNode => (edit, now, _)
            => OfNode(NodeRules.RemoveNode(edit, request.RemoveNode, statuses, now)),
        CatalogRequest.ChangeOneofCase.PlaceGroup => (edit, _, _)
            => OfPlacement(NodeRules.PlaceGroup(edit, request.PlaceGroup)),
        CatalogRequest.ChangeOneofCase.RenewReplica => (edit, _, _)
            => OfPlacement(NodeRules.RenewReplica(edit, request.RenewReplica)),
        CatalogRequest.ChangeOneofCase.SettleGroup => (edit, _, _)
            => OfPlacement(NodeRules.SettleGroup(edit, request.SettleGroup)),
        CatalogRequest.ChangeOneofCase.BeginImport => (edit, now, random)
            => OfTable(TableRules.BeginImport(edit, request.BeginImport, now, random)),
        CatalogRequest.ChangeOneofCase.NoteImport => (edit, now, _)
            => OfTable(TableRules.NoteImport(edit, request.NoteImport, now)),
        CatalogRequest.ChangeOneofCase.Identity => (edit, now, random)
            => new AccessRules(edit, now, random).Apply(request.Identity) is { } error ? error : new CatalogResponse(),
        CatalogRequest.ChangeOneofCase.ResourcePolicy => (edit, now, random)
            => OfPolicy(new AccessRules(edit, now, random).ChangeResourcePolicy(request.ResourcePolicy)),
        CatalogRequest.ChangeOneofCase.Capacity => (edit, now, random)
            => CapacityRules.Apply(edit, request.Capacity, now, random),
        CatalogRequest.ChangeOneofCase.Kinesis => (edit, _, _) => OfTable(KinesisRules.Apply(edit, request.Kinesis)),
        CatalogRequest.ChangeOneofCase.Topology => (edit, now, _) => new TaskRules(edit, now).Apply(request.Topology),
        CatalogRequest.ChangeOneofCase.Encryption => (edit, now, _)
            => EncryptionRules.Apply(edit, request.Encryption, now),
        _ => throw new InvariantBrokenException("a change of the catalog is one of the known ones"),
    };

    private static Outcome<CatalogResponse> OfTable(Outcome<TableDefinition> outcome)
        => outcome.Error is { } error ? error : new CatalogResponse { Table = outcome.Value };

    private static Outcome<CatalogResponse> OfPolicy(Outcome<string> outcome)
        => outcome.Error is { } error ? error : new CatalogResponse { PolicyRevision = outcome.Value };

    private static Outcome<CatalogResponse> OfNode(Outcome<NodeDefinition> outcome)
        => outcome.Error is { } error ? error : new CatalogResponse { Node = outcome.Value };

    private static Outcome<CatalogResponse> OfRegion(Outcome<RegionDefinition> outcome)
        => outcome.Error is { } error ? error : new CatalogResponse { Region = outcome.Value };

    private static Outcome<CatalogResponse> OfPlacement(Outcome<GroupPlacement> outcome)
        => outcome.Error is { } error ? error : new CatalogResponse { Placement = outcome.Value };

    private async Task WaitAsync(Func<CatalogSnapshot, bool> done, CancellationToken token)
    {
        long begun = time.GetTimestamp();
        while (true)
        {
            Task replaced = view.Replaced;
            TimeSpan left = s_waitMax - time.GetElapsedTime(begun);
            if (done(view.Current) || left <= TimeSpan.Zero || _stopping.Task.IsCompleted)
            {
                return;
            }

            try
            {
                await Task.WhenAny(replaced, _stopping.Task.OnContext()).WaitAsync(left, time, token);
            }
            catch (TimeoutException)
            {
                return;
            }
        }
    }
}
