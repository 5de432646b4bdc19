using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna policies retained.</summary>
internal sealed class RetainedCommands(CliContext context)
{
    private readonly AccessRunner _run = new(context);

    public Command Create()
        => new("retained", "Manage the policies and tags that still protect the backups and streams of deleted tables.")
        {
            _run.Bind(new("list", "List them. The JSON output has the policies.") { _run.Json }, ListAsync),
            Remove(),
        };

    private async Task ListAsync(
        AdminClient client, ClusterStatusResponse status, ParseResult parsed, CancellationToken token)
    {
        ListAccessResponse all = await client.ListAccessAsync(AccessKind.DeletedTable, null, token);
        Table view = new Table().SimpleBorder().AddColumns("Table", "Id", "Created", "Policy", "Tags");
        foreach (AccessRecord one in all.Records.OrderBy(static one => one.TableCreatedAtMs))
        {
            string tags = string.Join(", ", one.Tags.Select(static tag => $"{tag.Key}={tag.Value}"));
            view.AddRow(
                one.TableName.EscapeMarkup(), one.Name, JobView.Time(one.TableCreatedAtMs),
                one.Document.Length > 0 ? "yes" : "no", Terminal.Plain(tags).EscapeMarkup());
        }

        _run.Show(parsed, all, all.Records.Count > 0 ? view : new Text("No deleted table has a policy or tags.\n"));
    }

    private Command Remove()
    {
        Argument<string> table = new("TABLE") { Description = "Name of the deleted table." };
        Option<string?> id = Arguments.Text("--id", "ID", "The table's id, if several deleted tables had that name.");
        Command command =
            new("remove", "Remove a deleted table's policy and tags. This cannot be undone.") { table, id };
        return _run.Bind(command, async (client, _, parsed, token) =>
        {
            string name = parsed.GetRequiredValue(table);
            ListAccessResponse all = await client.ListAccessAsync(AccessKind.DeletedTable, parsed.GetValue(id), token);
            AccessRecord[] found = [.. all.Records.Where(one => one.TableName == name)];
            AccessRecord rules = found is [var only] ? only : throw new CliException(Terminal.Plain(found.Length == 0
                ? "Nothing is retained for a deleted table with that name or id. Run `dyna policies retained list`."
                : $"{found.Length} deleted tables were named {name}. Add --id, from `dyna policies retained list`."));
            _run.Report(
                await client.ChangeAccessAsync(new() { Action = AccessAction.Delete, Record = rules }, token),
                $"Removed the policy and tags of the deleted table {name}.");
        });
    }
}
