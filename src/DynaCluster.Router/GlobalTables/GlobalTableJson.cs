using System.Text.Json;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.GlobalTables;

/// <summary>
/// Writes a table in the format of global tables version 2017.11.29, which lists this region as a replica.
/// </summary>
internal static class GlobalTableJson
{
    /// <summary>By region name; those that were removed are not among them.</summary>
    public static IEnumerable<TableReplica> ReplicasOf(TableDefinition table) => table.Global.Visible();

    public static void WriteDescription(Utf8JsonWriter json, TableDefinition table, RouterOptions options)
    {
        json.WriteStartObject();
        json.WriteStartObject("GlobalTableDescription"u8);
        WriteGroup(json, table, withStatus: true);
        json.WriteString("GlobalTableArn"u8, $"arn:aws:dynamodb::{options.Account}:global-table/{table.Name}");
        json.WriteNumber("CreationDateTime"u8, table.CreatedAtMs / 1000m);
        json.WriteString("GlobalTableStatus"u8, TableWords.Of(table.ShownStatus()));
        json.WriteString("GlobalTableName"u8, table.Name);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    public static void WriteGroup(Utf8JsonWriter json, TableDefinition table, bool withStatus)
    {
        json.WriteStartArray("ReplicationGroup"u8);
        foreach (TableReplica replica in ReplicasOf(table))
        {
            json.WriteStartObject();
            json.WriteString("RegionName"u8, replica.Region);
            if (withStatus)
            {
                json.WriteString("ReplicaStatus"u8, TableWords.Of(replica.ShownStatus()));
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    public static void WriteSettings(Utf8JsonWriter json, TableDefinition table)
    {
        json.WriteStartObject();
        json.WriteString("GlobalTableName"u8, table.Name);
        json.WriteStartArray("ReplicaSettings"u8);
        foreach (TableReplica replica in ReplicasOf(table))
        {
            TableDefinition there = table.AsIn(replica);
            json.WriteStartObject();
            json.WriteString("RegionName"u8, replica.Region);
            json.WriteString("ReplicaStatus"u8, TableWords.Of(replica.ShownStatus()));
            json.WriteStartObject("ReplicaBillingModeSummary"u8);
            bool onDemand = there.BillingMode == BillingMode.PayPerRequest;
            json.WriteString("BillingMode"u8, onDemand ? "PAY_PER_REQUEST"u8 : "PROVISIONED"u8);
            json.WriteEndObject();
            json.WriteNumber("ReplicaProvisionedReadCapacityUnits"u8, there.ReadCapacityUnits);
            json.WriteNumber("ReplicaProvisionedWriteCapacityUnits"u8, there.WriteCapacityUnits);
            WriteIndexes(json, there);
            if (there.TableClass.Length > 0)
            {
                json.WriteStartObject("ReplicaTableClassSummary"u8);
                json.WriteString("TableClass"u8, there.TableClass);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteIndexes(Utf8JsonWriter json, TableDefinition table)
    {
        json.WriteStartArray("ReplicaGlobalSecondaryIndexSettings"u8);
        foreach (GlobalIndexDefinition index in table.Gsis)
        {
            json.WriteStartObject();
            json.WriteString("IndexName"u8, index.Name);
            json.WriteString("IndexStatus"u8, TableWords.Of(index.Status));
            json.WriteNumber("ProvisionedReadCapacityUnits"u8, index.ReadCapacityUnits);
            json.WriteNumber("ProvisionedWriteCapacityUnits"u8, index.WriteCapacityUnits);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
