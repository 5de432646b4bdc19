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
    private RegionTrust Trust => parts.Trust;

    public LeaderProbe Probe { get; } = new(parts);

    public BusyTables Busy => survey.Busy;

    public RollbackDetector Detector { get; } = new(parts);

    /// <summary>
    /// Returns this region's definition. Only one node includes the CA certificates, because the nodes' files differ
    /// during a rotation: the catalog's leader if it is a replicator, otherwise the replicator with the lowest id.
    /// </summary>
    public RegionDefinition Present()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        bool sendsAuthorities = Trust.Own is not null && parts.Node == catalog.Nodes.Values
            .Where(static node => node is { State: NodeState.Active, Replicator: true })
            .MinBy(node => node.Id == parts.Cluster.LeaderOf(0) ? 0 : node.Id)?.Id;
        return OwnRegion.Of(catalog, sendsAuthorities ? Trust : null);
    }

    /// <summary>
    /// If certificates authenticate the regions, a region may access only the tables of which it has a replica.
    /// </summary>
    public bool MayTouch(uint region, TableEntry table)
        => Trust.Own is null || table.Definition.Global.Find(region) is { Status: not TableReplicaStatus.Removed };

    /// <summary>
    /// Stores a region's reports, except those on local tables that it may not access. A region thus cannot make itself
    /// a replica of such a table; a region that has the table must add it.
    /// </summary>
    /// <returns>The reports that were stored.</returns>
    public GlobalTableNews[] Hear(RegionLink link, IEnumerable<GlobalTableNews> tables, bool isPartial)
    {
        GlobalTableNews[] heard = [.. tables.Where(news => news.Definition?.Global is { } global
            && (parts.Catalog.Current.GlobalTables.GetValueOrDefault(global.Id) is not { } own
                || MayTouch(link.Id, own)))];
        link.Hear(heard, isPartial);
        return heard;
    }

    /// <summary>Builds the reports on the tables that the region has, or may believe it has.</summary>
    /// <param name="busy">The tables of a partial report; null for all.</param>
    public IEnumerable<GlobalTableNews> ComposeFor(RegionLink link, TableEntry[]? busy)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        return (busy ?? catalog.GlobalTables.Values)
            .Where(table => Trust.Own is null || table.Definition.Global.Find(link.Id) is not null).Select(Compose)
            .Concat((busy is null ? catalog.AbsentTables : [])
                .Select(static absent => new GlobalTableNews { Definition = absent }));
    }

    /// <summary>Combines this region's report on a table with the latest reports of the others.</summary>
    public TableMerge MergeOf(TableEntry table)
    {
        GlobalTable own = table.Definition.Global;
        Dictionary<uint, GlobalTableNews> reports = new() { [own.OwnRegion] = Compose(table) };
        foreach (RegionLink link in links.All)
        {
            if (link.News.TryGetValue(own.Id, out GlobalTableNews? news))
            {
                reports[link.Id] = news;
            }
        }

        return new TableMerge(own, reports);
    }

    /// <summary>
    /// Merges another region's newer information into the catalog, and records which copies and settings the reports
    /// show to be complete.
    /// </summary>
    public async Task MergeAsync(IEnumerable<GlobalTableNews> tables, CancellationToken token)
    {
        foreach (GlobalTableNews news in tables)
        {
            CatalogSnapshot catalog = parts.Catalog.Current;
            MergeTableChange change = new() { Theirs = news.Definition, EnforcesPolicies = Trust.AsksForCredentials() };
            if (catalog.GlobalTables.TryGetValue(news.Definition.Global.Id, out TableEntry? own))
            {
                TableMerge reports = MergeOf(own);
                change.Copied.Add(reports.Copied());
                change.Confirmed.Add(reports.Confirmed(own.Definition.UnconfirmedSettings));
                change.ConfirmedFor = own.Definition.Version;
            }

            if (change.Copied.Count + change.Confirmed.Count > 0 || RegionNews.IsNews(catalog, news.Definition))
            {
                Busy.Note(news.Definition.Global.Id); // so that a change that fails is repeated soon
                Outcome<TableDefinition> outcome = await parts.Client.ChangeCatalogAsync(
                    new CatalogRequest { MergeTable = change }, token);
                if (outcome.Error is { Status: < 500 } error)
                {
                    parts.Log.NewsRefused(news.Definition.Name, error.Message);
                }
            }
        }
    }

    /// <summary>
    /// Updates a region's record as its nodes change. Endpoints that it no longer advertises are kept up to the limit,
    /// because they may be the only ones that work from this region. Its CA certificates replace the earlier ones.
    /// </summary>
    /// <param name="received">The definition that the region has sent.</param>
    public async Task LearnAsync(RegionLink link, RegionDefinition? received, CancellationToken token)
    {
        RegionDefinition known = link.Definition, renewed = known.Clone();
        RegionRules.SetEndpoints(renewed, [.. received?.Endpoints ?? [], .. known.Endpoints]);
        if (received is null || (renewed.Endpoints.All(known.Endpoints.Contains)
            && (received.Encrypts, received.Level, received.HttpUrl) == (known.Encrypts, known.Level, known.HttpUrl)
            && (received.Authorities.Count == 0 || received.Authorities.Equals(known.Authorities))))
        {
            return;
        }

        (renewed.Encrypts, renewed.Level, renewed.HttpUrl) = (received.Encrypts, received.Level, received.HttpUrl);
        renewed.Authorities.Clear();
        renewed.Authorities.Add(received.Authorities);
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
            LacksZones =
                parts.Catalog.Current.Cluster.IsStretch() && !(Probe.IsServing && parts.Catalog.Current.SpansZones()),
        };
        news.Destinations.Add(survey.DestinationsOf(table));
        return news;
    }
}
