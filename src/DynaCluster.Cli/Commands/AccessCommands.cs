using System.CommandLine;
using System.Text;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna keys, auth and keyring: manage access keys and whether authentication is required.</summary>
internal sealed class AccessCommands(CliContext context)
{
    private readonly AccessRunner _run = new(context);

    private readonly Option<string> _user = new("--user")
    {
        Description = "User who owns the key. A user can have at most two keys. A user that does not exist is "
            + "created.",
        HelpName = "NAME",
        Required = true,
    };

    private readonly Option<string?> _policy = new("--policy")
    {
        Description = "Policy of a new user, such as AmazonDynamoDBReadOnlyAccess, or AdministratorAccess, which also "
            + "allows managing nodes, regions and keys. Default: AmazonDynamoDBFullAccess.",
        HelpName = "NAME",
    };

    public Command CreateKeys() => new("keys", "Manage the access keys that sign requests.")
    {
        Create(),
        _run.Bind(
            new("list", "List all access keys, without secrets.") { _run.Json },
            async (client, _, parsed, token) =>
            {
                ListKeysResponse keys = await client.ListKeysAsync(token);
                _run.Show(parsed, keys, AccessView.Of(keys));
            }),
        Change(
            "disable", "Disable an access key. Requests signed with it are rejected until you enable it.",
            static client => client.DisableKeyAsync),
        Change("enable", "Enable a disabled access key.", static client => client.EnableKeyAsync),
        Change("delete", "Permanently delete an access key.", static client => client.DeleteKeyAsync),
        Import(),
    };

    public Command CreateAuth() => new("auth", "Check and require authentication.")
    {
        _run.Bind(
            new(
                "report",
                "Show each node's authentication mode, and list the callers that the nodes rejected or would reject "
                + "with --auth on.")
            {
                _run.Json,
            },
            async (client, _, parsed, token) =>
            {
                AuthReportResponse report = await client.AuthReportAsync(token);
                _run.Show(parsed, report, AccessView.Of(report, context.Time));
            }),
        _run.Bind(
            new("require", "Permanently require authentication on all nodes. This cannot be undone."),
            async (client, _, _, token) =>
            {
                _run.Warn(await client.RequireCredentialsAsync(token));
                context.WriteLine("The cluster now requires authentication, regardless of the options of its nodes.");
                foreach (string resource in (await client.AuthReportAsync(token)).ResourcePolicies)
                {
                    context.Errors.WriteLine($"Warning: {Terminal.Plain(resource)} has a resource policy, which anyone "
                        + "could have stored while authentication was off. Review it with GetResourcePolicy.");
                }
            }),
    };

    public Command CreateKeyring() => new("keyring", "Manage the key that encrypts secrets and session tokens.")
    {
        _run.Bind(
            new("rotate", "Replace the key. Access keys keep working, and all sessions end."),
            async (client, _, _, token) => _run.Report(
                await client.RotateKeyringAsync(token), "The keyring has a new key. All sessions have ended.")),
    };

    private Command Create()
    {
        Option<string?> file = new("--out")
        {
            Description = "Write the key to a new file that only you can read. Default: standard output.",
            HelpName = "FILE",
        };
        Command command = new(
            "create",
            "Create an access key and print it as an AWS credentials file. The secret is shown only once.")
        {
            _user, _policy, file, _run.Json,
        };
        return _run.Bind(command, async (client, status, parsed, token) =>
        {
            string? path = parsed.GetValue(file);
            if (path is not null)
            {
                AccessRunner.CheckNewFile(path); // before the key exists, because its secret is returned only once
            }

            AccessChangeResponse made = await client.CreateKeyAsync(
                parsed.GetRequiredValue(_user), PolicyOf(parsed), token);
            string text = parsed.GetValue(_run.Json)
                ? AccessRunner.JsonOf(made) + "\n"
                : CredentialsFile.Format(new AccessCredentials(made.Key.KeyId, made.Secret), status.Region);
            if (path is null)
            {
                context.Output.Write(text);
            }
            else
            {
                DurableFile.ReplaceSecret(path, Encoding.UTF8.GetBytes(text));
            }

            context.Errors.WriteLine(
                $"{AccessView.Sentence(made.Key)} Store the secret now, because it cannot be shown again.");
            _run.Warn(made);
        });
    }

    private Command Import()
    {
        Argument<string> file = new("FILE")
        {
            Description = "AWS credentials file that contains the key. Use - to read it from standard input.",
        };
        Option<string?> profile = new("--profile")
        {
            Description = "Profile to read from the file. Default: the file's only profile, else the one named "
                + "default.",
            HelpName = "NAME",
        };
        Command command = new("import", "Import an existing access key, for example from another region.")
        {
            file, _user, _policy, profile,
        };
        return _run.Bind(command, async (client, _, parsed, token) =>
        {
            CredentialsFile source = parsed.GetRequiredValue(file) is not "-" and var path
                ? CredentialsFile.Read(path, parsed.GetValue(profile))
                : CredentialsFile.Read(Console.In, "standard input", parsed.GetValue(profile));
            AccessChangeResponse taken = await client.ImportKeyAsync(
                parsed.GetRequiredValue(_user), PolicyOf(parsed), source.RequireCredentials(), token);
            context.WriteLine(AccessView.Sentence(taken.Key));
            _run.Warn(taken);
        });
    }

    private Command Change(
        string verb, string description,
        Func<AdminClient, Func<string, CancellationToken, Task<AccessChangeResponse>>> change)
    {
        Argument<string> key = new("KEY") { Description = "Id of the access key, as shown by `dyna keys list`." };
        return _run.Bind(new(verb, description) { key }, async (client, _, parsed, token) =>
        {
            AccessChangeResponse done = await change(client)(parsed.GetRequiredValue(key), token);
            context.WriteLine($"The access key {parsed.GetRequiredValue(key)} is {verb}d.");
            _run.Warn(done);
        });
    }

    private string? PolicyOf(ParseResult parsed)
        => parsed.GetValue(_policy) is { } policy ? RecordOptions.PolicyName(policy) : null;
}
