using DynaCluster.Protocol;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace DynaCluster.Cli.Views;

/// <summary>Displays access keys, and the callers that lack valid credentials.</summary>
internal static class AccessView
{
    public static string Sentence(KeyReport key)
        => $"{key.KeyId} is a {(key.Disabled ? "disabled " : "")}key of {key.User}"
            + (key.Policy.Length > 0 ? $", whose policy is {key.Policy}." : ".");

    public static IRenderable Of(ListKeysResponse all)
    {
        Table table = new Table().SimpleBorder().AddColumns("Key", "User", "Policy", "State", "Created");
        foreach (KeyReport key in all.Keys)
        {
            table.AddRow(
                key.KeyId.EscapeMarkup(), key.User.EscapeMarkup(), key.Policy.EscapeMarkup(),
                key.SecretLost ? "[red]secret lost[/]" : key.Disabled ? "[yellow]disabled[/]" : "[green]active[/]",
                $"{DateTimeOffset.FromUnixTimeMilliseconds(key.CreatedAtMs):u}");
        }

        return all.Keys.Count > 0
            ? table
            : new Rows(new Text("There are no access keys. Create one with `dyna keys create --user NAME`."));
    }

    public static IRenderable Of(AuthReportResponse report, TimeProvider time)
    {
        List<IRenderable> rows =
        [
            new Text(report.CredentialsRequired
                ? "The cluster requires authentication."
                : "Each node follows its --auth option. `dyna auth require` requires authentication on all nodes."),
            .. report.Nodes.Select(static node => new Text($"  node {node.Node}: {StateOf(node)}")),
        ];
        Table table = new Table().SimpleBorder().AddColumns("Address", "Key", "Reason", "Requests", "Last seen");
        foreach (IGrouping<(string Address, string KeyId, string Reason), RefusedCaller> same in report.Nodes
            .SelectMany(static node => node.Callers).OrderByDescending(static one => one.LastAtMs)
            .GroupBy(static one => (one.Address, one.KeyId, one.Reason)))
        {
            long age = Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - same.First().LastAtMs);
            table.AddRow(
                same.Key.Address.EscapeMarkup(), Terminal.Plain(same.Key.KeyId).EscapeMarkup(),
                same.Key.Reason.EscapeMarkup(), $"{same.Sum(static one => one.Count):N0}",
                StatusView.Duration(TimeSpan.FromMilliseconds(age)) + " ago");
        }

        rows.Add(table.Rows.Count > 0
            ? table
            : new Text("The nodes that check requests have found no caller to reject."));
        return new Rows(rows);
    }

    private static string StateOf(NodeAuthReport node) => node.Silence.Length > 0
        ? $"no report ({node.Silence})"
        : node.Mode switch
        {
            AuthMode.Off => "off (does not check requests)",
            AuthMode.Observe => "observe (checks requests but rejects none)",
            _ => "on",
        } + (node.Tls ? "; has TLS certificates" : "; plaintext");
}
