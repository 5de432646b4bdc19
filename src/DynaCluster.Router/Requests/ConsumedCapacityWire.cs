using DynaCluster.Model.Tables;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;

namespace DynaCluster.Router.Requests;

/// <summary>Writes the ConsumedCapacity member of responses.</summary>
internal static class ConsumedCapacityWire
{
    /// <summary>Writes the member if the request has set ReturnConsumedCapacity.</summary>
    /// <param name="name">The table's name or ARN as given in the request, in UTF-8.</param>
    /// <param name="table">The schema, which provides the index names.</param>
    public static void WriteMember(
        ref AnswerJson json, CapacityMode mode, ReadOnlyMemory<byte> name, TableSchema table, in ConsumedUnits units)
    {
        if (mode != CapacityMode.None)
        {
            json.Name("ConsumedCapacity"u8);
            Write(ref json, mode, name, table, units);
        }
    }

    /// <inheritdoc cref="WriteMember"/>
    public static void Write(
        ref AnswerJson json, CapacityMode mode, ReadOnlyMemory<byte> name, TableSchema table, in ConsumedUnits units)
    {
        json.BeginObject();
        json.Name("TableName"u8);
        json.Text(name.Span);
        WriteUnits(ref json, units.Total, units.AreWrites);
        if (mode == CapacityMode.Indexes)
        {
            json.Name("Table"u8);
            WriteArm(ref json, units.Table, units.AreWrites);
            WriteIndexes(ref json, table, units);
            WriteVectorIndexes(ref json, table, units);
        }

        json.EndObject();
    }

    private static void WriteIndexes(ref AnswerJson json, TableSchema table, in ConsumedUnits units)
    {
        if (units.TouchesLocalIndexes)
        {
            json.Name("LocalSecondaryIndexes"u8);
            json.BeginObject();
            for (int i = 0; i < table.LocalIndexes.Count; i++)
            {
                WriteIndex(ref json, table.LocalIndexes[i].Id, table.LocalIndexes[i].Name, units);
            }

            json.EndObject();
        }

        if (units.TouchesGlobalIndexes)
        {
            json.Name("GlobalSecondaryIndexes"u8);
            json.BeginObject();
            for (int i = 0; i < table.GlobalIndexes.Count; i++)
            {
                WriteIndex(ref json, table.GlobalIndexes[i].Id, table.GlobalIndexes[i].Name, units);
            }

            json.EndObject();
        }
    }

    private static void WriteVectorIndexes(ref AnswerJson json, TableSchema table, in ConsumedUnits units)
    {
        if (units.Vectors.IsEmpty)
        {
            return;
        }

        json.Name("VectorIndexes"u8);
        json.BeginObject();
        foreach ((string name, double bytes) in units.VectorsOf(table))
        {
            json.Name(name);
            json.BeginObject();
            json.Name("VectorWriteRequestBytes"u8);
            json.Fraction(bytes);
            json.EndObject();
        }

        json.EndObject();
    }

    private static void WriteIndex(ref AnswerJson json, uint index, string name, in ConsumedUnits units)
    {
        if (units.TryGetIndex(index, out double own))
        {
            json.Name(name);
            WriteArm(ref json, own, units.AreWrites);
        }
    }

    private static void WriteArm(ref AnswerJson json, double units, bool? areWrites)
    {
        json.BeginObject();
        WriteUnits(ref json, units, areWrites);
        json.EndObject();
    }

    private static void WriteUnits(ref AnswerJson json, double units, bool? areWrites)
    {
        json.Name("CapacityUnits"u8);
        json.Fraction(units);
        if (areWrites is { } writes)
        {
            json.Name(writes ? "WriteCapacityUnits"u8 : "ReadCapacityUnits"u8);
            json.Fraction(units);
        }
    }
}
