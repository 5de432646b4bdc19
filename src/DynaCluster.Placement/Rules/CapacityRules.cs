using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The catalog's rules for every <see cref="CapacityChange"/>.</summary>
public static class CapacityRules
{
    public static Outcome<CatalogResponse> Apply(
        CatalogEdit edit, CapacityChange change, DateTimeOffset now, Random random)
    {
        switch (change.ChangeCase)
        {
            case CapacityChange.ChangeOneofCase.Mode:
                edit.Define(new ClusterDefinition(edit.FindCluster()) { Throughput = change.Mode });
                break;
            case CapacityChange.ChangeOneofCase.Booking:
                UsageRules.Book(edit, change.Booking);
                break;
            case CapacityChange.ChangeOneofCase.Samples:
                UsageRules.Sample(edit, change.Samples);
                break;
            case CapacityChange.ChangeOneofCase.Trim:
                UsageRules.Trim(edit, change.Trim);
                break;
            default:
                return ChangeTable(edit, change, now, random);
        }

        return new CatalogResponse();
    }

    private static Outcome<CatalogResponse> ChangeTable(
        CatalogEdit edit, CapacityChange change, DateTimeOffset now, Random random)
    {
        if (edit.FindTable(change.Table) is not { Status: not TableStatus.Deleting } table
            || (change.TableId != 0 && change.TableId != table.Id))
        {
            return ApiErrors.TableNotFound(change.Table);
        }

        TableDefinition before = table.Clone();
        if (Change(table, change, new ScalingRules(edit, now, random), now) is { } error)
        {
            return error;
        }

        UnitChanges.KeepWarm(before, table);
        SharedSettings.Stamp(before, table, now);
        ReplicaScaling.Publish(table, now);
        if (!table.Equals(before) || edit.RequestId != 0)
        {
            edit.Store(table);
        }

        return new CatalogResponse { Table = table };
    }

    private static ApiError? Change(
        TableDefinition table, CapacityChange change, ScalingRules scaling, DateTimeOffset now)
    {
        switch (change.ChangeCase)
        {
            case CapacityChange.ChangeOneofCase.Scaling:
                return scaling.Edit(table, change.Scaling);
            case CapacityChange.ChangeOneofCase.Insights:
                return SetInsights(table, change.Insights, now);
            case CapacityChange.ChangeOneofCase.Scale:
                scaling.Scale(table, change.Scale);
                return null;
            case CapacityChange.ChangeOneofCase.Firing:
                scaling.Fire(table, change.Firing);
                return null;
            case CapacityChange.ChangeOneofCase.Proposal:
                if (table.Global is not null && CapacityResource.Find(table, change.Proposal.Resource) is { } resource)
                {
                    ReplicaScaling.Propose(resource, change.Proposal.ToUnits, now);
                }

                return null;
            case CapacityChange.ChangeOneofCase.Warm:
                CapacityResource.Find(table, change.Warm.Resource)
                    ?.RaiseWarmUnits(change.Warm.ReadUnits, change.Warm.WriteUnits);
                return null;
            default:
                throw new InvariantBrokenException("a change of capacity is one of the known ones");
        }
    }

    private static ApiError? SetInsights(TableDefinition table, InsightsChange change, DateTimeOffset now)
    {
        if (CapacityResource.Find(table, change.Index) is not { } resource)
        {
            return ApiErrors.InsightsIndexMissing(table.Name, change.Index);
        }

        if (change.IsEnabled
            && (table.Status == TableStatus.Creating || resource.Index?.Status == IndexStatus.Creating))
        {
            return ApiErrors.InsightsNeedActiveTable;
        }

        InsightsSetting? known = resource.State.Insights;
        if ((known?.IsEnabled ?? false) != change.IsEnabled
            || (change.IsEnabled && known?.IsThrottledOnly != change.IsThrottledOnly))
        {
            resource.EditState().Insights = new InsightsSetting
            {
                IsEnabled = change.IsEnabled,
                IsThrottledOnly = change.IsEnabled ? change.IsThrottledOnly : known?.IsThrottledOnly ?? false,
                ChangedAtMs = now.ToUnixTimeMilliseconds(),
            };
        }

        return null;
    }
}
