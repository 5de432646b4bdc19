using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.GlobalTables;

/// <summary>
/// Converts an UpdateGlobalTableSettings request into a catalog change. Auto scaling settings are rejected.
/// </summary>
internal static class GlobalTableSettingsWire
{
    public static Outcome<UpdateTableChange> Read(RequestBody body)
    {
        UpdateTableChange change = new();
        string? name = null;
        string? mode = null;
        string? refused = null;
        var json = new RequestJson(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is("GlobalTableName"u8))
            {
                name = json.ReadString();
            }
            else if (json.Is("GlobalTableBillingMode"u8))
            {
                mode = json.ReadString();
            }
            else if (json.Is("GlobalTableProvisionedWriteCapacityUnits"u8))
            {
                change.WriteCapacityUnits = json.ReadLong();
            }
            else if (json.Is("GlobalTableGlobalSecondaryIndexSettingsUpdate"u8))
            {
                ReadIndexes(ref json, change, ref refused);
            }
            else if (json.Is("ReplicaSettingsUpdate"u8))
            {
                ReadReplicas(ref json, change, ref refused);
            }
            else
            {
                PassOver(ref json, ref refused);
            }
        }

        json.End();
        Constraints constraints = default;
        TableNames.Check(name, "globalTableName", ref constraints);
        constraints.OneOf(mode, "globalTableBillingMode", "PROVISIONED", "PAY_PER_REQUEST");
        Check(change, ref constraints);
        if (constraints.Error is { } error)
        {
            return error;
        }

        change.Name = name;
        if (mode is not null)
        {
            change.BillingMode = TableDraft.ToBillingMode(mode);
        }

        return refused is null ? change : ApiErrors.MemberNotSupported(refused);
    }

    private static void Check(UpdateTableChange change, ref Constraints constraints)
    {
        CheckUnits(
            change.HasWriteCapacityUnits ? change.WriteCapacityUnits : null,
            "globalTableProvisionedWriteCapacityUnits", ref constraints);
        foreach (IndexThroughputChange index in change.UpdateIndexes)
        {
            TableNames.CheckIndex(
                index.Name, "globalTableGlobalSecondaryIndexSettingsUpdate.indexName", ref constraints);
            CheckUnits(
                index.HasWriteCapacityUnits ? index.WriteCapacityUnits : null,
                "globalTableGlobalSecondaryIndexSettingsUpdate.provisionedWriteCapacityUnits", ref constraints);
        }

        foreach (TableReplica replica in change.Replicas.Select(one => one.Replica))
        {
            constraints.Required(replica.Region.Length > 0, "replicaSettingsUpdate.regionName");
            CheckUnits(
                replica.HasReadCapacityUnits ? replica.ReadCapacityUnits : null,
                "replicaSettingsUpdate.replicaProvisionedReadCapacityUnits", ref constraints);
            constraints.OneOf(
                replica.TableClass.Length > 0 ? replica.TableClass : null, "replicaSettingsUpdate.replicaTableClass",
                "STANDARD", "STANDARD_INFREQUENT_ACCESS");
            foreach (ReplicaIndex index in replica.Indexes)
            {
                CheckUnits(
                    index.HasReadCapacityUnits ? index.ReadCapacityUnits : null,
                    "replicaSettingsUpdate.provisionedReadCapacityUnits", ref constraints);
            }
        }
    }

    private static void CheckUnits(long? units, string member, ref Constraints constraints)
        => constraints.Range(units, 1, long.MaxValue, member);

    private static void ReadIndexes(ref RequestJson json, UpdateTableChange change, ref string? refused)
    {
        json.BeginList();
        while (json.NextElement())
        {
            IndexThroughputChange index = new();
            json.BeginElement("GlobalTableGlobalSecondaryIndexSettingsUpdate");
            while (json.NextMember())
            {
                if (json.Is("IndexName"u8))
                {
                    index.Name = json.ReadString();
                }
                else if (json.Is("ProvisionedWriteCapacityUnits"u8))
                {
                    index.WriteCapacityUnits = json.ReadLong();
                }
                else
                {
                    PassOver(ref json, ref refused);
                }
            }

            change.UpdateIndexes.Add(index);
        }
    }

    private static void ReadReplicas(ref RequestJson json, UpdateTableChange change, ref string? refused)
    {
        json.BeginList();
        while (json.NextElement())
        {
            TableReplica replica = new();
            json.BeginElement("ReplicaSettingsUpdate");
            while (json.NextMember())
            {
                if (json.Is("RegionName"u8))
                {
                    replica.Region = json.ReadString();
                }
                else if (json.Is("ReplicaProvisionedReadCapacityUnits"u8))
                {
                    replica.ReadCapacityUnits = json.ReadLong();
                }
                else if (json.Is("ReplicaTableClass"u8))
                {
                    replica.TableClass = json.ReadString();
                }
                else if (json.Is("ReplicaGlobalSecondaryIndexSettingsUpdate"u8))
                {
                    ReadReplicaIndexes(ref json, replica, ref refused);
                }
                else
                {
                    PassOver(ref json, ref refused);
                }
            }

            change.Replicas.Add(new ReplicaChange { Action = ReplicaAction.Update, Replica = replica });
        }
    }

    private static void ReadReplicaIndexes(ref RequestJson json, TableReplica replica, ref string? refused)
    {
        json.BeginList();
        while (json.NextElement())
        {
            ReplicaIndex index = new();
            json.BeginElement("ReplicaGlobalSecondaryIndexSettingsUpdate");
            while (json.NextMember())
            {
                if (json.Is("IndexName"u8))
                {
                    index.Name = json.ReadString();
                }
                else if (json.Is("ProvisionedReadCapacityUnits"u8))
                {
                    index.ReadCapacityUnits = json.ReadLong();
                }
                else
                {
                    PassOver(ref json, ref refused);
                }
            }

            replica.Indexes.Add(index);
        }
    }

    private static void PassOver(ref RequestJson json, ref string? refused)
    {
        if (json.Name.EndsWith("AutoScalingSettingsUpdate"u8))
        {
            json.RefuseUnlessEmpty(ref refused);
        }
        else
        {
            json.Skip();
        }
    }
}
