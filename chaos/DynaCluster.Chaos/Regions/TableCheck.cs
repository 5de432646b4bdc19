using DynaCluster.Chaos.Workloads;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;

namespace DynaCluster.Chaos.Regions;

/// <summary>What regions say of each other's replicas, and whether they would notice a difference.</summary>
internal static class TableCheck
{
    private const int ShownMax = 10;

    /// <returns>One line for each pair of regions, and one for each that differs.</returns>
    public static async Task<(IReadOnlyList<string> Digests, IReadOnlyList<string> Wrong)> CompareAsync(
        IReadOnlyList<Region> regions, CancellationToken token)
    {
        List<string> digests = [];
        List<string> wrong = [];
        foreach ((Region one, Region other) in regions.SelectMany(
            (one, at) => regions.Skip(at + 1).Select(other => (one, other))))
        {
            VerifyTableResponse said = await VerifyAsync(one, other, token);
            digests.Add(
                $"{one.Name} and {other.Name}: digests {said.Digest:X16} and {said.OtherDigest:X16}, "
                    + $"{said.Items} items");
            if (said.Differing > 0 || said.Digest != said.OtherDigest)
            {
                wrong.Add($"{one.Name} and {other.Name} differ in {said.Differing} items: "
                    + string.Join(", ", said.Keys.Select(static key => key.ToString())));
            }
        }

        return (digests, wrong);
    }

    /// <summary>Deletes an item in one region alone, by what looks like a delivery of the other one.</summary>
    /// <returns>Null: comparing the two names that item and no other one.</returns>
    public static async Task<string?> MissAsync(Region sender, Region receiver, CancellationToken token)
    {
        GlobalTable table = (await receiver.Watch.TableAsync(ClientField.ItemTable, token)).Global;
        using RegionClient door = new(
            receiver.Cluster.Places.Select(static place => place.GrpcAddress), TimeProvider.System,
            receiver.Faults.Site.Security?.AsNode is { } tls
                ? tls with { Own = sender.Faults.Site.Security?.AsNode?.Own }
                : null);
        if (await DeleteOneAsync(door, table, sender.Name, sender.Watch.Cluster, token) is { } failure)
        {
            return failure;
        }

        VerifyTableResponse said = await VerifyAsync(sender, receiver, token);
        return said is { Differing: 1, Keys.Count: 1 } && said.Digest != said.OtherDigest
            ? null
            : $"verification did not identify the one item deleted in {receiver.Name}: {said.Differing} items differ";
    }

    /// <summary>Sends a delivery in the name of another member, whose cluster has the given id.</summary>
    /// <returns>Null if one item was deleted.</returns>
    public static async Task<string?> DeleteOneAsync(
        RegionClient receiver, GlobalTable table, string sender, Guid cluster, CancellationToken token)
    {
        TableReplica member = table.Replicas.First(replica => replica.Region == sender);
        RegionVersionsResponse found = await receiver.ListVersionsAsync(
            new RegionVersionsRequest
            {
                Region = member.RegionId,
                Table = table.Id,
                Range = new VersionsRequest { HighHash = ulong.MaxValue, Limit = 1 },
            },
            token);
        if (found.Versions?.Versions is not [{ } victim])
        {
            return $"the region lists no item to delete: {found.Refusal}";
        }

        // A delivery must carry run records that agree with those that the receiver has recorded.
        RegionDefinition caller = new() { Id = member.RegionId, ClusterId = cluster.ToString() };
        SyncResponse known = await receiver.SyncAsync(new() { Region = caller, AcceptsPartial = true }, token);
        DeliveryResponse taken = await receiver.DeliverAsync(
            new DeliveryRequest
            {
                Region = member.RegionId,
                Table = table.Id,
                Membership = member.Version,
                Runs = known.Witnessed,
                Changes = { new VersionedItem { Key = victim.Key, Time = victim.Time + 1, Region = member.RegionId } },
            },
            token);
        if (taken.Verdict != DeliveryVerdict.Taken)
        {
            return $"the region did not accept a replicated change: {taken.Reason}";
        }

        return null;
    }

    private static async Task<VerifyTableResponse> VerifyAsync(Region one, Region other, CancellationToken token)
    {
        for (int node = 0; ; node++)
        {
            try
            {
                return await one.Admins[node].VerifyTableAsync(ClientField.ItemTable, other.Name, ShownMax, token);
            }
            catch (AdminException) when (node < one.Admins.Count - 1)
            {
                // the next one may answer
            }
        }
    }
}
