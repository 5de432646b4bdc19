using System.Globalization;
using DynaCluster.Protocol;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace DynaCluster.Cli.Views;

/// <summary>Formats the status of other regions for the terminal.</summary>
internal static class RegionView
{
    private const string Bars = "▁▂▃▄▅▆▇█";
    private const int BarsMax = 36;

    /// <param name="isDetailed">A row for each group; else one for each table, with the worst of its groups.</param>
    public static IRenderable Of(RegionsReport report, bool isDetailed)
    {
        List<IRenderable> rows =
            [new Markup($"Replication from [bold]{report.Region.EscapeMarkup()}[/] to other regions")];
        if (report.RolledBackWitness is { } peer)
        {
            rows.Add(new Markup($"This region was [red]rolled back[/]: {peer.EscapeMarkup()} has seen a later state "
                + "of it. Its global tables reject requests until you run `dyna region rejoin` here."));
        }

        foreach (OtherRegionPart region in report.Regions)
        {
            rows.Add(new Markup(Head(region)));
            if (region.Links.Count > 0)
            {
                rows.Add(Links(region, isDetailed));
            }
        }

        if (report.StrongTables.Count > 0)
        {
            rows.AddRange([new Markup("Strongly consistent tables"), StrongTables(report.StrongTables)]);
        }

        if (report.Regions.Count == 0)
        {
            rows.Add(new Markup(
                "No other region is connected. Add one with `dyna region add NAME --endpoints HOST:GRPCPORT`."));
        }

        return new Rows(rows);
    }

    public static Table Differences(VerifyTableResponse compared, string other)
    {
        Table table = new Table().RoundedBorder().AddColumns("Key", "This region", other.EscapeMarkup());
        foreach (KeyDifference key in compared.Keys)
        {
            table.AddRow(
                key.Key.EscapeMarkup(), Written(key.OwnMs, key.OwnRegion), Written(key.OtherMs, key.OtherRegion));
        }

        return table;
    }

    public static string Sum(VerifyTableResponse compared) => string.Create(
        CultureInfo.InvariantCulture,
        $"{compared.Items:N0} {(compared.Items == 1 ? "item" : "items")} compared, "
        + $"{(compared.Differing == 0 ? "none differs" : $"{compared.Differing:N0} DIFFER")}");

    /// <summary>Lags over time, each character the highest of as many seconds as make the line short enough.</summary>
    internal static string Drawn(IReadOnlyList<long> lags)
    {
        int seconds = Math.Max(1, (lags.Count + BarsMax - 1) / BarsMax);
        long highest = lags.DefaultIfEmpty(0).Max();
        return string.Concat(lags.Chunk(seconds).Select(some
            => Bars[highest == 0 ? 0 : (int)(some.Max() * (Bars.Length - 1) / highest)]));
    }

    private static string Head(OtherRegionPart region)
    {
        string name = $"[bold]{region.Name.EscapeMarkup()}[/]";
        return region.Reachable
            ? name + string.Create(
                CultureInfo.InvariantCulture,
                $": [green]reachable[/], round trip {region.RoundTripMs:F0} ms, clock offset {region.ClockOffsetMs} ms")
            : $"{name}: [red]{(region.RolledBack ? "rolled back" : "unreachable")}[/]: {region.Problem.EscapeMarkup()}";
    }

    private static Table Links(OtherRegionPart region, bool isDetailed)
    {
        Table table = new Table().RoundedBorder()
            .AddColumns("Table", "Group", "State", "Pending", "Lag", "Lag history", "Peak lag");
        foreach (IGrouping<(string Table, uint Group), LinkPart> links in region.Links
            .GroupBy(link => (link.Table, isDetailed ? link.Group : 0)))
        {
            long[] lags = Highest(links);
            table.AddRow(
                links.Key.Table.EscapeMarkup(),
                isDetailed ? links.Key.Group.ToString(CultureInfo.InvariantCulture) : "all",
                State(links),
                links.All(static link => link.State == "following")
                    ? links.Sum(static link => link.PendingRecords).ToString("N0", CultureInfo.InvariantCulture)
                    : "unknown",
                Time(links.Max(static link => link.LagMs)),
                Drawn(lags),
                Time(lags.DefaultIfEmpty(0).Max()));
        }

        return table;
    }

    private static Table StrongTables(IEnumerable<StrongTablePart> tables)
    {
        Table view = new Table().RoundedBorder().AddColumns("Table", "State", "Owner", "Quorum", "Leader", "Lag");
        foreach (StrongTablePart table in tables)
        {
            int reached = table.ReachedRegions.Count;
            string color = !table.HasQuorum ? "red" : reached < Model.Limits.StretchZones ? "yellow" : "green";
            view.AddRow(
                table.Table.EscapeMarkup(), table.State, table.Owner.EscapeMarkup(),
                $"[{color}]{(table.HasQuorum ? "yes" : "no")}, {reached} of {Model.Limits.StretchZones} regions[/]",
                table.LeaderRegion.EscapeMarkup(),
                string.Join('\n', table.Mirrors.Select(static one
                    => $"{one.Region.EscapeMarkup()}: {(one.State == "following" ? Time(one.LagMs) : one.State)}")));
        }

        return view;
    }

    private static string State(IEnumerable<LinkPart> links)
    {
        LinkPart[] others = [.. links.Where(static link => link.State != "following")];
        return others.Length == 0
            ? "[green]following[/]"
            : others[0].State == "stopped" ? "[red]stopped[/]"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"[yellow]{others[0].State}[/], {others.Sum(static link => link.CopiedItems):N0} items so far");
    }

    /// <summary>The highest of several links' lag samples, which all end now.</summary>
    private static long[] Highest(IEnumerable<LinkPart> links)
    {
        IReadOnlyList<long>[] all = [.. links.Select(static link => link.LagHistoryMs)];
        long[] highest = new long[all.Max(static lags => lags.Count)];
        foreach (IReadOnlyList<long> lags in all)
        {
            foreach ((int at, long lag) in lags.Index())
            {
                int place = highest.Length - lags.Count + at;
                highest[place] = Math.Max(highest[place], lag);
            }
        }

        return highest;
    }

    private static string Time(long milliseconds) => milliseconds < 1000
        ? FormattableString.Invariant($"{milliseconds} ms")
        : milliseconds < 60_000 ? FormattableString.Invariant($"{milliseconds / 1000.0:F1} s")
        : StatusView.Duration(TimeSpan.FromMilliseconds(milliseconds));

    private static string Written(long milliseconds, string region) => milliseconds == 0
        ? "-"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{DateTimeOffset.FromUnixTimeMilliseconds(milliseconds):yyyy-MM-dd HH:mm:ss.fff}")
            + (region.Length > 0 ? $" in {region.EscapeMarkup()}" : "");
}
