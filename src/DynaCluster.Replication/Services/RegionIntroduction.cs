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
        string? refusal = WhyNoInvitations() ?? await ChangeAsync(new CatalogRequest { Identity = change }, token);
        return refusal is null ? new() { Invitation = Invitations.Format(invitation) } : new() { Refusal = refusal };
    }

    /// <summary>Introduces this region to the one that has invited it.</summary>
    public async Task<AddRegionResponse> AcceptAsync(AcceptInvitationRequest request, CancellationToken token)
    {
        if (Invitations.Parse(request.Invitation) is not { } invitation || request.Region is not { } asked)
        {
            return Refuse(
                "The invitation is incomplete or invalid. Copy the whole token that `dyna region invite` printed.");
        }

        return WhyNoInvitations() is { } refusal ? Refuse(refusal) : await AddAsync(asked, invitation, token);
    }

    /// <summary>Introduces this region and another one to each other, and that one to all others that this one knows.
    /// </summary>
    public Task<AddRegionResponse> AddAsync(AddRegionRequest request, CancellationToken token)
        => AddAsync(request, invitation: null, token);

    private async Task<AddRegionResponse> AddAsync(
        AddRegionRequest request, InvitationToken? invitation, CancellationToken token)
    {
        string[] endpoints = [.. request.Endpoints.Count > 0 ? request.Endpoints : invitation?.Region.Endpoints ?? []];
        if (endpoints.Length == 0 || !endpoints.All(static endpoint => NodeAddresses.TryParse(endpoint, out _, out _)))
        {
            return Refuse("the endpoints must be a comma-separated list of HOST:GRPCPORT");
        }

        RegionDefinition own = OwnRegion.Of(parts.Catalog.Current, trust);
        RegionDefinition? known = parts.Catalog.Current.Regions.FirstOrDefault(region => region.Name == request.Name);
        ChannelTls? tls = invitation is null
            ? trust.TlsTo(known ?? new RegionDefinition { Name = request.Name })
            : (trust with { AllowsClearText = false }).TlsTo(invitation.Region);
        using RegionClient client = new(endpoints, parts.Time, tls);
        try
        {
            RegionDefinition theirs = invitation?.Region ?? await AskWhoAsync(client, token);
            if (theirs.Name != request.Name)
            {
                return Refuse($"the region at these endpoints is {theirs.Name}, not {request.Name}");
            }

            // What the operator calls it by works from here, which is not certain of what it says itself.
            theirs.GivenEndpoints.Clear();
            theirs.GivenEndpoints.Add(request.Endpoints.Distinct().Take(Model.Limits.RegionEndpointsMax));
            RegionRules.SetEndpoints(theirs, theirs.Endpoints);
            AddRegionChange change = new() { Region = theirs, ReplacesGiven = request.Endpoints.Count > 0 };
            if (await ChangeAsync(new CatalogRequest { AddRegion = change }, token) is { } refusal)
            {
                return Refuse(refusal);
            }

            RegionHello hello = new() { Region = own, Invitation = invitation?.Secret ?? ByteString.Empty };
            RegionHelloResponse answer = await client.HelloAsync(hello, token);
            if (answer.Refusal.Length > 0)
            {
                if (known is null)
                {
                    await ChangeAsync(
                        new CatalogRequest { RemoveRegion = new RemoveRegionChange { Name = theirs.Name } }, token);
                }

                return Refuse($"{theirs.Name} rejected the request: {answer.Refusal}");
            }

            AddRegionResponse response = new() { Region = theirs };
            response.Notes.Add(await IntroduceOthersAsync(client, theirs, token));
            return response;
        }
        catch (RegionUnreachableException e)
        {
            return Refuse(e.Message);
        }
    }

    private static AddRegionResponse Refuse(string reason) => new() { Refusal = reason };

    /// <summary>Only an invitation makes this region believe in another authority.</summary>
    private static async Task<RegionDefinition> AskWhoAsync(RegionClient client, CancellationToken token)
    {
        RegionDefinition said = (await client.HelloAsync(new RegionHello(), token)).Region;
        said.Authorities.Clear();
        return said;
    }

    private string? WhyNoInvitations() => trust.Own is null
        ? NeedsCertificates
        : AccessRules.CheckCredentialsLevel(parts.Catalog.Current.Nodes.Values)?.Message;

    /// <returns>What is left to do.</returns>
    private async Task<List<string>> IntroduceOthersAsync(
        RegionClient client, RegionDefinition added, CancellationToken token)
    {
        List<string> notes = [];
        foreach (RegionDefinition other in parts.Catalog.Current.Regions.Where(region => region.Name != added.Name))
        {
            RegionHelloResponse answer = await client.HelloAsync(new RegionHello { Region = other }, token);
            string? refusal = answer.Refusal.Length > 0
                ? answer.Refusal
                : await TellAsync(other, new RegionHello { Region = added }, token);
            if (refusal is not null)
            {
                notes.Add(
                    $"{other.Name} and {added.Name} are not connected to each other yet ({refusal}). Repeat this "
                    + "command, or run `dyna region add` in one of those regions.");
            }
        }

        return notes;
    }

    /// <returns>Why it did not take it; null: it did.</returns>
    private async Task<string?> TellAsync(RegionDefinition region, RegionHello hello, CancellationToken token)
    {
        using RegionClient client = new(region.Endpoints, parts.Time, trust.TlsTo(region));
        try
        {
            RegionHelloResponse answer = await client.HelloAsync(hello, token);
            return answer.Refusal.Length > 0 ? answer.Refusal : null;
        }
        catch (RegionUnreachableException e)
        {
            return e.Message;
        }
    }

    /// <returns>Why it is refused; null: done.</returns>
    private async Task<string?> ChangeAsync(CatalogRequest change, CancellationToken token)
    {
        Outcome<TableDefinition> outcome = await parts.Client.ChangeCatalogAsync(change, token);
        return outcome.Error?.Message;
    }
}
