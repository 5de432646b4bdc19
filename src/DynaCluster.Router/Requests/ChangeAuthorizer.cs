using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>Requests the policy and tags of a table's replica from another region.</summary>
/// <returns>Null if the region has no replica, or does not respond.</returns>
public delegate Task<AccessRecord?> ReplicaPolicySource(RegionDefinition region, string table, CancellationToken token);

/// <summary>Authorizes what a change of a table does to its indexes, its stream and its replicas in other regions. It
/// examines the change that the catalog will get, so it covers every operation that can make one.</summary>
internal sealed class ChangeAuthorizer(RouterContext context, RequestAccess access, string name)
{
    private static readonly string[] s_toCreateReplica =
    [
        "CreateTable", "CreateTableReplica", "BatchWriteItem", "DeleteItem", "GetItem", "PutItem", "Query", "Scan",
        "UpdateItem",
    ];

    private readonly TableDefinition _table = context.Catalog.Current.Find(name)?.Definition ?? new() { Name = name };

    private IEnumerable<string> OtherRegions
        => _table.Global?.VisibleOthers().Where(static one => one.IsDestination()).Select(static one => one.Region)
            ?? [];

    /// <summary>Also adds the caller to a replica deletion, which the replica's region authorizes again.</summary>
    public async Task<ApiError?> AuthorizeAsync(CatalogRequest change, CancellationToken token)
    {
        access.Request ??= change.UpdateTable?.Clone(); // for the audit log
        foreach (ReplicaChange replica in change.UpdateTable?.Replicas ?? [])
        {
            replica.Requester = replica.Action == ReplicaAction.Delete ? access.DescribeCaller() : null;
        }

        // The catalog rejects a change that names more regions than there can be.
        ILookup<string, string> actions =
            RemoteActionsOf(change).Distinct().ToLookup(static one => one.Region, static one => one.Action);
        Demand[][] remote = await Task.WhenAll(actions.Select(static one => one.Key)
            .Union(IsShared(change) ? OtherRegions : []).Except([context.Options.Region]).Take(Limits.RegionsMax + 1)
            .Select(region => DemandsInAsync(region, actions[region], change, token)));
        string[] stream = change.UpdateTable?.Stream is { Enabled: false } && _table.Stream is { } ended
            ? [$"/stream/{ended.Label}"]
            : [];
        return access.Authorize(IndexPathsOf(change).Concat(stream)
            .Select(path => Demand.Indirect("UpdateTable", name + path)).Concat(remote.SelectMany(static one => one)));
    }

    /// <summary>Whether the change affects a setting that all replicas share. Any member that is later added to
    /// UpdateTable is treated as shared.</summary>
    private static bool IsShared(CatalogRequest change)
    {
        UpdateTableChange rest = new(change.UpdateTable ?? new()) { Name = "", Stream = null };
        (rest.Consistency, rest.CreateWitness, rest.DeleteWitness) = ("", "", "");
        rest.Replicas.Clear();
        rest.AttributeDefinitions.Clear();
        rest.ClearDeletionProtection();
        rest.ClearDisassociationProtection();
        rest.ClearWarmReadUnits();
        rest.ClearWarmWriteUnits();
        return rest.CalculateSize() > 0 || change.Capacity?.Scaling?.Edits.Any(static edit => edit.IsWrite) == true;
    }

    private static IEnumerable<(string, string)> ActionsIn(string? witness, string[] actions)
        => string.IsNullOrEmpty(witness) ? [] : actions.Select(action => (witness, action));

    private IEnumerable<string> IndexPathsOf(CatalogRequest change)
    {
        UpdateTableChange update = change.UpdateTable ?? new();
        return update.UpdateIndexes.Select(static index => index.Name).Append(update.DeleteIndex)
            .Concat(update.Replicas.SelectMany(static one => one.Replica.Indexes).Select(static index => index.Name))
            .Concat(change.Capacity?.Scaling?.Edits.Select(static edit => edit.Index) ?? [])
            .Intersect(_table.GlobalIndexes.Select(static index => index.Name)).Select(static one => $"/index/{one}");
    }

    private IEnumerable<(string Region, string Action)> RemoteActionsOf(CatalogRequest change) =>
    [
        .. from replica in change.UpdateTable?.Replicas ?? []
           from action in replica.Action switch
           {
               ReplicaAction.Create => s_toCreateReplica,
               ReplicaAction.Delete => ReplicaDeletion.Actions,
               _ => ["UpdateTable"],
           }
           select (replica.Replica.Region, action),
        .. ActionsIn(change.UpdateTable?.CreateWitness, [.. s_toCreateReplica, "CreateGlobalTableWitness"]),
        .. ActionsIn(change.UpdateTable?.DeleteWitness, [.. ReplicaDeletion.Actions, "DeleteGlobalTableWitness"]),
        .. from region in change.UpdateTtl is null ? [] : OtherRegions select (region, "UpdateTimeToLive"),
        .. from edit in change.Capacity?.Scaling?.Edits ?? []
           where edit.Replace is not null
           from region in edit.IsWrite ? OtherRegions : [edit.Region]
           select (region, "UpdateTable"),
    ];

    /// <summary>If the region reports no replica, the local table's tags are used.</summary>
    private async Task<Demand[]> DemandsInAsync(
        string region, IEnumerable<string> actions, CatalogRequest change, CancellationToken token)
    {
        AccessRecord? replica = access.Caller is not null && context.ReplicaPolicies is { } ask
            && !actions.Contains("CreateTable")
            && context.Catalog.Current.Regions.FirstOrDefault(one => one.Name == region) is { } known
            ? await ask(known, name, token)
            : null;
        string arn = $"arn:aws:dynamodb:{region}:{context.Options.Account}:table/{name}";

        // AWS requires no Allow of the replica actions for a witness, which stores no items.
        bool isStrict = context.Options.IsStrict
            && region != change.UpdateTable?.CreateWitness && region != change.UpdateTable?.DeleteWitness;
        IEnumerable<Demand> named = actions.Select(action => new Demand(action, arn)
        {
            NeedsNoAllow = !isStrict || action == "UpdateTable",
            Ignored = isStrict ? IgnoredStatements.None : IgnoredStatements.OnParameters,
            Details = new GivenValues().With(ConditionName.RequestedRegion, region),
        });

        // AWS authorizes shared settings only in the request's region, so only a Deny aimed at this replica applies.
        IEnumerable<Demand> shared = IndexPathsOf(change).Concat(IsShared(change) ? [""] : [])
            .Select(path => Demand.Indirect("UpdateTable", arn + path, _table.Tags));
        replica ??= AccessRules.RulesOf(_table, null);
        return [.. named.Concat(shared).Select(demand => demand with { Remote = replica })];
    }
}
