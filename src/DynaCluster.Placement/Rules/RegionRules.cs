using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Rules;

/// <summary>Rules for adding and removing other regions.</summary>
public static partial class RegionRules
{
    /// <summary>The total size of one region's CA certificates.</summary>
    private const int RegionAuthorityBytesMax = 16 * 1024;

    /// <summary>Another region may be given replicas from now on. One that is known already gets its new
    /// endpoints, behind those that an operator has given.</summary>
    public static Outcome<RegionDefinition> AddRegion(CatalogEdit edit, AddRegionChange change, DateTimeOffset now)
    {
        RegionDefinition region = change.Region.Clone();
        List<RegionDefinition> regions = edit.ReadRegions();
        RegionDefinition? known = regions.Find(one => one.Name == region.Name && one.ClusterId == region.ClusterId);
        if (!change.ReplacesGiven && known is { GivenEndpoints.Count: > 0 })
        {
            region.GivenEndpoints.Clear();
            region.GivenEndpoints.Add(known.GivenEndpoints);
        }

        if (region.GivenEndpoints.Count > 0)
        {
            SetEndpoints(region, region.Endpoints);
        }

        if (Check(region) is { } malformed)
        {
            return malformed;
        }

        if (known is null && CheckNewRegion(edit, regions, region) is { } error)
        {
            return error;
        }

        if (!change.Invitation.IsEmpty && !TryRedeem(edit, change.Invitation, now))
        {
            return ApiErrors.InvitationUnknown;
        }

        if (region.Authorities.Count == 0)
        {
            region.Authorities.Add(known?.Authorities ?? []);
        }

        region.AddedAtMs = known?.AddedAtMs ?? now.ToUnixTimeMilliseconds();
        if (!region.Equals(known))
        {
            edit.Store(regions.Where(one => one != known).Append(region)
                .OrderBy(one => one.Name, StringComparer.Ordinal));
        }

        return region;
    }

    /// <summary>The given endpoints, then as many others as there is room for.</summary>
    public static void SetEndpoints(RegionDefinition region, IEnumerable<string> others)
    {
        string[] all = [.. region.GivenEndpoints.Union(others, StringComparer.Ordinal).Take(Limits.RegionEndpointsMax)];
        region.Endpoints.Clear();
        region.Endpoints.Add(all);
    }

    /// <summary>Forgets a region. Replicas that were being deleted there count as deleted. The replicas of a lost
    /// region leave their tables, but that region keeps them if it returns.</summary>
    /// <param name="tables">Names of all tables.</param>
    public static Outcome<RegionDefinition> RemoveRegion(
        CatalogEdit edit, RemoveRegionChange change, IEnumerable<string> tables)
    {
        List<RegionDefinition> regions = edit.ReadRegions();
        if (regions.Find(one => one.Name == change.Name) is not { } region)
        {
            return ApiErrors.RegionNotFound(change.Name);
        }

        List<TableDefinition> left = [];
        List<string> incomplete = [];
        foreach (string name in tables)
        {
            if (edit.FindTable(name) is not { Global: { } global } table || global.Find(region.Id) is not { } replica)
            {
                continue;
            }

            if (replica.Status < TableReplicaStatus.Deleting && !change.Lost)
            {
                return replica.IsDraining
                    ? ApiErrors.RegionDrains(region.Name, name)
                    : ApiErrors.RegionInUse(region.Name, name);
            }

            if (global.IsMirror())
            {
                continue; // only the owner changes the members (hazard G12)
            }

            TableDefinition before = table.Clone();
            if (change.Lost)
            {
                (replica.RemovedBy, replica.DeletedVersion) = (replica.RegionId, 0);
            }
            else if (replica.Status == TableReplicaStatus.Deleting)
            {
                replica.DeletedVersion = replica.Version;
            }

            (replica.Status, replica.IsDraining) = (TableReplicaStatus.Removed, false);
            if (change.Lost && global.IsStranded())
            {
                incomplete.Add(name);
                global.Own()!.Status = TableReplicaStatus.Active; // a stranded replica exists
            }

            FollowOwnership(edit, before, table);
            TableRules.TellGroups(before, table);
            left.Add(table);
        }

        if (incomplete.Count > 0 && !change.AcceptsIncomplete)
        {
            return ApiErrors.ReplicasIncomplete(region.Name, incomplete);
        }

        left.ForEach(edit.Store);
        edit.Store(regions.Where(one => one != region));
        return region;
    }

    private static ApiError? CheckNewRegion(CatalogEdit edit, List<RegionDefinition> regions, RegionDefinition region)
    {
        ClusterDefinition own = edit.FindCluster()!; // regions are added to a cluster that is there
        return region.ClusterId == own.ClusterId || region.Name == own.Region ? ApiErrors.RegionIsOwn(region.Name)
            : region.Id == RegionId.Of(own.Region) ? ApiErrors.RegionOfSameId(region.Name, own.Region)
            : region.Account != own.Account ? ApiErrors.RegionOfOtherAccount(region.Name, region.Account, own.Account)
            : regions.Find(one => one.Name == region.Name) is { } named
                ? ApiErrors.RegionNameTaken(named.Name, own.Region)
            : regions.Find(one => one.ClusterId == region.ClusterId) is { } same
                ? ApiErrors.RegionKnownAs(region.Name, same.Name)
            : regions.Find(one => one.Id == region.Id) is { } alike ? ApiErrors.RegionOfSameId(region.Name, alike.Name)
            : regions.Count >= Limits.RegionsMax ? ApiErrors.TooManyRegions
            : null;
    }

    private static ApiError? Check(RegionDefinition region)
        => region.Name.Length is 0 or > Limits.RegionNameLengthMax || region.Id != RegionId.Of(region.Name)
            || region.ClusterId.Length == 0 ? ApiErrors.RegionMalformed("its name or its id")
            : region.Endpoints.Count is 0 or > Limits.RegionEndpointsMax || !region.Endpoints.All(NodeRules.IsAddress)
                || region.GivenEndpoints.Count > Limits.RegionEndpointsMax
                ? ApiErrors.RegionMalformed("its endpoints")
            : region.Authorities.Sum(static one => one.Length) > RegionAuthorityBytesMax
                ? ApiErrors.RegionMalformed("its CA certificates")
            : null;

    private static bool TryRedeem(CatalogEdit edit, ByteString hash, DateTimeOffset now)
    {
        Identities all = edit.ReadIdentities();
        if (all.Invitations.FirstOrDefault(one => one.SecretHash == hash) is not { } invitation
            || invitation.EndsAtMs < now.ToUnixTimeMilliseconds())
        {
            return false;
        }

        all.Invitations.Remove(invitation);
        edit.Store(all);
        return true;
    }
}
