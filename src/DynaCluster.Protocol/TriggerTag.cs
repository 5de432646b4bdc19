namespace DynaCluster.Protocol;

/// <summary>The tag of the tables that dyna trigger keeps for itself, which a Lambda trigger would not have.</summary>
public static class TriggerTag
{
    public const string Key = "dynacluster-trigger";
    public const string Checkpoints = "checkpoints";
    public const string DeadLetters = "dead-letters";

    /// <returns>Null for an application's table.</returns>
    public static string? Of(TableDefinition table) => table.Tags.FirstOrDefault(static tag => tag.Key == Key)?.Value;
}
