using System.Globalization;
using DynaCluster.Doctor;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Grpc.Core;

namespace DynaCluster.Router.Http;

/// <summary>Runs the checks of `dyna doctor` for the console. It needs the permissions of the calls that dyna makes.
/// </summary>
/// <param name="regions">Null unless this node is a replicator.</param>
internal sealed class ExamineClusterOperation(
    Admin.AdminBase cluster, Backups.BackupsBase backups, RegionAdmin.RegionAdminBase? regions, TimeProvider time)
    : MessageOperation<ExamineClusterInput, ExamineClusterOutput>(Rights.OperatorPrefix + "ExamineCluster")
{
    private const string Unchecked = "The backups were not checked";

    private static readonly string[] s_actions =
        ["InspectNodes", "ClusterStatus", "ArchiveStatus", "ListJobs", "RegionStatus"];

    protected override IEnumerable<Demand> DemandsOf(ExamineClusterInput request)
        => s_actions.Select(static action => new Demand($"dynacluster:{action}", "*"));

    protected override async ValueTask<Outcome<ExamineClusterOutput>> ActAsync(
        ExamineClusterInput request, RequestAccess access, CancellationToken token)
    {
        BridgedCall call = new(Name, token);
        call.SetOrigin(access.Origin);
        call.SetTableFilter(access.MaySee);
        ClusterStatusResponse status = await cluster.ClusterStatus(new ClusterStatusRequest(), call);
        bool hasReplicator =
            status.Nodes.Any(static node => node.Definition is { State: NodeState.Active, Replicator: true });
        ClusterFacts facts = new(status, await cluster.InspectNodes(new InspectNodesRequest(), call))
        {
            BackupProblems = status.Groups.Any(static group => group.LeaderNode == 0)
                ? [$"{Unchecked}, because a group has no leader."]
                : await CheckBackupsAsync(call),
            Regions = regions is null ? new() : await regions.RegionStatus(new() { ChecksPromotions = true }, call),
            RegionsProblem = regions is null && hasReplicator ? "this node lacks the role replicator." : null,
        };
        return new ExamineClusterOutput { Findings = { facts.Examine(time).Select(ToMessage) } };
    }

    private static ClusterFinding ToMessage(Finding finding) => new()
    {
        Check = finding.Check,
        Problem = finding.Problem,
        Remedy = finding.Remedy,
        IsAdvice = finding.IsAdvice,
        Nodes = { finding.Nodes.Select(static node => node.ToString(CultureInfo.InvariantCulture)) },
        Tables = { finding.Tables },
    };

    private async Task<List<string>> CheckBackupsAsync(ServerCallContext call)
    {
        ArchiveStatusResponse archive = await backups.ArchiveStatus(new ArchiveStatusRequest(), call);
        string refusal = archive.Refusal;
        List<Job> jobs = [];
        JobQuery query = new() { Id = new JobId { Kind = JobKind.Backup }, Limit = Limits.JobPageMax };
        for (bool hasMore = archive.Timeline.Length > 0; hasMore && refusal.Length == 0;)
        {
            JobsResponse page = await backups.ListJobs(query, call);
            jobs.AddRange(page.Jobs);
            (refusal, hasMore, query.Id) = (page.Refusal, page.Jobs.Count > 0, page.Jobs.LastOrDefault()?.Id);
        }

        return refusal.Length > 0 ? [$"{Unchecked}: {refusal}"] : BackupHealth.ReportedProblems(archive, jobs);
    }
}
