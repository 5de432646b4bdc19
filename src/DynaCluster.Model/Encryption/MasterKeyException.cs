namespace DynaCluster.Model.Encryption;

/// <summary>A master key cannot be read, or cannot decrypt a file. The message says what to do.</summary>
public sealed class MasterKeyException(string message) : Exception(message)
{
    /// <summary>The file is damaged, so no other master key would help.</summary>
    public bool IsDamage { get; init; }
}
