using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>Regions change shared settings while they cannot reach each other.</summary>
public sealed class ConcurrentSettingsTests
{
    private readonly RegionCatalog[] _regions = RegionCatalog.MakeGlobal(TimeSpan.Zero, "us", "eu", "ap");

    private RegionCatalog Us => _regions[0];

    private RegionCatalog Eu => _regions[1];

    [Fact]
    public void Of_two_types_for_an_attribute_the_later_one_stays_and_the_other_is_logged()
    {
        Us.AddIndex("a");
        Eu.Now += TimeSpan.FromSeconds(1);
        Eu.AddIndex("a", KeyType.Number);
        RegionCatalog.Meet(_regions);
        Assert.All(_regions, region => Assert.Equal("a-Number", Assert.Single(region.Table!.GlobalIndexes).Name));
        Assert.Equal(["index/a"], DiscardedIn(Us));
    }

    [Fact]
    public void An_index_that_missed_the_switch_to_provisioned_units_gets_those_of_its_table()
    {
        Us.Provision(7);
        Eu.AddIndex("a");
        RegionCatalog.Meet(_regions);
        Assert.All(_regions, region => Assert.Equal(7, region.Table!.GlobalIndexes[0].WriteCapacityUnits));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_change_is_logged_as_discarded_only_if_the_later_one_did_not_know_it(bool isConcurrent)
    {
        Us.Provision(7);
        RegionCatalog.Meet(isConcurrent ? [] : _regions);
        Eu.Now += TimeSpan.FromSeconds(1);
        Eu.Provision(8);
        RegionCatalog.Meet(_regions);
        Assert.Equal(isConcurrent ? ["capacity"] : [], DiscardedIn(Us));
    }

    [Fact]
    public void The_status_of_TTL_is_final_only_when_its_latest_change_is_confirmed()
    {
        MergeTableChange Change(bool enabled)
        {
            Us.Expire("t", enabled);
            Us.Settle();
            SettingVersion version = SharedSettings.VersionOf(Us.Table!.Global, SharedSettings.TimeToLive);
            return new() { Theirs = Eu.Table, Confirmed = { version }, ConfirmedFor = Us.Table.Version };
        }

        (MergeTableChange earlier, MergeTableChange latest) = (Change(true), Change(false));
        Us.Merge(earlier);
        Assert.Equal((TableStatus.Active, TtlStatus.Disabling), (Us.Table!.Status, Us.Table.ReportedTtlStatus()));
        Us.Merge(latest);
        Assert.Equal(TtlStatus.Disabled, Us.Table.ReportedTtlStatus());
    }

    [Fact(Explicit = true)]
    public void Every_merged_definition_is_valid_and_all_regions_end_with_the_same()
        => Assert.All(Enumerable.Range(0, 300), static seed => new ConcurrentSettingsTests().Play(new Random(seed)));

    private static IEnumerable<string> DiscardedIn(RegionCatalog region)
        => region.Notices.OfType<CatalogNotice.SettingDiscarded>().Select(static notice => notice.Setting);

    private static void AssertValid(TableDefinition table)
    {
        GlobalIndexDefinition[] live = [.. table.GlobalIndexes.Where(static one => one.Status != IndexStatus.Deleting)];
        Assert.InRange(live.Length, 0, Limits.GlobalIndexesMax);
        Assert.InRange(live.Sum(static index => index.NonKeyAttributes.Count), 0, Limits.ProjectedAttributesMax);
        Assert.Distinct(live.SelectMany(static index => index.PartitionKey).Distinct().Select(static key => key.Name));
        bool isProvisioned = table.BillingMode == BillingMode.Provisioned;
        Assert.All(live, index => Assert.Equal(isProvisioned, index.ReadCapacityUnits > 0));
        Assert.All(table.Global.Replicas, replica
            => Assert.False(isProvisioned ? replica.HasMaxReadRequestUnits : replica.HasReadCapacityUnits));
    }

    private static void Change(RegionCatalog region, Random random)
    {
        (string name, int units) = ($"a{random.Next(5)}", random.Next(1, 50));
        _ = random.Next(11) switch
        {
            < 3 => region.AddIndex(name, (KeyType)random.Next(1, 4), projected: random.Next(2) * 40),
            3 => region.Update(new() { DeleteIndex = name }),
            4 => region.Provision(units),
            5 => region.Update(new() { BillingMode = BillingMode.PayPerRequest }),
            6 => region.Expire(name, enabled: units > 20),
            7 => region.Replica(ReplicaAction.Update, new() { Region = "eu", ReadCapacityUnits = units }),
            8 => region.Replica(ReplicaAction.Update, new() { Region = "eu", MaxReadRequestUnits = units }),
            9 => region.Update(new() { TableClass = units > 20 ? "STANDARD" : "STANDARD_INFREQUENT_ACCESS" }),
            _ => region.Update(new() { DeletionProtection = units > 20 }),
        };
    }

    private void Play(Random random)
    {
        string[] old = [.. Enumerable.Range(0, random.Next(4) == 0 ? 18 : 1).Select(static number => $"old{number}")];
        foreach (string name in old)
        {
            Us.AddIndex(name);
            Us.Settle();
        }

        RegionCatalog.Meet(_regions);
        List<TableDefinition> sent = [];
        for (int step = 0; step < 40; step++)
        {
            RegionCatalog region = _regions[random.Next(_regions.Length)];
            region.Now += TimeSpan.FromMilliseconds(random.Next(3));
            Change(region, random);
            sent.AddRange(region.News);
            region.Hear(random.Next(3) == 0 ? [sent[random.Next(sent.Count)]] : []);
            AssertValid(region.Table!);
            region.Settle();
        }

        RegionCatalog.Meet(_regions);
        AssertValid(Us.Table!);
        Assert.Empty(old.Except(Us.Table!.GlobalIndexes.Select(static index => index.Name)));
        Assert.All(_regions, region => Assert.Empty(SharedSettings.Differences(Us.Table, region.Table!)));
        Assert.All(_regions, region => Assert.Equal(Us.Table.Global.Settings, region.Table!.Global.Settings));
    }
}
