namespace DynaCluster.Router.Seeding;

/// <summary>A seed cannot be read or applied, or a reset failed. The message is meant for the user.</summary>
public sealed class SeedException(string message) : Exception(message);
