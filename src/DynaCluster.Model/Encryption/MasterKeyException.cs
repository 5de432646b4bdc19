namespace DynaCluster.Model.Encryption;

/// <summary>A master key cannot be read, or cannot decrypt a file. The message says what to do.</summary>
public sealed class MasterKeyException(string message) : Exception(message);
