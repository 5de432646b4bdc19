using CsCheck;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>Three regions change the same table at will, hear of each other late, doubled and in any order, and have
/// clocks that differ.</summary>
public sealed class GlobalTableMergingTests
{
    private static readonly string[] s_names = ["ap", "eu", "us"];
    private static readonly string[] s_attributes = ["a", "b"];

    private static readonly Gen<(int Region, int Act, int Choice)[]> s_steps =
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, 11], Gen.Int[0, 1000]).Array[1, 60];

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void All_regions_end_with_the_same() => s_steps.Sample(
        steps =>
        {
            foreach (RegionCatalog[] replicas in TablesOf(Play(steps)))
            {
                Assert.Single(replicas.Select(region => ViewOf(region.Table!)).Distinct()); // they have it
            }
        },
        iter: 300);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void A_region_has_the_table_if_the_others_say_so() => s_steps.Sample(
        steps =>
        {
            foreach (RegionCatalog[] replicas in TablesOf(Play(steps)))
            {
                GlobalTable said = replicas[0].Table!.Global; // it has it
                Assert.Equal(
                    replicas.Select(region => region.Name),
                    said.Replicas.Where(GlobalTables.IsDestination).Select(replica => replica.Region));
            }
        },
        iter: 300);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void What_is_known_changes_nothing() => s_steps.Sample(
        steps =>
        {
            RegionCatalog[] regions = Play(steps);
            TableDefinition?[] before = [.. regions.Select(region => region.Table)];
            RegionCatalog.Meet(regions);
            Assert.Equal(before, regions.Select(region => region.Table));
        },
        iter: 300);

    // Regions that had each other's tables deleted go on with tables of their own.
    private static IEnumerable<RegionCatalog[]> TablesOf(RegionCatalog[] regions) => regions
        .Where(region => region.Table is { Global: not null })
        .GroupBy(region => region.Table!.Global.Id, (_, same) => same.ToArray()); // it was looked at

    private static RegionCatalog[] Play((int Region, int Act, int Choice)[] steps)
    {
        RegionCatalog[] regions = RegionCatalog.MakeGlobal(TimeSpan.Zero, s_names);
        List<TableDefinition> said = [];
        foreach ((int at, int act, int choice) in steps)
        {
            RegionCatalog region = regions[at];
            region.Now += TimeSpan.FromMilliseconds(choice % 3); // so that regions change something at the same time
            said.AddRange(region.News);
            Do(region, act, choice, said);
            region.Settle();
        }

        RegionCatalog.MeetAndCopy(regions);
        return regions;
    }

    private static void Do(RegionCatalog region, int act, int choice, List<TableDefinition> said)
    {
        string other = s_names[choice % s_names.Length];
        string attribute = s_attributes[choice % s_attributes.Length];
        switch (act)
        {
            case 0 or 1:
                region.AddReplica(other);
                break;
            case 2:
                region.DeleteReplica(other);
                break;
            case 3:
                region.AddIndex(attribute);
                break;
            case 4:
                region.Update(new UpdateTableChange { DeleteIndex = attribute });
                break;
            case 5:
                region.Expire(attribute, enabled: choice % 3 > 0);
                break;
            case 6:
                region.Update(new UpdateTableChange { MaxReadRequestUnits = choice + 1 });
                break;
            case 7:
                region.Replica(
                    ReplicaAction.Update, new TableReplica { Region = other, MaxReadRequestUnits = choice + 1 });
                break;
            case 8 when choice % 5 == 0:
                region.Delete();
                break;
            default:
                region.Hear(said.Skip(choice % Math.Max(1, said.Count)).Take(3), copied: choice % 2 > 0 ? s_names : []);
                break;
        }
    }

    private static string ViewOf(TableDefinition table)
    {
        TableDefinition view = new()
        {
            MaxReadRequestUnits = table.MaxReadRequestUnits,
            Ttl = new TableTtl { Attribute = SharedSettings.ExpiryAttribute(table) ?? "" },
            Global = table.Global.Clone(),
        };
        view.Global.OwnRegion = 0;
        view.GlobalIndexes.Add(table.GlobalIndexes.Select(SharedSettings.ShapeOf)
            .OrderBy(index => index.Name, StringComparer.Ordinal));
        return view.ToString();
    }
}
