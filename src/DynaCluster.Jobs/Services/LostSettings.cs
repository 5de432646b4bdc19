using DynaCluster.Jobs.Timelines;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Translates the settings in a lost cluster's catalog file for this cluster, and finds those that this
/// cluster lacks.</summary>
internal sealed class LostSettings(ArchivedCatalog lost, CatalogSnapshot own)
{
    private readonly ClusterMove _move = new(lost.Cluster, own.Cluster);

    /// <summary>A table that is restored under its own name has its tags and its resource policy from the start.
    /// </summary>
    /// <param name="withSettings">See <see cref="BeginRestoreRequest.WithSettings"/>.</param>
    public void Complete(BeginJob restore, bool withSettings)
    {
        (TableDefinition source, string name) = (restore.Job.Table, restore.Target.Name);
        if (withSettings)
        {
            source = lost.Tables.FirstOrDefault(table => table.TableUuid == source.TableUuid) ?? source;
            restore.Target = DraftOf(source.AsHere(), name);
            restore.Job.Restore.Settings = SettingsOf(source);
        }

        restore.Target.Encryption?.KmsKey = _move.Arn(restore.Target.Encryption.KmsKey);
        if (source.Name == name && lost.Tables.FirstOrDefault(table => table.Name == name) is { } last)
        {
            restore.Target.Tags.Add(last.Tags);
            restore.ResourcePolicy = FindPolicy(AccessKind.TablePolicy, last.Id);
        }
    }

    /// <summary>The policy and tags that protected a table's items.</summary>
    /// <param name="target">The name under which it is restored, if it is.</param>
    /// <returns>The rules or null, and whether the restored table gets them.</returns>
    public (AccessRecord? Rules, bool IsKept) RulesOf(TableDefinition table, string? target)
    {
        AccessRecord? retained = FindPolicy(AccessKind.DeletedTable, table.Id);
        return retained is null && lost.Tables.FirstOrDefault(one => one.Name == table.Name) is { } last
            ? (AccessRules.RulesOf(last, FindPolicy(AccessKind.TablePolicy, last.Id)), target == table.Name)
            : (retained, false);
    }

    /// <summary>A user whose name is taken here is left out, because a new cluster usually has its first
    /// administrator already.</summary>
    public (IdentityExport Identities, RestoreIdentitiesResponse Result) PlanIdentities()
    {
        Dictionary<string, AccessRecord> present = ArchivedCatalogs.IdentitiesOf(own)
            .Where(static record => record.Kind == AccessKind.User).ToDictionary(static user => user.Name);
        AccessRecord[] records = [.. lost.Identities.Records.Select(_move.Of)];
        AccessRecord[] users = [.. records.Where(static record => record.Kind == AccessKind.User)];
        AccessRecord[] taken = [.. users.Where(user => present.GetValueOrDefault(user.Name, user).Id != user.Id)];
        IdentityExport rest = new()
        {
            Format = lost.Identities.Format,
            Records = { records.Except(taken) },
            DeletedKeys = { lost.Identities.DeletedKeys },
            Keys = { lost.Identities.Keys.Where(key => taken.All(user => user.Name != key.User)) },
        };
        return (rest, new RestoreIdentitiesResponse
        {
            Users = (uint)(users.Length - taken.Length),
            Keys = (uint)rest.Keys.Count(static key => key.Secret.Length > 0),
            SkippedUsers = { taken.Select(static user => user.Name) },
            DifferingUsers = { from user in taken where !IsEquivalent(user, present[user.Name]) select user.Name },
            LostKeys = { from key in rest.Keys where key.Secret.Length == 0 && !HasKey(key) select key.KeyId },
        });
    }

    public void Describe(LostCluster cluster)
    {
        ArchivedInventory inventory = lost.Inventory ?? new ArchivedInventory();
        Dictionary<(AccessKind, string), AccessRecord> present =
            ArchivedCatalogs.IdentitiesOf(own).ToDictionary(static record => (record.Kind, record.Name));
        cluster.Settings = new LostClusterSettings
        {
            Throughput = lost.Cluster.Throughput,
            Replicas = lost.Cluster.Replicas,
            DefaultProtection = lost.Cluster.DefaultProtection,
            Regions = { inventory.Regions },
            HasInventory = lost.Inventory is not null,
            LacksAuthentication = inventory.CredentialsRequired && !own.Identities.CredentialsRequired,
        };
        foreach (IdentityName identity in inventory.Identities)
        {
            string name = $"{AccessRecords.WordOf(identity.Kind)} {identity.Name}";
            if (!present.TryGetValue((identity.Kind, identity.Name), out AccessRecord? record))
            {
                cluster.Settings.MissingIdentities.Add(name);
            }
            else if (ArchivedCatalogs.NameOf(record).Equals(identity) && !_move.Of(record).Equals(record))
            {
                cluster.Settings.UnmovedIdentities.Add(name);
            }
        }

        // A principal that the lost cluster had already deleted is not missing.
        HashSet<string> ids = [.. present.Values.Select(static record => record.Id)];
        HashSet<string> existed = [.. inventory.Identities.Select(static identity => identity.Id)];
        foreach (LostTable table in cluster.Tables)
        {
            uint stream = table.Table.Stream?.Id ?? 0;
            table.MissingPrincipals.Add((PolicyOf(table.Table)?.PrincipalIds ?? [])
                .Where(one => !ids.Contains(one.Value) && (lost.Inventory is null || existed.Contains(one.Value)))
                .Select(static principal => principal.Key));
            table.HasStreamPolicy = FindPolicy(AccessKind.StreamPolicy, stream) is not null;
            table.StreamTags.Add(StreamTagsOf(table.Table));
            table.PresentId = own.Find(table.Table.Name)?.Definition is { Status: not TableStatus.Deleting } same
                ? same.Id
                : 0;
        }
    }

    private bool IsEquivalent(AccessRecord user, AccessRecord present)
        => present.Equals(new AccessRecord(user)
        {
            Id = present.Id,
            CreatedAtMs = present.CreatedAtMs,
            ChangedAtMs = present.ChangedAtMs,
        }) && lost.Identities.Keys.Where(key => key.User == user.Name).All(HasKey);

    private bool HasKey(ExportedKey key) => AccessRules.FindKey(own.Identities, key.KeyId) is var (user, found)
        && user.Name == key.User && found.Disabled == key.Disabled;

    /// <summary>The operator may have stored the policy again since an earlier run.</summary>
    private AccessRecord? PolicyOf(TableDefinition table) => own.Find(table.Name) is { } restored
        ? own.Access.Find(AccessKind.TablePolicy, AccessRecords.NameOf(restored.Definition.Id))
        : FindPolicy(AccessKind.TablePolicy, table.Id);

    private AccessRecord? FindPolicy(AccessKind kind, uint id) => lost.ResourcePolicies
        .Where(one => one.Kind == kind && one.Name == AccessRecords.NameOf(id)).Select(_move.Of).FirstOrDefault();

    private TableTag[] StreamTagsOf(TableDefinition table)
        => [.. lost.Inventory?.Streams.FirstOrDefault(one => one.Id == table.Stream?.Id)?.Tags ?? []];

    /// <summary>A stream that had a policy stays off, because it would be unprotected.</summary>
    private RestoreSettings SettingsOf(TableDefinition last) => new()
    {
        DeletionProtection = last.DeletionProtection,
        Stream = FindPolicy(AccessKind.StreamPolicy, last.Stream?.Id ?? 0) is null ? last.Stream : null,
        StreamTags = { StreamTagsOf(last) },
        TtlAttribute = SharedSettings.ExpiryAttribute(last) ?? "",
        RecoveryPeriodDays = last.RecoveryPeriodDays,
        BackupSchedule = last.BackupSchedule is { } schedule ? new(schedule) { LastAtMs = 0, FirstAtMs = 0 } : null,
    };

    private TableDefinition DraftOf(TableDefinition last, string name)
    {
        TableDefinition draft = RecoveryFacts.DraftOf(last, name);
        (draft.TableClass, draft.Capacity) = (last.TableClass, CapacityOf(last.Capacity));
        (draft.WarmReadUnits, draft.WarmWriteUnits) = (last.WarmReadUnits, last.WarmWriteUnits);
        foreach (GlobalIndexDefinition index in draft.GlobalIndexes)
        {
            GlobalIndexDefinition source = SharedSettings.FindLive(last, index.Name)!; // the draft is made from it
            index.Capacity = CapacityOf(source.Capacity);
            (index.WarmReadUnits, index.WarmWriteUnits) = (source.WarmReadUnits, source.WarmWriteUnits);
        }

        return draft;
    }

    private CapacityState? CapacityOf(CapacityState? last)
    {
        CapacityState? state = last?.Clone();
        state?.ReadScaling?.RoleArn = _move.Arn(state.ReadScaling.RoleArn);
        state?.WriteScaling?.RoleArn = _move.Arn(state.WriteScaling.RoleArn);
        return state;
    }
}
