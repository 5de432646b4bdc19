namespace DynaCluster.Node.Salvage;

/// <summary>Stopped data directories cannot be read as one cluster. The message says what to do.</summary>
public sealed class SalvageException(string message) : Exception(message);
