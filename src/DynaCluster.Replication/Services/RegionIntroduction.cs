using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Replication.Links;
using Google.Protobuf;

namespace DynaCluster.Replication.Services;

/// <summary>
/// Registers regions with each other. Repeating the operation is safe and completes any unfinished work.
/// </summary>
internal sealed class RegionIntroduction(ReplicatorParts parts, RegionTrust trust)
{
    private const string NeedsCertificates = "Invitations require that the nodes of both regions run with --certs. "
        + "Without certificates, use `dyna region add NAME --endpoints HOST:GRPCPORT`.";

    public async Task<InviteRegionResponse> InviteAsync(CancellationToken token)
    {
        InvitationToken invitation = Invitations.Create(OwnRegion.Of(parts.Catalog.Current, trust));
        IdentityChange change = new() { Invite = Invitations.HashOf(invitation.Secret) };
        string? refusal = trust.Own is null ? NeedsCertificates : await ChangeAsync(new() { Identity = change }, token);
        return refusal is null ? new() { Invitation = Invitations.Format(invitation) } : new() { Refusal = refusal };
    }

    /// <summary>Introduces this region to the one that has invited it.</summary>
    public async Task<AddRegionResponse> AcceptAsync(AcceptInvitationRequest request, CancellationToken token)
    {
        if (Invitations.Parse(request.Invitation) is not { } invitation || request.Region is not { } requested)
        {
            return Reject(
                "The invitation is incomplete or invalid. Copy the whole token that `dyna region invite` printed.");
        }

        return trust.Own is null ? Reject(NeedsCertificates) : await AddAsync(requested, invitation, token);
    }

    /// <summary>
    /// Registers this region and another one with each other, then does the same for that region and every other region
    /// that this one knows.
    /// </summary>
    public Task<AddRegionResponse> AddAsync(AddRegionRequest request, CancellationToken token)
        => AddAsync(request, invitation: null, token);

    private async Task<AddRegionResponse> AddAsync(
        AddRegionRequest request, InvitationToken? invitation, CancellationToken token)
    {
        string[] endpoints = [.. request.Endpoints.Count > 0 ? request.Endpoints : invitation?.Region.Endpoints ?? []];
        if (endpoints.Length == 0 || !endpoints.All(static endpoint => NodeAddresses.TryParse(endpoint, out _, out _)))
        {
            return Reject("the endpoints must be a comma-separated list of HOST:GRPCPORT");
        }

        RegionDefinition own = OwnRegion.Of(parts.Catalog.Current, trust);
        RegionDefinition? known = parts.Catalog.Current.Regions.FirstOrDefault(region => region.Name == request.Name);
        ChannelTls? tls = invitation is null
            ? trust.TlsTo(known ?? new RegionDefinition { Name = request.Name })
            : (trust with { AllowsClearText = false }).TlsTo(invitation.Region);
        using RegionClient client = new(endpoints, parts.Time, tls);
        try
        {
            RegionDefinition theirs = invitation?.Region ?? await FetchDefinitionAsync(client, token);
            if (theirs.Name != request.Name)
            {
                return Reject($"the region at these endpoints is {theirs.Name}, not {request.Name}");
            }

            // The operator's endpoints come first: they work from here, while those that the region advertises may not.
            theirs.GivenEndpoints.Clear();
            theirs.GivenEndpoints.Add(request.Endpoints.Distinct().Take(Model.Limits.RegionEndpointsMax));
            RegionRules.SetEndpoints(theirs, theirs.Endpoints);
            AddRegionChange change = new() { Region = theirs, ReplacesGiven = request.Endpoints.Count > 0 };
            if (await ChangeAsync(new CatalogRequest { AddRegion = change }, token) is { } refusal)
            {
                return Reject(refusal);
            }

            RegionHello hello = new() { Region = own, Invitation = invitation?.Secret ?? ByteString.Empty };
            hello.Runs = new RollbackDetector(parts).Present();
            RegionHelloResponse reply = await client.HelloAsync(hello, token);
            if (reply.Refusal.Length > 0)
            {
                if (known is null)
                {
                    await ChangeAsync(
                        new CatalogRequest { RemoveRegion = new RemoveRegionChange { Name = theirs.Name } }, token);
                }

                return Reject($"{theirs.Name} rejected the request: {reply.Refusal}");
            }

            AddRegionResponse response = new() { Region = theirs };
            response.Notes.Add(await IntroduceOthersAsync(client, theirs, token));
            return response;
        }
        catch (RegionUnreachableException e)
        {
            return Reject(e.Message);
        }
    }

    private static AddRegionResponse Reject(string reason) => new() { Refusal = reason };

    /// <summary>
    /// Requests the other region's definition. Its CA certificates are discarded, because only an invitation makes this
    /// region trust another CA.
    /// </summary>
    private static async Task<RegionDefinition> FetchDefinitionAsync(RegionClient client, CancellationToken token)
    {
        RegionDefinition region = (await client.HelloAsync(new RegionHello(), token)).Region;
        region.Authorities.Clear();
        return region;
    }

    /// <returns>A note for the operator about each pair of regions that could not be connected.</returns>
    private async Task<List<string>> IntroduceOthersAsync(
        RegionClient client, RegionDefinition added, CancellationToken token)
    {
        List<string> notes = [];
        foreach (RegionDefinition other in parts.Catalog.Current.Regions.Where(region => region.Name != added.Name))
        {
            RegionHelloResponse reply = await client.HelloAsync(new RegionHello { Region = other }, token);
            string? refusal = reply.Refusal.Length > 0
                ? reply.Refusal
                : await SendHelloAsync(other, new RegionHello { Region = added }, token);
            if (refusal is not null)
            {
                notes.Add(
                    $"{other.Name} and {added.Name} are not connected to each other yet ({refusal}). Repeat this "
                    + "command, or run `dyna region add` in one of those regions.");
            }
        }

        return notes;
    }

    /// <returns>Why the region rejected the request or could not be reached; null on success.</returns>
    private async Task<string?> SendHelloAsync(RegionDefinition region, RegionHello hello, CancellationToken token)
    {
        using RegionClient client = new(region.Endpoints, parts.Time, trust.TlsTo(region));
        try
        {
            RegionHelloResponse reply = await client.HelloAsync(hello, token);
            return reply.Refusal.Length > 0 ? reply.Refusal : null;
        }
        catch (RegionUnreachableException e)
        {
            return e.Message;
        }
    }

    /// <returns>Why the change failed; null on success.</returns>
    private async Task<string?> ChangeAsync(CatalogRequest change, CancellationToken token)
    {
        Outcome<TableDefinition> outcome = await parts.Client.ChangeCatalogAsync(change, token);
        return outcome.Error?.Message;
    }
}
