using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>The commands that users, groups, roles, policies, networks and providers share.</summary>
internal sealed class RecordCommands(CliContext context, AccessKind kind)
{
    public AccessRunner Run { get; } = new(context);

    public string Word { get; } = kind.ToString().ToLowerInvariant();

    public Argument<string> Name { get; } = new(kind == AccessKind.Provider ? "URL" : "NAME")
    {
        Description = kind == AccessKind.Provider
            ? "URL of the issuer, exactly as in the claim iss of its tokens."
            : $"Name of the {kind.ToString().ToLowerInvariant()}.",
    };

    public Command List(string description) => Run.Bind(
        new("list", description) { Run.Json },
        async (client, _, parsed, token) =>
        {
            ListAccessResponse all = await client.ListAccessAsync(kind, null, token);
            Run.Show(parsed, all, IdentityView.Of(kind, all.Records));
        });

    public Command Show(string description) => Run.Bind(
        new("show", description) { Name, Run.Json },
        async (client, status, parsed, token) =>
        {
            AccessRecord record = await FindAsync(client, parsed, token) ?? throw new CliException(
                $"There is no {Word} {NameOf(parsed)}. Run the list command to see the names.");
            context.WriteLine(parsed.GetValue(Run.Json)
                ? AccessRunner.JsonOf(record)
                : Terminal.PlainLines(IdentityView.Describe(record, status.Account)));
        });

    public Command Delete(string description) => Run.Bind(
        new("delete", description) { Name },
        (client, _, parsed, token) => ChangeAsync(client, parsed, new() { Action = AccessAction.Delete }, token));

    public async Task<AccessRecord?> FindAsync(AdminClient client, ParseResult parsed, CancellationToken token)
        => (await client.ListAccessAsync(kind, NameOf(parsed), token)).Records.SingleOrDefault();

    /// <summary>Fills in the record's kind and name, applies the change and reports it.</summary>
    public async Task ChangeAsync(AdminClient client, ParseResult parsed, AccessChange change, CancellationToken token)
    {
        change.Record ??= new AccessRecord();
        (change.Record.Kind, change.Record.Name) = (kind, NameOf(parsed));
        Run.Report(await client.ChangeAccessAsync(change, token), change.Action switch
        {
            AccessAction.Create => $"Created the {Word} {NameOf(parsed)}.",
            AccessAction.Update => $"Updated the {Word} {NameOf(parsed)}.",
            AccessAction.Delete => $"Deleted the {Word} {NameOf(parsed)}.",
            _ => $"Revoked all current sessions of the {Word} {NameOf(parsed)}.",
        });
    }

    private string NameOf(ParseResult parsed) => (kind, parsed.GetRequiredValue(Name)) switch
    {
        (AccessKind.Policy, var name) => RecordOptions.PolicyName(name),
        (AccessKind.Provider, var url) when url.Split("://", 2) is ["https", var issuer] => issuer,
        (AccessKind.Provider, var arn) when arn.Split(":oidc-provider/", 2) is [_, var issuer] => issuer,
        (_, var name) => name,
    };
}
