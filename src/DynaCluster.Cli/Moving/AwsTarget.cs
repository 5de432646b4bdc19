using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Moving;

/// <summary>Where the AWS CLI and the SDKs reach a server. Without its endpoint, they would go to AWS.</summary>
/// <param name="Url">Null if the server's HTTP address is unknown.</param>
internal sealed record AwsTarget(string? Url, string Region)
{
    /// <summary>For the end of an aws command.</summary>
    public string Options => $"--region {ShellWord.Of(Region)} --endpoint-url {ShellWord.Of(Url ?? "URL")}";

    /// <summary>Selects a running router, preferably the node that has reported the status.</summary>
    public static AwsTarget Of(ClusterStatusResponse status) => new(
        status.Nodes.Where(static node => node is { Alive: true, Definition.HttpAddress.Length: > 0 })
            .OrderByDescending(node => node.Definition.Id == status.AnsweredBy)
            .Select(static node => $"{(node.Definition.Tls ? "https" : "http")}://{node.Definition.HttpAddress}")
            .FirstOrDefault(),
        status.Region);
}
