using DynaCluster.Protocol;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace DynaCluster.Cli.Views;

/// <summary>Displays users, groups, roles, policies, networks and providers, and the explanation of a decision.
/// </summary>
internal static class IdentityView
{
    public static IRenderable Of(AccessKind kind, IReadOnlyList<AccessRecord> records)
    {
        string word = kind.ToString().ToLowerInvariant();
        if (records.Count == 0)
        {
            return new Rows(new Text($"There are no {word}s. See `dyna help {word}s`."));
        }

        Table table = new Table().SimpleBorder()
            .AddColumns(["Name", .. FieldsOf(records[0]).Select(static field => field.Label)]);
        foreach (AccessRecord record in records)
        {
            AddRow(table, [record.Name, .. FieldsOf(record).Select(static field => field.Value)]);
        }

        return table;
    }

    /// <summary>A policy is described by its document alone, so that the output can be edited and stored.</summary>
    public static string Describe(AccessRecord record, string account) => record.Kind == AccessKind.Policy
        ? TextOf(record.Document)
        : string.Join('\n', (IEnumerable<string>)
        [
            $"ARN: {record.ArnIn(account)}",
            .. FieldsOf(record).Prepend((Label: "Id", Value: record.Id))
                .Append((Label: "Description", Value: record.Description)).Where(static field => field.Value.Length > 0)
                .Select(static field => $"{field.Label}: {field.Value}"),
            .. record.Document.Length > 0 ? [$"\nTrust policy:\n{TextOf(record.Document)}"] : (string[])[],
            .. record.InlinePolicies.Select(static one => $"\nInline policy {one.Key}:\n{TextOf(one.Value)}"),
        ]);

    public static IRenderable Of(CheckAccessResponse decision)
    {
        Table table = new Table().SimpleBorder().AddColumns("Policy", "Statement", "Effect", "Result");
        foreach (StatementReport one in decision.Statements)
        {
            AddRow(table, [one.Policy, one.Statement, one.Effect, one.Mismatch.Length > 0 ? one.Mismatch : "applies"]);
        }

        return new Rows(
        [
            new Markup(decision.Allowed ? "[green]Allowed[/]" : "[red]Denied[/]"),
            new Text(Terminal.Plain(decision.Summary)),
            .. decision.Context.Select(static one => new Text(Terminal.Plain($"  with {one.Key} = {one.Value}"))),
            table.Rows.Count > 0 ? table : new Text("No statement of any policy has this action."),
        ]);
    }

    private static string TextOf(string document) => document.ReplaceLineEndings("\n").TrimEnd();

    private static void AddRow(Table table, string[] cells)
        => table.AddRow(Array.ConvertAll(cells, static cell => Terminal.Plain(cell).EscapeMarkup()));

    private static (string Label, string Value)[] FieldsOf(AccessRecord record)
    {
        (string, string) policies = ("Policies", string.Join(
            ", ", record.Policies.Concat(record.InlinePolicies.Keys.Select(static name => $"{name} (inline)"))));
        (string, string) tags = ("Tags", string.Join(", ", record.Tags.Select(static tag => $"{tag.Key}={tag.Value}")));
        (string, string) boundary = ("Boundary", record.Boundary);
        return record.Kind switch
        {
            AccessKind.User => [policies, ("Groups", string.Join(", ", record.Groups)), boundary, tags],
            AccessKind.Group => [policies, ("Users", $"{record.References}")],
            AccessKind.Role
                => [policies, boundary, ("Max session", $"{record.MaxSessionSeconds / 3600.0:0.##}h"), tags],
            AccessKind.Policy => record.ChangedAtMs == 0
                ? [("Changed", "built in"), ("Uses", "")]
                : [("Changed", JobView.Time(record.ChangedAtMs)), ("Uses", $"{record.References}")],
            AccessKind.Provider =>
            [
                ("Audiences", string.Join(", ", record.Audiences)),
                ("Keys", record.SigningKeys.Length > 0 ? "stored"
                    : record.Authority.Length > 0 ? "fetched, with a stored CA"
                    : "fetched"),
                ("Console client", record.ConsoleClient), ("Console roles", string.Join(", ", record.ConsoleRoles)),
            ],
            _ => [("Ranges", string.Join(", ", record.Ranges))],
        };
    }
}
