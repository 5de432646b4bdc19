using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Telemetry;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Builds this region's reports on its global tables for other regions, and processes their reports. Thread-safe.
/// </summary>
internal sealed class RegionGossip(ReplicatorParts parts, GroupSurvey survey, RegionLinks links)
{
    public RegionTrust Trust { get; init; } = RegionTrust.None;

    /// <summary>This region; with its authorities from one node only, since the files of several differ while they are
    /// changed: the catalog's leader, or else the first replicator.</summary>
    public RegionDefinition Present()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        bool speaks = Trust.Own is not null && parts.Node == catalog.Nodes.Values
            .Where(static node => node is { State: NodeState.Active, Replicator: true })
            .MinBy(node => node.Id == parts.LeaderOf(0) ? 0 : node.Id)?.Id;
        return OwnRegion.Of(catalog, speaks ? Trust : null);
    }

    /// <summary>Where certificates say who asks, a region has to do only with the tables that it has, too.</summary>
    public bool MayTouch(uint region, TableEntry table)
        => Trust.Own is null || table.Definition.Global.Find(region) is { Status: not TableReplicaStatus.Removed };

    /// <summary>No region makes itself a replica of a table that is here: one that has the table says so.</summary>
    public void Hear(RegionLink link, IEnumerable<GlobalTableNews> tables) => link.Hear(tables.Where(news
        => news.Definition?.Global is { } global
            && (parts.Catalog.Current.GlobalTables.GetValueOrDefault(global.Id) is not { } own
                || MayTouch(link.Id, own))));

    /// <summary>Of all tables that the region has or may think that it has.</summary>
    public IEnumerable<GlobalTableNews> ComposeFor(RegionLink link)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        return catalog.GlobalTables.Values
            .Where(table => Trust.Own is null || table.Definition.Global.Find(link.Id) is not null).Select(Compose)
            .Concat(catalog.AbsentTables.Select(static absent => new GlobalTableNews { Definition = absent }));
    }

    /// <summary>What follows from everything that was said of a table.</summary>
    public TableMerge AccordOf(TableEntry table)
    {
        GlobalTable own = table.Definition.Global;
        Dictionary<uint, GlobalTableNews> said = new() { [own.OwnRegion] = Compose(table) };
        foreach (RegionLink link in links.All)
        {
            if (link.News.TryGetValue(own.Id, out GlobalTableNews? news))
            {
                said[link.Id] = news;
            }
        }

        return new TableMerge(own, said);
    }

    /// <summary>Takes over in the catalog what another region knows better, and what follows from it.</summary>
    public async Task MergeAsync(IEnumerable<GlobalTableNews> tables, CancellationToken token)
    {
        foreach (GlobalTableNews news in tables)
        {
            CatalogSnapshot catalog = parts.Catalog.Current;
            MergeTableChange change = new() { Theirs = news.Definition, EnforcesPolicies = Trust.AsksForCredentials() };
            if (catalog.GlobalTables.TryGetValue(news.Definition.Global.Id, out TableEntry? own))
            {
                TableMerge reports = AccordOf(own);
                change.Copied.Add(reports.Copied());
                change.Confirmed.Add(reports.Confirmed(own.Definition.UnconfirmedSettings));
                change.ConfirmedFor = own.Definition.Version;
            }

            if (change.Copied.Count + change.Confirmed.Count > 0 || RegionNews.IsNews(catalog, news.Definition))
            {
                Outcome<TableDefinition> outcome = await parts.Client.ChangeCatalogAsync(
                    new CatalogRequest { MergeTable = change }, token);
                if (outcome.Error is { Status: < 500 } error)
                {
                    parts.Log.NewsRefused(news.Definition.Name, error.Message);
                }
            }
        }
    }

    /// <summary>Nodes come and go. Endpoints that nobody names any more stay as long as there is room: they may be how
    /// this region has to call the other one. Authorities take the place of those before.</summary>
    /// <param name="said">The region as it presents itself.</param>
    public async Task LearnAsync(RegionLink link, RegionDefinition? said, CancellationToken token)
    {
        RegionDefinition known = link.Definition, renewed = known.Clone();
        RegionRules.SetEndpoints(renewed, [.. said?.Endpoints ?? [], .. known.Endpoints]);
        if (said is null || (renewed.Endpoints.All(known.Endpoints.Contains) && said.Encrypts == known.Encrypts
            && (said.Authorities.Count == 0 || said.Authorities.Equals(known.Authorities))))
        {
            return;
        }

        renewed.Encrypts = said.Encrypts;
        renewed.Authorities.Clear();
        renewed.Authorities.Add(said.Authorities);
        Outcome<TableDefinition> outcome = await parts.Client.ChangeCatalogAsync(
            new CatalogRequest { AddRegion = new AddRegionChange { Region = renewed } }, token);
        if (outcome.Error is { Status: < 500 } error)
        {
            parts.Log.NewsRefused(link.Definition.Name, error.Message);
        }
    }

    private GlobalTableNews Compose(TableEntry table)
    {
        GlobalTableNews news = new()
        {
            Definition = SharedSettings.WithoutLocalFields(table.Definition),
            MaySendExpiries = survey.MaySendExpiries(table.Definition),
            HasPlaintext = table.Definition.Encryption is not null && !parts.Catalog.Current.IsEncrypted(),
        };
        news.Destinations.Add(survey.DestinationsOf(table));
        return news;
    }
}
