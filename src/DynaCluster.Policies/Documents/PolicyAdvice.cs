using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Finds the parts of a valid statement that probably do not do what their author expects.</summary>
internal static class PolicyAdvice
{
    /// <summary>The actions that give access to items without naming their keys.</summary>
    private static readonly PolicyAction[] s_keyless = Actions(
        "Scan PartiQLSelect GetRecords CreateBackup RestoreTableFromBackup RestoreTableToPointInTime "
        + "ExportTableToPointInTime");

    /// <summary>The actions that pass items on with all their attributes.</summary>
    private static readonly PolicyAction[] s_whole = Actions(
        "GetRecords RestoreTableFromBackup RestoreTableToPointInTime ExportTableToPointInTime CreateTableReplica "
        + "EnableKinesisStreamingDestination dynacluster:ReadArchive dynacluster:BeginRestore");

    private static readonly PolicyAction[] s_reads = Actions("GetItem BatchGetItem Query Scan PartiQLSelect");

    private static readonly PolicyAction[] s_writes = Actions(
        "PutItem UpdateItem DeleteItem ConditionCheckItem PartiQLUpdate PartiQLDelete");

    public static IEnumerable<string> Of(PolicyStatement statement, bool hasNotAction)
    {
        if (statement.Conditions.Any(static one => one.Operator.Kind == OperandKind.Arn && one.Values.Contains("*")))
        {
            yield return "A bare * matches no ARN in a condition. Use arn:* instead.";
        }

        if (statement.IsDenial)
        {
            yield break;
        }

        if (hasNotAction && statement.Actions.Contains(PolicyAction.Of("dynacluster:CreateKey")))
        {
            yield return "NotAction also allows the dynacluster: actions, which manage keys, policies and nodes. Add "
                + "dynacluster:* to NotAction unless this is an administrator's policy.";
        }

        string keyless = string.Join(", ", s_keyless.Where(action => statement.Actions.Contains(action)
            && (action != PolicyAction.Of("PartiQLSelect") || !On(statement, ConditionName.FullTableScan).Any())));
        Condition[] keys = [.. On(statement, ConditionName.LeadingKeys)];
        if (keyless.Length > 0 && keys.Length > 0
            && keys.All(static one => !one.Operator.RequiresMatch && one.Operator.Kind != OperandKind.Null))
        {
            yield return $"The condition on dynamodb:LeadingKeys holds for requests without keys, so {keyless} can "
                + "reach all items. Remove those actions, or add \"Null\": {\"dynamodb:LeadingKeys\": \"false\"}.";
        }

        bool limitsAttributes = On(statement, ConditionName.Attributes).Any();
        if (limitsAttributes && s_whole.Where(statement.Actions.Contains).ToArray() is [_, ..] whole
            && !statement.Conditions.Any(static one
                => one is { Key.IsOfItems: true, Operator: { RequiresMatch: true } or { Kind: OperandKind.Null } }))
        {
            yield return "The condition on dynamodb:Attributes holds for requests that name no attributes, so "
                + $"{string.Join<PolicyAction>(", ", whole)} can reach all of them. Remove those actions.";
        }

        if (limitsAttributes && statement.Actions.Overlaps(s_reads) && !On(statement, ConditionName.Select).Any())
        {
            yield return "A read without a projection returns all attributes. Add \"StringEqualsIfExists\": "
                + "{\"dynamodb:Select\": \"SPECIFIC_ATTRIBUTES\"}.";
        }

        if (limitsAttributes && statement.Actions.Overlaps(s_writes)
            && !On(statement, ConditionName.ReturnValues).Any())
        {
            yield return "A write can return all attributes. Add \"StringEqualsIfExists\": "
                + "{\"dynamodb:ReturnValues\": [\"NONE\", \"UPDATED_OLD\", \"UPDATED_NEW\"]}.";
        }
    }

    private static PolicyAction[] Actions(string names) => [.. names.Split(' ').Select(PolicyAction.Of)];

    private static IEnumerable<Condition> On(PolicyStatement statement, ConditionName name)
        => statement.Conditions.Where(condition => condition.Key.Name == name);
}
