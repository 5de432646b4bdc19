using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.Recovery;

/// <summary>The table that a restore request asks for: its name and its overrides. Absent members are null.</summary>
internal sealed class RestoreTarget
{
    private string? Name { get; init; }

    private string? Mode { get; init; }

    private ThroughputMember? Throughput { get; init; }

    private OnDemandMember? OnDemand { get; init; }

    private SSESpecification? Encryption { get; init; }

    private List<GlobalIndexMember>? GlobalIndexes { get; init; }

    private List<LocalIndexMember>? LocalIndexes { get; init; }

    private List<VectorIndex>? VectorIndexes { get; init; }

    public static RestoreTarget Of(RestoreTableFromBackupRequest request) => new()
    {
        Name = request.HasTargetTableName ? request.TargetTableName : null,
        Mode = request.HasBillingModeOverride ? request.BillingModeOverride : null,
        Throughput = TableMembers.Of(request.ProvisionedThroughputOverride),
        OnDemand = TableMembers.Of(request.OnDemandThroughputOverride),
        Encryption = request.SseSpecificationOverride,
        GlobalIndexes = TableMembers.ListOf(
            request.GlobalSecondaryIndexOverride, request.GlobalSecondaryIndexOverrideIsEmpty, TableMembers.Of),
        LocalIndexes = TableMembers.ListOf(
            request.LocalSecondaryIndexOverride, request.LocalSecondaryIndexOverrideIsEmpty, TableMembers.Of),
        VectorIndexes = TableMembers.ListOf(
            request.VectorIndexOverride, request.VectorIndexOverrideIsEmpty, static index => index),
    };

    public static RestoreTarget Of(RestoreTableToPointInTimeRequest request) => new()
    {
        Name = request.HasTargetTableName ? request.TargetTableName : null,
        Mode = request.HasBillingModeOverride ? request.BillingModeOverride : null,
        Throughput = TableMembers.Of(request.ProvisionedThroughputOverride),
        OnDemand = TableMembers.Of(request.OnDemandThroughputOverride),
        Encryption = request.SseSpecificationOverride,
        GlobalIndexes = TableMembers.ListOf(
            request.GlobalSecondaryIndexOverride, request.GlobalSecondaryIndexOverrideIsEmpty, TableMembers.Of),
        LocalIndexes = TableMembers.ListOf(
            request.LocalSecondaryIndexOverride, request.LocalSecondaryIndexOverrideIsEmpty, TableMembers.Of),
        VectorIndexes = TableMembers.ListOf(
            request.VectorIndexOverride, request.VectorIndexOverrideIsEmpty, static index => index),
    };

    /// <summary>Makes the checks that do not depend on the source.</summary>
    /// <param name="rules">The violations of the request's other members.</param>
    public ApiError? Check(Constraints rules)
    {
        TableNames.Check(Name, "targetTableName", ref rules);
        rules.OneOf(Mode, "billingModeOverride", "PROVISIONED", "PAY_PER_REQUEST");
        TableConstraints.CheckThroughput(Throughput, "", ref rules, "provisionedThroughputOverride");
        IndexConstraints.Check(GlobalIndexes, "globalSecondaryIndexOverride", ref rules);
        TableConstraints.CheckLocalIndexes(LocalIndexes, "localSecondaryIndexOverride", ref rules);
        VectorIndexMembers.Constrain(VectorIndexes ?? [], "vectorIndexOverride", ref rules);
        KmsKeys.CheckType(Encryption, "sSESpecificationOverride", ref rules);
        return rules.Error ?? (Mode, Throughput) switch
        {
            ("PROVISIONED", null) => ApiErrors.RestoreThroughputMissing,
            ("PAY_PER_REQUEST", not null) => ApiErrors.RestoreThroughputOnDemand,
            (_, not null) => TableDraft.CheckUnits(Throughput),
            _ => null,
        } ?? TableDraft.CheckCeilings(OnDemand, mayClear: true);
    }

    /// <summary>Begins the restore. <see cref="Check"/> must have passed.</summary>
    /// <param name="job">The job with its source and time.</param>
    /// <param name="source">The table whose settings the new table gets unless they are overridden.</param>
    public async Task<Outcome<TableDetails>> BeginAsync(
        JobCatalog jobs, Job job, TableDefinition source, RequestAccess access, CancellationToken token)
    {
        TableDefinition draft = RecoveryFacts.DraftOf(source, Name!); // required by Check
        if (jobs.Context.Options.IsStrict && GlobalIndexes?.Exists(static index => index.Warm is not null) == true)
        {
            return ApiErrors.RestoreWithWarmThroughput;
        }

        if ((OverrideBilling(draft) ?? OverrideLocalIndexes(draft) ?? OverrideGlobalIndexes(draft)
            ?? OverrideVectorIndexes(draft) ?? CheckIndexes(draft)
            ?? OverrideEncryption(draft, jobs.Context)) is { } invalid)
        {
            return invalid;
        }

        job.Table = JobCatalog.Identify(source);
        job.Restore = new RestoreJob { TargetName = draft.Name };
        Outcome<JobResponse> begun = await jobs.BeginAsync(JobKind.Restore, job, draft, access, token);
        if (begun.Error is not null)
        {
            return begun.Error;
        }

        // The response to a repeated request has only the job.
        RouterContext context = jobs.Context;
        return (begun.Value.Table ?? context.Catalog.Current.Tables.Find(begun.Value.Job.Restore.Target)?.Definition)
            is { } table
            ? new TableDescriber(context.Options, context.Catalog).Describe(table, new TableCounts())
            : ApiErrors.JobNotStarted("restore", begun.Value.Job.FailureMessage);
    }

    private ApiError? OverrideEncryption(TableDefinition draft, RouterContext context)
    {
        Outcome<TableEncryption?> key = Encryption is null
            ? draft.Encryption
            : KmsKeys.Resolve(Encryption, "sSESpecificationOverride", context.Options);
        draft.Encryption = key.Error is null ? key.Value : null;
        return key.Error;
    }

    private ApiError? OverrideBilling(TableDefinition draft)
    {
        draft.BillingMode = Mode is null ? draft.BillingMode : TableDraft.ToBillingMode(Mode);
        bool isOnDemand = draft.BillingMode == BillingMode.PayPerRequest;
        draft.ReadCapacityUnits = isOnDemand ? 0 : Throughput?.Read ?? draft.ReadCapacityUnits;
        draft.WriteCapacityUnits = isOnDemand ? 0 : Throughput?.Write ?? draft.WriteCapacityUnits;
        draft.MaxReadRequestUnits = isOnDemand ? Math.Max(0, OnDemand?.MaxRead ?? draft.MaxReadRequestUnits) : 0;
        draft.MaxWriteRequestUnits = isOnDemand ? Math.Max(0, OnDemand?.MaxWrite ?? draft.MaxWriteRequestUnits) : 0;
        foreach (GlobalIndexDefinition index in draft.GlobalIndexes)
        {
            if (isOnDemand)
            {
                (index.ReadCapacityUnits, index.WriteCapacityUnits) = (0, 0);
            }
            else
            {
                (index.MaxReadRequestUnits, index.MaxWriteRequestUnits) = (0, 0);
            }
        }

        return isOnDemand ? (Throughput is null ? null : ApiErrors.ThroughputOnDemand())
            : OnDemand?.MaxRead is not null ? ApiErrors.CeilingProvisioned("MaxReadRequestUnits")
            : OnDemand?.MaxWrite is not null ? ApiErrors.CeilingProvisioned("MaxWriteRequestUnits")
            : null;
    }

    private ApiError? OverrideLocalIndexes(TableDefinition draft)
    {
        if (LocalIndexes is null)
        {
            return null;
        }

        List<LocalIndexDefinition> unused = [.. draft.LocalIndexes];
        draft.LocalIndexes.Clear();
        foreach (LocalIndexMember wanted in LocalIndexes)
        {
            LocalIndexDefinition? index = unused.Find(one
                => HasKeys(wanted.KeySchema, [draft.PartitionKey], [one.SortKey])
                    && HasProjection(wanted.Projection, one.Projection, one.NonKeyAttributes));
            if (index is null)
            {
                return ApiErrors.RestoreIndexUnknown(wanted.Name!); // required by Check
            }

            unused.Remove(index);
            draft.LocalIndexes.Add(new LocalIndexDefinition(index) { Name = wanted.Name });
        }

        return null;
    }

    private ApiError? OverrideGlobalIndexes(TableDefinition draft)
    {
        if (GlobalIndexes is null)
        {
            return null;
        }

        List<GlobalIndexDefinition> unused = [.. draft.Gsis];
        unused.ForEach(index => draft.GlobalIndexes.Remove(index));
        foreach (GlobalIndexMember wanted in GlobalIndexes)
        {
            // Several indexes can have the same keys and projection; the one with the same name is preferred.
            GlobalIndexDefinition? index = unused.OrderBy(one => one.Name != wanted.Name).FirstOrDefault(one
                => HasKeys(wanted.KeySchema, one.PartitionKey, one.SortKey)
                    && HasProjection(wanted.Projection, one.Projection, one.NonKeyAttributes));
            if (index is null)
            {
                return ApiErrors.RestoreIndexUnknown(wanted.Name!); // required by Check
            }

            if (CheckUnits(wanted, draft.BillingMode) is { } error)
            {
                return error;
            }

            unused.Remove(index);
            draft.GlobalIndexes.Add(new GlobalIndexDefinition(index)
            {
                Name = wanted.Name,
                ReadCapacityUnits = wanted.Throughput?.Read ?? index.ReadCapacityUnits,
                WriteCapacityUnits = wanted.Throughput?.Write ?? index.WriteCapacityUnits,
                MaxReadRequestUnits = Math.Max(0, wanted.OnDemand?.MaxRead ?? index.MaxReadRequestUnits),
                MaxWriteRequestUnits = Math.Max(0, wanted.OnDemand?.MaxWrite ?? index.MaxWriteRequestUnits),
                WarmReadUnits = wanted.Warm?.Read ?? 0,
                WarmWriteUnits = wanted.Warm?.Write ?? 0,
            });
        }

        return null;
    }

    /// <summary>The override can only leave indexes out.</summary>
    private ApiError? OverrideVectorIndexes(TableDefinition draft)
    {
        List<GlobalIndexDefinition> omitted = VectorIndexes is null ? [] : [.. draft.VectorIndexes];
        foreach (VectorIndex wanted in VectorIndexes ?? [])
        {
            if (omitted.RemoveAll(index => IsSame(wanted, VectorIndexMembers.Of(index))) == 0)
            {
                return ApiErrors.RestoreIndexUnknown(wanted.IndexName);
            }
        }

        omitted.ForEach(index => draft.GlobalIndexes.Remove(index));
        return draft.BillingMode == BillingMode.Provisioned && draft.VectorIndexes.Any()
            ? ApiErrors.VectorIndexProvisioned
            : null;
    }

    /// <summary>The order of lists does not matter.</summary>
    private static bool IsSame(VectorIndex one, VectorIndex other)
        => (one.IndexName, one.VectorAttribute, one.Dimensions, one.DistanceFunction, one.Projection.ProjectionType)
            .Equals((other.IndexName, other.VectorAttribute, other.Dimensions, other.DistanceFunction,
                other.Projection.ProjectionType))
            && one.SearchSchema.ToHashSet().SetEquals(other.SearchSchema)
            && one.Projection.NonKeyAttributes.ToHashSet().SetEquals(other.Projection.NonKeyAttributes);

    private static ApiError? CheckUnits(GlobalIndexMember index, BillingMode mode) => (mode, index) switch
    {
        (BillingMode.PayPerRequest, { Throughput: not null }) => ApiErrors.IndexThroughputOnDemand(index.Name!),
        (BillingMode.Provisioned, { OnDemand.MaxRead: not null })
            => ApiErrors.IndexCeilingProvisioned("MaxReadRequestUnits", index.Name!),
        (BillingMode.Provisioned, { OnDemand.MaxWrite: not null })
            => ApiErrors.IndexCeilingProvisioned("MaxWriteRequestUnits", index.Name!),
        _ => TableDraft.CheckIndexUnits(index, mayClear: true),
    };

    private static ApiError? CheckIndexes(TableDefinition draft)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        string? repeated = draft.LocalIndexes.Select(static index => index.Name)
            .Concat(draft.GlobalIndexes.Select(static index => index.Name)).FirstOrDefault(name => !names.Add(name));
        GlobalIndexDefinition? withoutUnits = draft.GlobalIndexes.FirstOrDefault(
            index => draft.BillingMode == BillingMode.Provisioned && index.ReadCapacityUnits == 0);
        return repeated is not null ? ApiErrors.InvalidParameter($"Duplicate index name: {repeated}")
            : withoutUnits is not null ? ApiErrors.RestoreIndexThroughputMissing(withoutUnits.Name)
            : null;
    }

    private static bool HasKeys(
        List<KeySchemaMember>? wanted, IEnumerable<KeyAttribute> partitionKey, IEnumerable<KeyAttribute> sortKey)
        => partitionKey.Select(static key => new KeySchemaMember(key.Name, "HASH"))
            .Concat(sortKey.Select(static key => new KeySchemaMember(key.Name, "RANGE"))).SequenceEqual(wanted ?? []);

    private static bool HasProjection(ProjectionMember? wanted, ProjectionType type, IEnumerable<string> attributes)
        => wanted?.Type == TableWords.Of(type) && attributes.ToHashSet().SetEquals(wanted.NonKeyAttributes ?? []);
}
