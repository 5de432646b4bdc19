using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Model.Time;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using DynaCluster.Replication;
using DynaCluster.Replication.Links;

namespace DynaCluster.Cluster.Tests.Server.Security;

public sealed class ProtectedRegionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS14_A_region_comes_in_by_invitation_and_speaks_for_itself_alone()
    {
        using SecureSite us = new(), eu = new("eu-west-1");
        await using ServerProcess first = await us.StartAsync(), second = await eu.StartAsync();
        using AdminClient usAdmin = us.Operate(first), euAdmin = eu.Operate(second);
        await Assert.ThrowsAsync<AdminException>(() => usAdmin.AddRegionAsync(eu.Region, [euAdmin.Endpoint], Token));
        string invitation = await euAdmin.InviteRegionAsync(Token);
        await usAdmin.AcceptInvitationAsync(eu.Region, invitation, [], Token);
        await Assert.ThrowsAsync<AdminException>(() => usAdmin.AcceptInvitationAsync(eu.Region, invitation, [], Token));
        using AmazonDynamoDBClient there = us.CreateClient(new Uri(first.Endpoint));
        using AmazonDynamoDBClient here = eu.CreateClient(new Uri(second.Endpoint));
        await RegionPair.ShareTableAsync(there, here, eu.Region);

        // No certificate; one that eu's authority made for a third region; one of a third region that is let in.
        using SecureSite forged = new("ap-south-1", authority: eu), third = new("ap-south-1", authority: us);
        RegionDefinition euSaid = (await euAdmin.RegionStatusAsync(Token)).Own;
        foreach (SecureSite? caller in new[] { null, forged, third })
        {
            using RegionClient client = To(usAdmin, us.AsNode with { Own = caller?.Node });
            RegionUnreachableException refused = await Assert.ThrowsAsync<RegionUnreachableException>(
                async () => await client.DeliverAsync(new DeliveryRequest { Region = euSaid.Id }, Token));
            Assert.Contains(caller == third ? "not valid for another" : "no trusted certificate", refused.Message);
        }

        await AssertKeptFromTableAsync(usAdmin, us.AsNode with { Own = third.Node }, us.AsNode with { Own = eu.Node });

        // The other region follows a change of the authority by itself.
        Task KnowsAsync(int count) => Eventually.IsSoAsync($"{count} authorities are known", async ()
            => (await usAdmin.RegionStatusAsync(Token)).Regions[^1].Definition.Authorities.Count == count);
        eu.Folder.AddAuthority();
        await KnowsAsync(2);
        eu.Folder.Issue(eu.Region, eu.Folder.Hosts, days: 1);
        eu.Folder.DropAuthorities();
        await KnowsAsync(1);
        await here.PutItemAsync(RegionPair.Table, RegionPair.Item("after", "2"), Token);
        await Eventually.IsSoAsync("it arrives", async () => await RegionPair.ReadAsync(there, "after") == "2");
        using RegionClient stolen = To(usAdmin, us.AsNode with { Own = eu.Node });
        await Assert.ThrowsAsync<RegionUnreachableException>(async () => await stolen.HelloAsync(new(), Token));
    }

    [Fact(Explicit = true)]
    public async Task Regions_accept_certificates_of_an_intermediate_authority_that_is_not_in_their_CA_file()
    {
        CertificateChains chains = new();
        using SecureSite us = new(), eu = new("eu-west-1");
        foreach (SecureSite site in new[] { us, eu })
        {
            CertificateFiles files = chains.Issue(site.Region);
            await File.WriteAllTextAsync(site.At("certs/tls.crt"), files.CertificatePem, Token);
            await File.WriteAllTextAsync(site.At("certs/tls.key"), files.KeyPem, Token);
            await File.WriteAllTextAsync(site.At("certs/ca.crt"), files.AuthorityPem, Token);
        }

        await using ServerProcess first = await us.StartAsync(), second = await eu.StartAsync();
        using AdminClient usAdmin = us.Operate(first), euAdmin = eu.Operate(second);

        await usAdmin.AddRegionAsync(eu.Region, [euAdmin.Endpoint], Token);

        Assert.Equal(us.Region, Assert.Single((await euAdmin.RegionStatusAsync(Token)).Regions).Definition.Name);
    }

    private static RegionClient To(AdminClient region, ChannelTls tls)
        => new([region.Endpoint], TimeProvider.System, tls);

    private static async Task AssertKeptFromTableAsync(AdminClient admin, ChannelTls asThird, ChannelTls asReplica)
    {
        using RegionClient third = To(admin, asThird), replica = To(admin, asReplica);
        RegionDefinition known = (await admin.RegionStatusAsync(Token)).Regions[0].Definition;
        RegionDefinition own = new(known) { Name = "ap-south-1", Id = RegionId.Of("ap-south-1"), ClusterId = "third" };
        Assert.Empty((await third.HelloAsync(new RegionHello { Region = own }, Token)).Refusal);
        Assert.Contains(
            "on behalf of", (await third.HelloAsync(new() { Region = known, Leaves = true }, Token)).Refusal);
        await Eventually.IsSoAsync("two known", async () => (await admin.RegionStatusAsync(Token)).Regions.Count == 2);

        SyncRequest request = new() { Region = known, AcceptsPartial = true };
        GlobalTableNews news = (await replica.SyncAsync(request, Token)).Tables[0];
        GlobalTable table = news.Definition.Global;
        table.Replicas.Insert(0, new TableReplica(table.Replicas[0]) { Region = own.Name, RegionId = own.Id });
        Assert.Empty((await third.SyncAsync(new(request) { Region = own, Tables = { news } }, Token)).Tables);
        Assert.NotEmpty((await third.ListVersionsAsync(new() { Region = own.Id, Table = table.Id }, Token)).Refusal);
    }
}
