using System.CommandLine;
using System.Security.Cryptography;
using DynaCluster.Cli.Views;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Cli.Commands;

/// <summary>Requests the usage of the other regions, at the endpoints that this region replicates to.</summary>
/// <param name="profiles">REGION=PROFILE for the regions that have access keys of their own.</param>
internal sealed class RegionUsageReader(ClusterConnector connector, ParseResult parsed, IReadOnlyList<string> profiles)
{
    /// <summary>A region that does not respond is added to the missing regions.</summary>
    public async Task<UsageReport> AddToAsync(UsageReport own, CancellationToken token)
    {
        RegionDefinition[] regions;
        try
        {
            regions = await ListAsync(token);
        }
        catch (Exception e) when (e is AdminException or CliException)
        {
            return own with
            {
                Missing =
                    [new("other regions", $"They cannot be listed: {Sentence(e)}", "Check `dyna region status`.")],
            };
        }

        (UsageResponse? Usage, MissingRegion? Missing)[] results =
            await Task.WhenAll(regions.Select(region => ReadAsync(region, own.Request, token)));
        return own with
        {
            Responses = [.. own.Responses, .. results.Select(static one => one.Usage).OfType<UsageResponse>()],
            Missing = [.. results.Select(static one => one.Missing).OfType<MissingRegion>()],
        };
    }

    private static string Sentence(Exception failure) => failure.Message.TrimEnd('.') + ".";

    private static string RemedyOf(Exception? failure, string region) => failure switch
    {
        CliException or
        { InnerException: RpcException { StatusCode: StatusCode.Unauthenticated or StatusCode.PermissionDenied } }
            => $"Each region has its own access keys. Add --region-profile {region}=PROFILE with a key of that region "
                + "that may read its usage.",
        _ => $"Check `dyna region status` and that this machine can reach the region, or run `dyna usage` in {region}.",
    };

    private async Task<RegionDefinition[]> ListAsync(CancellationToken token)
    {
        (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
        client.Dispose();
        if (!status.Nodes.Any(static node => node.Definition.Replicator))
        {
            return []; // only a replicator can connect regions
        }

        using AdminClient replicator = await connector.OpenReplicatorAsync(parsed, token);
        return [.. (await replicator.RegionStatusAsync(token)).Regions.Select(static region => region.Definition)];
    }

    private async Task<(UsageResponse?, MissingRegion?)> ReadAsync(
        RegionDefinition region, UsageRequest request, CancellationToken token)
    {
        string? authorities = null;
        try
        {
            string? profile = profiles.Select(static pair => pair.Split('=', 2))
                .LastOrDefault(pair => pair[0] == region.Name)?[1];
            ClientSecurity security = connector.SecurityFor(region.Name, profile, parsed);
            if (region.Authorities.Count > 0)
            {
                // Like this region's nodes, trust the other region's CAs for that region only. A client needs a file.
                authorities = Path.GetTempFileName();
                await File.WriteAllLinesAsync(
                    authorities,
                    [
                        security.AuthorityFile is { } file ? await File.ReadAllTextAsync(file, token) : "",
                        .. region.Authorities.Select(static one => PemEncoding.WriteString("CERTIFICATE", one.Span)),
                    ],
                    token);
                security = security with { AuthorityFile = authorities };
            }

            return (await RequestAsync(region, security, request, token), null);
        }
        catch (Exception e) when (e is AdminException or CliException or IOException or CryptographicException)
        {
            return (null, new MissingRegion(region.Name, Sentence(e), RemedyOf(e, region.Name)));
        }
        finally
        {
            if (authorities is not null)
            {
                File.Delete(authorities);
            }
        }
    }

    /// <summary>Tries the endpoints in order until a node responds.</summary>
    private static async Task<UsageResponse> RequestAsync(
        RegionDefinition region, ClientSecurity security, UsageRequest request, CancellationToken token)
    {
        AdminException failure = new("The region has no known endpoint.");
        foreach (string endpoint in region.Endpoints)
        {
            try
            {
                using AdminClient client = new(endpoint, security);
                UsageResponse usage = await client.UsageAsync(request, token);
                if (usage.Region == region.Name)
                {
                    return usage;
                }

                // A loopback or private address can mean another server on this machine than on the nodes.
                failure = new AdminException($"{endpoint} belongs to the region {usage.Region}.");
            }
            catch (AdminException e) when (e.InnerException is RpcException
            {
                StatusCode: not (StatusCode.Unauthenticated or StatusCode.PermissionDenied),
            })
            {
                failure = e;
            }
        }

        throw failure;
    }
}
