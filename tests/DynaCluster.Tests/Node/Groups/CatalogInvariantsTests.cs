using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Groups;

/// <summary>Rules with a bug run on a real sequencer, which must store nothing of their change.</summary>
public sealed class CatalogInvariantsTests
{
    private const uint Owner = 1;
    private const uint Successor = 2;

    [Theory]
    [InlineData(true, Successor, 6, true)]
    [InlineData(true, Successor, 5, false)]
    [InlineData(false, Successor, 5, false)]
    [InlineData(false, Successor, 6, true)] // after a rollback that has lost the seal
    [InlineData(false, Owner, 5, true)]
    [InlineData(false, Owner, 4, false)]
    public void The_epoch_of_an_ownership_never_falls_and_rises_with_the_owner(
        bool isSealed, uint owner, int epoch, bool isAllowed)
    {
        TableDefinition table = Table();
        Ownership old = new() { Epoch = 5, Owner = Owner, Successor = Successor, Sealed = isSealed };
        table.Global = new GlobalTable { OwnRegion = Owner, Ownership = old };
        TableDefinition next = table.Clone();
        next.Global.Ownership = new Ownership { Epoch = (ulong)epoch, Owner = owner };

        AssertChange(edit => edit.Store(table), edit => edit.Store(next), isAllowed);
    }

    [Theory]
    [InlineData(TableStatus.Active, "", false)]
    [InlineData(TableStatus.Creating, "", true)]
    [InlineData(TableStatus.Active, "eu-west-1", true)]
    public void A_protected_table_is_deleted_only_if_it_is_incomplete_or_its_region_rejoins(
        TableStatus status, string peer, bool isAllowed)
    {
        TableDefinition table = new(Table()) { Status = status, DeletionProtection = true };
        AssertChange(
            edit =>
            {
                edit.Define(new ClusterDefinition { RegionStanding = new RegionStanding { Witness = peer } });
                edit.Store(table);
            },
            edit => edit.Store(new TableDefinition(table) { Status = TableStatus.Deleting }),
            isAllowed);
    }

    [Theory]
    [InlineData(TableStatus.Active, false)]
    [InlineData(TableStatus.Deleting, true)]
    public void Only_a_deleted_table_is_removed(TableStatus status, bool isAllowed)
    {
        TableDefinition table = new(Table()) { Status = status };
        AssertChange(edit => edit.Store(table), edit => edit.Remove(table), isAllowed);
    }

    [Theory]
    [InlineData(true, 2, true)]
    [InlineData(true, 1, false)]
    [InlineData(false, 2, false)]
    public void A_placement_loses_only_a_leaving_replica_and_only_in_a_later_epoch(
        bool isLeaving, int epoch, bool isAllowed)
    {
        GroupPlacement placement = Catalogs.Placement(1, (3, 1), (4, 2));
        placement.Replicas[0].Leaving = isLeaving;
        GroupPlacement next = Catalogs.Placement(1, (4, 2));
        next.Epoch = (ulong)epoch;

        AssertChange(edit => edit.Store(placement), edit => edit.Store(next), isAllowed);
    }

    private static TableDefinition Table() => new() { Id = 1, Name = "orders", Status = TableStatus.Active };

    private static void AssertChange(Action<CatalogEdit> prepare, Action<CatalogEdit> change, bool isAllowed)
        => SequencerBed.Run(async bed =>
        {
            using LinkLog log = new(1);
            Task<CatalogAnswer> SubmitAsync(Action<CatalogEdit> rule) => bed.Sequencer.SubmitAsync(new CatalogWrite(
                (edit, _, _) =>
                {
                    rule(edit);
                    return new CatalogResponse();
                },
                1,
                log));

            bed.Log.CommitsAtOnce = true;
            await bed.LeadAsync();
            Assert.Null((await SubmitAsync(prepare)).Error);
            long before = bed.State.Meta.LastEffectIndex;

            CatalogAnswer answer = await SubmitAsync(change);

            Assert.Equal(
                (isAllowed, isAllowed, isAllowed ? 0 : 1),
                (answer.Error is null, bed.State.Meta.LastEffectIndex > before, log.Violations));
        });
}
