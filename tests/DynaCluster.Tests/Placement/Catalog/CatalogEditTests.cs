using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Catalog;

public sealed class CatalogEditTests
{
    private const string Account = "000000000000";

    private readonly CatalogEdit _edit = new(static _ => null);

    [Fact]
    public void Every_reader_sees_what_the_edit_has_stored()
    {
        JobId job = JobId.Create(JobKind.Backup, DateTimeOffset.UnixEpoch, new Random(1));
        _edit.Define(new ClusterDefinition { Account = Account });
        _edit.Store(new TableDefinition { Account = Account, Name = "rows" });
        _edit.Store(new StreamDefinition { Account = Account, TableName = "rows", Label = "first" });
        _edit.Store(new Identities { HasPolicies = true });
        _edit.Store([new NodeDefinition()]);
        _edit.Store([new RegionDefinition()]);
        _edit.StoreAbsent([new TableDefinition()]);
        _edit.Store(new GroupPlacement { Group = 1 });
        _edit.Store(new ImportJob { Id = 1 });
        _edit.Store(new RecoveryState { ArchiveId = 5 });
        _edit.Store(new Job { Id = job });
        _edit.Store(AccessKind.User, "ann", new AccessRecord());
        Assert.Multiple(
            () => Assert.NotNull(_edit.FindCluster()),
            () => Assert.NotNull(_edit.FindTable("rows")),
            () => Assert.NotNull(_edit.FindStream("rows", "first")),
            () => Assert.True(_edit.ReadIdentities().HasPolicies),
            () => Assert.NotEqual(new CatalogCounters(), _edit.ReadCounters()),
            () => Assert.Single(_edit.ReadNodes()),
            () => Assert.Single(_edit.ReadRegions()),
            () => Assert.Single(_edit.ReadAbsentTables()),
            () => Assert.NotNull(_edit.FindPlacement(1)),
            () => Assert.NotNull(_edit.FindImport(1)),
            () => Assert.Equal(5UL, _edit.ReadRecovery().ArchiveId),
            () => Assert.NotNull(_edit.FindJob(job)),
            () => Assert.NotNull(_edit.FindAccess(AccessKind.User, "ann")));
    }

    [Fact]
    public void A_record_that_the_edit_has_deleted_is_not_found()
    {
        CatalogEdit edit = new(static _ => ReadOnlyMemory<byte>.Empty); // every key has an empty record
        edit.Remove(new ImportJob { Id = 1 });
        Assert.Equal((false, true), (edit.FindImport(1) is not null, edit.FindImport(2) is not null));
    }

    [Fact]
    public void A_change_to_a_record_is_not_seen_until_it_is_stored()
    {
        RecoveryState state = new() { ArchiveId = 5 };
        _edit.Store(state);
        state.ArchiveId = 6;
        _edit.ReadRecovery().ArchiveId = 7;
        Assert.Equal(5UL, _edit.ReadRecovery().ArchiveId);
    }

    [Fact]
    public void Two_rules_that_change_one_record_keep_both_changes()
    {
        static Outcome<NodeDefinition> Register(CatalogEdit edit, byte number) => NodeRules.RegisterNode(
            edit, new RegisterNodeChange { Node = CatalogBed.Node(number, "b") }, DateTimeOffset.UnixEpoch);

        CatalogBed bed = new(groups: 1);
        bed.Apply(static edit => Register(edit, 2).Error ?? Register(edit, 3));
        Assert.Equal([1UL, 2, 3], bed.Snapshot.Nodes.Keys.Order().ToArray());
    }
}
