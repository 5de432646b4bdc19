using System.Security.Cryptography.X509Certificates;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Replication.Services;

/// <summary>
/// Authenticates calls from other regions. The certificate identifies the calling region, regardless of what the
/// message claims.
/// </summary>
internal sealed class RegionCallers(ReplicatorParts parts, RegionTrust trust)
{
    /// <param name="claimed">The id of the region that the message claims to be from.</param>
    /// <returns>True if a certificate proves the claim; false if the caller has no trusted certificate and none is
    /// required.</returns>
    /// <exception cref="RpcException">The caller is denied access.</exception>
    public bool Admit(HttpContext call, uint claimed)
    {
        if (Admit(call) is not { } region)
        {
            return false;
        }

        if (RegionId.Of(region) != claimed)
        {
            throw Deny(call, $"the certificate belongs to {region} and is not valid for another region");
        }

        return true;
    }

    /// <summary>Authenticates a hello message, and removes the parts that its sender may not assert.</summary>
    /// <returns>The reason for rejecting the message; null if the rest of it may be processed.</returns>
    /// <exception cref="RpcException">The caller is denied access.</exception>
    public string? Admit(HttpContext call, RegionHello hello)
    {
        if (!hello.Invitation.IsEmpty)
        {
            // The catalog validates the secret.
            return hello is { Leaves: false, Region: { } invited } && call.Connection.ClientCertificate is { } presented
                && NodeUri.RegionOf(presented) == invited.Name && IsTrusted(presented, invited)
                ? null
                : throw Deny(call, "an invitation is valid only with the certificate of the region that presents it");
        }

        string? caller = Admit(call);
        if (hello.Region is not { } region || caller == region.Name)
        {
            return null;
        }

        bool sharesAuthority = region.Authorities.All(trust.OwnAuthorities.Contains);
        region.Authorities.Clear();
        if (caller is null)
        {
            return null;
        }

        if (hello.Leaves || Find(region.Name) is not null)
        {
            hello.Region = null;
            return hello.Leaves ? $"{caller} cannot act on behalf of {region.Name}" : null;
        }

        return sharesAuthority ? null : $"{region.Name} has a different CA and needs its own invitation";
    }

    /// <returns>The caller's region; null if the caller has no trusted certificate and none is required.</returns>
    private string? Admit(HttpContext call)
        => FindCertifiedRegion(call) ?? (trust.TakesUncertified(Loopback.Is(call.Connection.RemoteIpAddress))
            ? null
            : throw Deny(call, $"{parts.Catalog.Current.Cluster.Region} has no trusted certificate for this region. "
                + "Run `dyna region invite` there, then `dyna region add NAME --invite TOKEN` here"));

    /// <summary>
    /// Returns the region that the caller's certificate proves, or null. The certificate chain is validated once per
    /// connection, and again when the CAs change.
    /// </summary>
    private string? FindCertifiedRegion(HttpContext call)
    {
        if (trust.Own?.Current is not { } own || call.Connection.ClientCertificate is not { } presented
            || NodeUri.RegionOf(presented) is not { } name
            || call.Features.Get<IConnectionItemsFeature>()?.Items is not { } connection)
        {
            return null;
        }

        Validation validation = new(own, Find(name));
        lock (connection) // calls on one connection run concurrently
        {
            if (!validation.Equals(connection.TryGetValue(typeof(Validation), out object? known) ? known : null)
                && !IsTrusted(presented, validation.Region))
            {
                return null;
            }

            connection[typeof(Validation)] = validation;
            return name;
        }
    }

    private bool IsTrusted(X509Certificate2 presented, RegionDefinition? region)
        => trust.AuthoritiesOf(region).Issued(presented, parts.Time.GetUtcNow(), PresentedChains.Of(presented));

    private RegionDefinition? Find(string name)
        => parts.Catalog.Current.Regions.FirstOrDefault(one => one.Name == name);

    /// <summary>
    /// Rejects a call and closes its connection, because the caller's next connection may present a newer certificate.
    /// </summary>
    private static RpcException Deny(HttpContext call, string reason)
    {
        call.Connection.RequestClose();
        return new RpcException(new Status(StatusCode.PermissionDenied, reason));
    }

    private sealed record Validation(CertificatePair Own, RegionDefinition? Region);
}
