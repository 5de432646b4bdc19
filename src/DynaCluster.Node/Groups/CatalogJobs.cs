using System.Text.Json.Nodes;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Groups;

/// <summary>Serves job requests on the catalog's leader.</summary>
internal static class CatalogJobs
{
    /// <param name="replica">The replica of group 0, whose gate the caller has entered.</param>
    public static async Task<JobResponse> AnswerAsync(
        GroupReplica replica, CatalogView view, JobRequest request, CatalogAudit audit, CancellationToken token)
    {
        if (view.Current.Map is null || (request.Query is not null && !await replica.ConfirmAsync(token)))
        {
            return new JobResponse { Error = RequestErrors.NotApplied() };
        }

        if (request.Query is { } query)
        {
            JobResponse found = await replica.Core.Reads.RunAsync(0, () => JobRecords.Query(replica.State, query));
            found.Revision = view.Current.Revision;
            return found;
        }

        JobResponse response = new();
        CatalogWrite write = new(
            (edit, now, random) =>
            {
                Outcome<JobResponse> outcome = new JobRules(edit, now, random).Apply(request);
                response = outcome.Error is null ? outcome.Value : response;
                return outcome.Error is { } error ? error : new CatalogResponse();
            },
            request.CalculateSize(), replica.Core.Events);
        if ((await replica.Sequencer.SubmitAsync(write).WaitAsync(token)).Error is { } failure)
        {
            return new JobResponse { Error = failure };
        }

        if (request.Begin?.Job.Origin is { } origin && response.Job is { } job)
        {
            JsonObject made = new() { ["id"] = job.Id.Name, ["tableName"] = job.Restore?.TargetName ?? job.Table.Name };
            audit.Note(origin, "dynamodb", job.Table.Name, made.ToJsonString());
        }

        response.Revision = view.Current.Revision; // the change was applied before the write completed
        return response;
    }
}
