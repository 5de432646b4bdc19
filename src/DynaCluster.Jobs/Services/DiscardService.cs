using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Journals;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Serves `dyna changes discard`, which it passes on to every group, or to the catalog.</summary>
internal sealed class DiscardService(JobContext context)
{
    public Task<DiscardChangesResponse> DiscardAsync(DiscardChangesRequest request, CancellationToken token)
        => BackupsService.TryAsync(
            async () =>
            {
                await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token);
                DiscardRequest each = Prepare(request, context.Catalog.Current);
                if (request.Consumer == ChangeConsumer.Replica)
                {
                    return await GiveUpReplicaAsync(request, token);
                }

                Outcome<(uint Group, DiscardResponse Response)[]> all = await context.Partitions.AskAllAsync(
                    (group, epoch) => new DiscardRequest(each) { Group = group, RangeEpoch = epoch }, token);
                if (all.Error is null && request.Consumer == ChangeConsumer.Journal)
                {
                    await ListGapsAsync(token);
                }

                if (all.Error is null && request.Consumer == ChangeConsumer.Kinesis
                    && context.Catalog.Current.Find(request.TableName) is null
                    && !all.Value.Any(static one => one.Response.HasDiscarded))
                {
                    throw new ApiException(ApiErrors.Validation(
                        $"No table or waiting changes have the name {request.TableName}. Check the name."));
                }

                return all.Error is { } error
                    ? new DiscardChangesResponse
                    {
                        Refusal = "Not every group has confirmed the request. Check that `dyna status` shows a leader "
                            + $"of this version for each group, and run the command again. {error.Message}",
                    }
                    : new DiscardChangesResponse { Groups = (uint)all.Value.Count(one => one.Response.HasDiscarded) };
            },
            static refusal => new DiscardChangesResponse { Refusal = refusal });

    /// <summary>Until the windows list the gap, its times would be shown as restorable.</summary>
    private async Task ListGapsAsync(CancellationToken token)
    {
        (uint, JournalResponse Response)[] all = await context.WithDeadlineAsync(
            async deadline => await context.Partitions.AskAllAsync(
                static (group, epoch) => JournalRequest.StatusOf(group, epoch), deadline),
            token);
        foreach (TableEntry table in context.Catalog.Current.Tables.Protected)
        {
            if (JournalGaps.FindUnlisted(table.Definition, all.Select(static one => one.Response.State)) is { } gap)
            {
                await context.AskCatalogAsync(new JobRequest { Window = gap }, token);
            }
        }
    }

    private async Task<DiscardChangesResponse> GiveUpReplicaAsync(
        DiscardChangesRequest request, CancellationToken token)
    {
        EndDrainChange end = new() { Table = request.TableName, Region = request.Region };
        end.Region = request.Region.Length > 0 ? request.Region : context.Catalog.Current.Cluster.Region;
        await context.WithDeadlineAsync(
            deadline => context.Partitions.ChangeCatalogAsync(new CatalogRequest { EndDrain = end }, deadline), token);
        return new DiscardChangesResponse();
    }

    private static DiscardRequest Prepare(DiscardChangesRequest request, CatalogSnapshot catalog)
    {
        DiscardRequest each = new()
        {
            Consumer = request.Consumer,
            TableName = request.TableName,
            KeptMs = request.KeptMs,
            Tables =
            {
                catalog.Streams.Where(stream => stream.TableName == request.TableName)
                    .Select(static stream => stream.Table).Distinct(),
            },
        };
        string? problem = request switch
        {
            { Consumer: < ChangeConsumer.Journal or > ChangeConsumer.Replica } => "The consumer is unknown.",
            { Consumer: ChangeConsumer.Journal, TableName.Length: > 0 }
                => "All tables share the journal, so name none.",
            { Consumer: not ChangeConsumer.Journal, TableName: "" } => "Name the table.",
            { Consumer: not ChangeConsumer.Stream, KeptMs: not 0 } => "Only a stream can keep its younger records.",
            { Consumer: not ChangeConsumer.Replica, Region.Length: > 0 } => "Only a replica has a region.",
            { KeptMs: < 0 or > StreamRetention.HoursMax * TimeSpan.MillisecondsPerHour }
                => $"A stream keeps its records for at most {StreamRetention.HoursMax} hours.",
            { Consumer: ChangeConsumer.Stream } when each.Tables.Count == 0
                => $"No table named {request.TableName} has a stream. Check the name.",
            _ => null,
        };
        return problem is null ? each : throw new ApiException(ApiErrors.Validation(problem));
    }
}
