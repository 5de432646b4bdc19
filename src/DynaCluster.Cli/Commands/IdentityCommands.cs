using System.CommandLine;
using System.Text;
using DynaCluster.Cli.Views;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna users, groups and roles.</summary>
internal sealed class IdentityCommands(CliContext context, AccessKind kind)
{
    private readonly RecordCommands _records = new(context, kind);

    public Command Create()
    {
        string word = _records.Word;
        Command command = new($"{word}s", kind switch
        {
            AccessKind.User => "Manage users and their permissions.",
            AccessKind.Group => "Manage groups, which give their policies to several users.",
            _ => "Manage roles, which users and workloads assume to get temporary credentials.",
        })
        {
            Edit(AccessAction.Create, "create", $"Create a {word}. It has no permissions other than those given."),
            Edit(AccessAction.Update, "update", $"Change a {word}. Settings that are not given stay as they are."),
            _records.List($"List all {word}s."),
            _records.Show($"Show a {word} with its inline policies."),
            _records.Delete(kind switch
            {
                AccessKind.User => "Delete a user and its access keys. Its sessions end.",
                AccessKind.Group => "Delete a group that has no users.",
                _ => "Delete a role. Its sessions end.",
            }),
        };
        Command[] further = kind switch
        {
            AccessKind.User => [Revoke(), Export(), Import()],
            AccessKind.Role => [Revoke()],
            _ => [],
        };
        Array.ForEach(further, command.Add);
        return command;
    }

    private static string TrustOfAccount(string account) => $$"""
        {
          "Version": "2012-10-17",
          "Statement": [
            {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::{{account}}:root"}, "Action": "sts:AssumeRole"}
          ]
        }
        """;

    private Command Edit(AccessAction action, string verb, string description)
    {
        RecordOptions options = new(kind);
        Command command = new(verb, description) { _records.Name };
        options.AddTo(command, isUpdate: action == AccessAction.Update);
        return _records.Run.Bind(command, (client, status, parsed, token) =>
        {
            AccessChange change = new()
            {
                Action = action,
                Record = options.Added(parsed),
                Removed = options.Removed(parsed),
            };
            if (action == AccessAction.Update && change.Record.CalculateSize() + change.Removed.CalculateSize() == 0)
            {
                throw new CliException($"There is nothing to change. See `dyna help {_records.Word}s update`.");
            }

            if (action == AccessAction.Create && kind == AccessKind.Role && change.Record.Document.Length == 0)
            {
                change.Record.Document = TrustOfAccount(status.Account);
            }

            return _records.ChangeAsync(client, parsed, change, token);
        });
    }

    private Command Revoke() => _records.Run.Bind(
        new("revoke", $"End all sessions of a {_records.Word}. New sessions are not affected.") { _records.Name },
        (client, _, parsed, token)
            => _records.ChangeAsync(client, parsed, new() { Action = AccessAction.RevokeSessions }, token));

    private Command Export()
    {
        Option<string> file = new("--out")
        {
            Description = "New file that only you can read. It contains the secrets of all access keys.",
            HelpName = "FILE",
            Required = true,
        };
        Command command = new(
            "export", "Write all users, keys, groups, roles, policies, providers and networks to a file.")
        {
            file,
        };
        return _records.Run.Bind(command, async (client, _, parsed, token) =>
        {
            string path = parsed.GetRequiredValue(file);
            AccessRunner.CheckNewFile(path);
            IdentityExport all = await client.ExportIdentitiesAsync(token);
            DurableFile.ReplaceSecret(path, Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(all) + "\n"));
            context.WriteLine($"Wrote {Summary(all)} to {path}. Keep the file as secret as the keys.");
            foreach (ExportedKey key in all.Keys.Where(static key => key.Secret.Length == 0))
            {
                context.Errors.WriteLine($"Warning: The secret of {key.KeyId} is lost, so it cannot be imported.");
            }
        });
    }

    private Command Import()
    {
        Argument<string> file = new("FILE") { Description = "File that `dyna users export` wrote." };
        Command command = new("import", "Create the identities of an export, with the same ids and access keys.")
        {
            file,
        };
        return _records.Run.Bind(command, async (client, _, parsed, token) =>
        {
            string path = parsed.GetRequiredValue(file);
            IdentityExport all;
            try
            {
                all = IdentityExport.Parser.ParseJson(await File.ReadAllTextAsync(path, token));
            }
            catch (Exception e) when (e is InvalidJsonException or InvalidProtocolBufferException)
            {
                // The parser's message could quote a secret.
                throw new CliException($"{path} is not an export. Specify a file from `dyna users export`.");
            }

            AccessChangeResponse done = await client.ImportIdentitiesAsync(all, token);
            context.WriteLines(done.Created.Select(static name => Terminal.Plain($"Created the {name}.")));
            _records.Run.Report(done, $"Imported {Summary(all, done.SkippedKeys.Count)}.");
        });
    }

    private static string Summary(IdentityExport all, int skippedKeys = 0)
        => $"{all.Records.Count:N0} identities, policies and networks, and {all.Keys.Count - skippedKeys:N0} "
            + "access keys";
}
