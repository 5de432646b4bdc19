using System.Text.RegularExpressions;
using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Timelines;

/// <summary>Reports to the catalog which archive this storage node sees. The catalog's leader creates the archive of a
/// cluster that has never used one.</summary>
internal sealed partial class ArchiveMonitor(JobContext context, ClusterArchive archive)
{
    public const string NoArchiveOption = "it was started without --archive";

    private const int HealthyPauseTicks = 30;

    /// <summary>The last report that this node sent, which its own copy of the catalog may not show for a long time.
    /// It is empty while the outcome is unknown.</summary>
    private ArchiveReport? _sent;

    [GeneratedRegex(@"\.[0-9a-f]{8}\.partial")]
    private static partial Regex TemporarySuffix { get; }

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Nodes.GetValueOrDefault(context.Node) is { Storage: true }
            ? [new JobTask("archive check", context.Node, RunAsync)]
            : [];

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            ArchiveReport? before = RecoveryFacts.ReportOf(context.Catalog.Current.Recovery, context.Node);
            string? writes = archive.WriteProblem;
            ArchiveReport report = await CheckAsync(before, token);
            if (!report.Equals(before) || !report.Equals(_sent ?? before))
            {
                if (report.Problem.Length > 0 && context.Catalog.Current.Recovery.ArchiveId != 0)
                {
                    context.Log.ArchiveUnusable(archive.Location, report.Problem);
                }

                _sent = new ArchiveReport();
                await context.AskCatalogAsync(new JobRequest { Report = report }, token);
                _sent = report;
            }

            int ticks = report.ArchiveId == 0 ? 1 : HealthyPauseTicks;
            do
            {
                await context.DelayAsync(context.Settings.Tick, token);
            }
            while (--ticks > 0 && archive.WriteProblem == writes);
        }
    }

    private async Task<ArchiveReport> CheckAsync(ArchiveReport? before, CancellationToken token)
    {
        ArchiveReport report = new() { Node = context.Node };
        try
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            bool isAlone = RecoveryFacts.StorageNodes(catalog.Nodes.Values).Count() == 1;
            report.ArchiveId = await archive.ReadIdAsync(token);
            if (report.ArchiveId == 0 && catalog.Recovery.ArchiveId == 0 && context.Cluster.Leads(0)
                && (context.IsArchiveNamed || isAlone))
            {
                await ArchiveIdentity.WriteAsync(
                    context.Store, (ulong)context.NewRandom().NextInt64(1, long.MaxValue), token);
                report.ArchiveId = await archive.ReadIdAsync(token);
            }

            if (report.ArchiveId != 0)
            {
                report.Problem = archive.WriteProblem ?? "";
            }
            else if (context.IsArchiveNamed || isAlone)
            {
                report.Problem = $"it finds no {ArchiveIdentity.FileName} in {archive.Location}";
            }
            else
            {
                (report.Problem, report.ProblemCode) = (NoArchiveOption, (uint)ErrorCode.NoArchiveOption);
            }
        }
        catch (IOException failure)
        {
            // A message that differs each time would change the catalog with every check.
            (report.ArchiveId, report.Problem) = (before?.ArchiveId ?? 0, TemporarySuffix.Replace(failure.Message, ""));
        }

        return report;
    }
}
