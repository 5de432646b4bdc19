using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>Records of this version have a code, and those of older versions only a text.</summary>
public sealed class StoredErrorCodeTests
{
    [Theory]
    [InlineData(ErrorCode.ArchiveItemsDiffer, "reworded", true)]
    [InlineData(ErrorCode.None, "The archive gives other items than the table has in group 1.", true)]
    [InlineData(ErrorCode.None, "a file is damaged", false)]
    public void Only_differing_items_shorten_the_recovery_window(ErrorCode code, string mismatch, bool isShortened)
    {
        Job job = new()
        {
            Id = JobId.Create(JobKind.BaseCopy, DateTimeOffset.UnixEpoch, new Random(1)),
            Phase = JobPhase.Comparing,
            Table = new() { Id = 1, Name = "rows", RecoveryWindow = new() { Since = 1 } },
            Time = 2,
            BaseCopy = new() { Compares = true },
            Parts = { new JobPart { Mismatch = mismatch, MismatchCode = (uint)code } },
        };
        CatalogEdit edit = new(static _ => null);
        edit.Define(new ClusterDefinition());
        edit.Store(job.Table);
        edit.Store(job);
        edit.Store(new RecoveryState { OpenJobs = { job.Id } });

        JobNote completed = new() { Id = job.Id, Phase = job.Phase, Next = new() { Phase = JobPhase.Completed } };
        new JobRules(edit, DateTimeOffset.FromUnixTimeMilliseconds(9), new Random(1))
            .Apply(new JobRequest { Note = completed });
        Assert.Equal(isShortened ? 2UL : 1UL, edit.FindTable("rows")?.RecoveryWindow.Since);
        Assert.Equal(isShortened ? 9 : 0, edit.FindTable("rows")?.RecoveryWindow.DifferedAtMs);
    }

    [Theory]
    [InlineData(ErrorCode.NoArchiveOption, "reworded", false)]
    [InlineData(ErrorCode.None, "it was started without --archive", false)]
    [InlineData(ErrorCode.None, "the bucket is unreachable", true)]
    public void Only_a_node_without_the_option_certainly_has_no_archive(ErrorCode code, string problem, bool mayHave)
    {
        ArchiveReport report = new() { Node = 1, Problem = problem, ProblemCode = (uint)code };
        CatalogSnapshot catalog = new CatalogBed(groups: 1).Snapshot with { Recovery = new() { Reports = { report } } };
        Assert.Equal(mayHave, catalog.MayHaveArchive());
    }
}
