using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna policies.</summary>
internal sealed class PolicyCommands(CliContext context)
{
    private readonly RecordCommands _records = new(context, AccessKind.Policy);

    public Command Create() => new("policies", "Manage IAM policies, and explain their decisions.")
    {
        Store(AccessAction.Create, "create", "Store a policy that users, groups and roles can have attached."),
        Store(AccessAction.Update, "update", "Replace a policy's document. The change applies at once."),
        _records.List("List the stored and the built-in policies."),
        _records.Show("Print a policy's document."),
        _records.Delete("Delete a policy that is not in use."),
        Check(),
        new RetainedCommands(context).Create(),
    };

    private Command Store(AccessAction action, string verb, string description)
    {
        Argument<string> file = new("FILE") { Description = "The policy as JSON. Use - for standard input." };
        return _records.Run.Bind(new(verb, description) { _records.Name, file }, (client, _, parsed, token) =>
        {
            AccessRecord policy = new() { Document = RecordOptions.ReadDocument(parsed.GetRequiredValue(file)) };
            return _records.ChangeAsync(client, parsed, new() { Action = action, Record = policy }, token);
        });
    }

    private Command Check()
    {
        Option<string?> user = Arguments.Text("--user", "NAME", "User who makes the request.");
        Option<string?> role = Arguments.Text("--role", "NAME", "Role whose session makes the request.");
        Option<string?> action = Arguments.Text("--action", "ACTION", "Action, such as dynamodb:GetItem.");
        Option<string?> resource = Arguments.Text("--resource", "RESOURCE", "Table name, ARN, or *.");
        Option<string[]> values = RecordOptions.Many(
            "--context", "KEY=VALUE", "Value of a condition key, such as dynamodb:LeadingKeys=alice.");
        action.Required = resource.Required = true;
        Command command = new(
            "check",
            $"Explain whether a request would be allowed. Nothing is executed. Exits with {CliExitCodes.Denied} if it "
            + "would be denied.")
        {
            user, role, action, resource, values, _records.Run.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(user) is null == result.GetResult(role) is null)
            {
                result.AddError("Specify either --user or --role.");
            }
        });
        return _records.Run.Bind(command, async (client, _, parsed, token) =>
        {
            CheckAccessRequest request = new()
            {
                Kind = parsed.GetValue(user) is null ? AccessKind.Role : AccessKind.User,
                Name = parsed.GetValue(user) ?? parsed.GetValue(role),
                Action = parsed.GetValue(action),
                Resource = parsed.GetValue(resource),
                Context =
                {
                    (parsed.GetValue(values) ?? []).Select(text => RecordOptions.Pair(text, values))
                        .Select(static pair => new ContextValue { Key = pair.Key, Value = pair.Value }),
                },
            };
            CheckAccessResponse decision = await client.CheckAccessAsync(request, token);
            _records.Run.Show(parsed, decision, IdentityView.Of(decision));
            _records.Run.Warn(new AccessChangeResponse { Warnings = { decision.Warnings } });
            _records.Run.ExitCode = decision.Allowed ? CliExitCodes.Done : CliExitCodes.Denied;
        });
    }
}
