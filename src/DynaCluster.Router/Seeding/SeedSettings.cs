using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Seeding;

/// <summary>The settings and the running totals with which the files of one seed are read.</summary>
/// <param name="Parameters">Values for the parameters of templates.</param>
/// <param name="Warn">Receives a message for each part of a file that is not applied.</param>
public sealed record SeedSettings(
    RouterOptions Router, IReadOnlyDictionary<string, string> Parameters, Action<string> Warn)
{
    internal HashSet<string> KnownParameters { get; } = [];

    internal long ItemBytes { get; set; }
}
