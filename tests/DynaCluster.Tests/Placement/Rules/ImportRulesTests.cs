using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class ImportRulesTests
{
    private static readonly DateTimeOffset s_now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly CatalogEdit _edit = new(static _ => default(ReadOnlyMemory<byte>?));
    private readonly Random _random = new(1);

    public ImportRulesTests() => NodeRules.DefineCluster(
        _edit, ClusterDefinitions.Create(Guid.Empty, "us-east-1", "000000000000", 4, s_now), first: null);

    [Fact]
    public void The_last_note_ends_the_import_and_the_loading_of_its_table()
    {
        Begin("orders");
        End(job: 1, failureCode: "");
        Assert.Equal(
            (s_now.ToUnixTimeMilliseconds(), false),
            (_edit.FindImport(1)?.EndedAtMs, _edit.FindTable("orders")?.Loading));
    }

    [Fact]
    public void A_late_note_does_not_change_the_outcome_of_an_import()
    {
        Begin("orders");
        End(job: 1, failureCode: "");
        End(job: 1, failureCode: "Late");
        Assert.Equal("", _edit.FindImport(1)?.FailureCode);
    }

    [Fact]
    public void An_import_whose_table_is_deleted_cannot_complete()
    {
        Begin("orders");
        TableRules.DeleteTable(_edit, new DeleteTableChange { Name = "orders" }, s_now, GroupSettings.DefaultSeedHold);
        Assert.Equal(ApiErrors.LoadEnded, End(job: 1, failureCode: ""));
        Assert.Equal(TableStatus.Deleting, _edit.FindTable("orders")?.Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_import_above_the_limit_replaces_the_oldest_record_only_if_that_import_has_ended(bool hasEnded)
    {
        for (int number = 1; number <= Limits.ImportJobsMax; number++)
        {
            Assert.Null(Begin($"table-{number}"));
        }

        if (hasEnded)
        {
            End(job: 1, failureCode: "");
        }

        ApiError? error = Begin("orders");

        Assert.Equal(
            (hasEnded, hasEnded, false), (error is null, _edit.FindImport(1) is null, _edit.FindImport(2) is null));
    }

    private ApiError? Begin(string table) => TableRules.BeginImport(
        _edit, new BeginImportChange { Job = new ImportJob(), Draft = NodeItems.Draft(table) }, s_now, _random).Error;

    private ApiError? End(uint job, string failureCode) => TableRules.NoteImport(
        _edit, new ImportNote { Job = job, Ends = true, FailureCode = failureCode }, s_now).Error;
}
