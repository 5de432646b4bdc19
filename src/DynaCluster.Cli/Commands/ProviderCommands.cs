using System.CommandLine;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna providers.</summary>
internal sealed class ProviderCommands(CliContext context)
{
    private readonly RecordCommands _records = new(context, AccessKind.Provider);

    private readonly Option<string[]> _audiences = RecordOptions.Many(
        "--audience", "NAME", "Accept tokens for this audience. Use one that only this cluster has.");

    private readonly Option<string?> _authority = Arguments.Text(
        "--issuer-ca", "FILE", "CAs of the issuer's HTTPS server, in PEM. Default: those of the operating system.");

    private readonly Option<string?> _keys = Arguments.Text(
        "--jwks", "FILE", "The issuer's public keys as a JWK set, or - for standard input. Default: nodes fetch them.");

    private readonly Option<string?> _client = Arguments.Text(
        "--console-client", "ID", "Public client with which the console signs people in. It also becomes an audience.");

    private readonly Option<string[]> _roles =
        RecordOptions.Many("--console-role", "NAME", "Role that the console offers for this provider.");

    private readonly Option<string[]> _noAudiences =
        RecordOptions.Many("--remove-audience", "NAME", "Stop accepting tokens for this audience.");

    private readonly Option<string[]> _noRoles =
        RecordOptions.Many("--remove-console-role", "NAME", "Stop offering this role in the console.");

    private readonly Option<bool> _noAuthority =
        Arguments.Flag("--remove-issuer-ca", "Use the CAs of the operating system.");

    private readonly Option<bool> _noKeys = Arguments.Flag("--remove-jwks", "Fetch the keys from the issuer.");
    private readonly Option<bool> _noClient = Arguments.Flag("--remove-console", "Stop offering it in the console.");

    public Command Create() => new("providers", "Manage the OpenID Connect providers whose tokens can assume roles.")
    {
        Edit(AccessAction.Create, new("create", "Register a provider, so that trust policies can name it.")),
        Edit(AccessAction.Update, new("update", "Change a provider. Settings that are not given stay as they are.")
        {
            _noAudiences, _noAuthority, _noKeys, _noClient, _noRoles,
        }),
        _records.List("List all providers."),
        _records.Show("Show a provider with the ARN for trust policies."),
        _records.Delete("Delete a provider. The sessions of its tokens end."),
    };

    private Command Edit(AccessAction action, Command command)
    {
        command.Add(_records.Name);
        Option[] settings = [_audiences, _authority, _keys, _client, _roles];
        foreach ((int at, Option setting) in settings.Index())
        {
            command.Options.Insert(at, setting);
        }

        return _records.Run.Bind(command, (client, _, parsed, token) =>
        {
            AccessChange change = new() { Action = action, Record = Added(parsed), Removed = Removed(parsed) };
            return action == AccessAction.Create && change.Record.Audiences.Count == 0
                    ? throw new CliException("A provider needs an audience. Specify --audience or --console-client.")
                : change.Record.CalculateSize() + change.Removed.CalculateSize() == 0
                    ? throw new CliException("There is nothing to change. See `dyna help providers update`.")
                : _records.ChangeAsync(client, parsed, change, token);
        });
    }

    private AccessRecord Added(ParseResult parsed) => new()
    {
        Audiences = { (parsed.GetValue(_audiences) ?? []).Append(parsed.GetValue(_client)).OfType<string>() },
        Authority = parsed.GetValue(_authority) is { } pem ? RecordOptions.ReadDocument(pem, "a PEM file") : "",
        SigningKeys = parsed.GetValue(_keys) is { } set ? RecordOptions.ReadDocument(set, "a JWK set") : "",
        ConsoleClient = parsed.GetValue(_client) ?? "",
        ConsoleRoles = { parsed.GetValue(_roles) ?? [] },
    };

    private AccessRecord Removed(ParseResult parsed) => new()
    {
        Audiences = { parsed.GetValue(_noAudiences) ?? [] },
        Authority = parsed.GetValue(_noAuthority) ? "*" : "",
        SigningKeys = parsed.GetValue(_noKeys) ? "*" : "",
        ConsoleClient = parsed.GetValue(_noClient) ? "*" : "",
        ConsoleRoles = { parsed.GetValue(_noRoles) ?? [] },
    };
}
