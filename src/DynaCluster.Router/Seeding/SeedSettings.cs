using DynaCluster.Model;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Seeding;

/// <summary>The settings and the running totals with which the files of one seed are read.</summary>
/// <param name="Parameters">Values for the parameters of templates.</param>
/// <param name="Warn">Receives a message for each part of a file that is not applied.</param>
public sealed record SeedSettings(
    RouterOptions Router, IReadOnlyDictionary<string, string> Parameters, Action<string> Warn)
{
    /// <summary>Supplies the variables ${env:NAME} of a serverless.yml.</summary>
    public Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;

    internal HashSet<string> KnownParameters { get; } = [];

    internal long ItemBytes { get; set; }

    /// <returns>Null if the user has not passed the parameter.</returns>
    internal string? Find(string parameter)
    {
        KnownParameters.Add(parameter);
        return Parameters.GetValueOrDefault(parameter);
    }

    internal static SeedException Missing(string parameter, SeedPosition use)
        => use.Error($"{parameter} has no value. Pass --seed-parameters {ShellWord.Of(parameter)}=VALUE.");
}
