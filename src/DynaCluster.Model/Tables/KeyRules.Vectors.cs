using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Model.Tables;

/// <summary>Validates the attributes that vector indexes use.</summary>
public static partial class KeyRules
{
    private static ApiError? CheckVector(GlobalIndexSchema index, in ItemChange change)
        => index.Vector is not { } vector ? null
            : (change.TryGetNew(vector.AttributeUtf8, out AttributeView value)
                ? CheckVector(index.Name, vector, value)
                : null)
            ?? CheckTypes(index.Name, index.PartitionKey, change) ?? CheckTypes(index.Name, vector.Filters, change);

    private static ApiError? CheckVector(string index, VectorSchema vector, AttributeView value)
    {
        if (!VectorEntries.HasShape(vector, value))
        {
            return value.Type == AttributeType.List
                ? ApiErrors.VectorLength(vector.Attribute, vector.Dimensions, value.Count, index)
                : ApiErrors.VectorNotList(vector.Attribute, index);
        }

        int position = VectorEntries.FindInvalid(value.List);
        if (!value.List.TryGet(position, out AttributeView element))
        {
            return null;
        }

        if (element.Type != AttributeType.Number)
        {
            return ApiErrors.VectorElementType(vector.Attribute, position, element.Type.Letters(), index);
        }

        byte[] text = new byte[NumberCodec.TextLengthMax];
        return ApiErrors.VectorElementRange(
            vector.Attribute, position, Encoding.ASCII.GetString(text, 0, NumberCodec.Format(element.Bytes, text)),
            index);
    }

    private static ApiError? CheckTypes(string index, IReadOnlyList<KeyAttributeSchema> defined, in ItemChange change)
    {
        for (int i = 0; i < defined.Count; i++)
        {
            if (change.TryGetNew(defined[i].NameUtf8, out AttributeView value) && value.Type != defined[i].Type)
            {
                return ApiErrors.SearchAttributeType(
                    defined[i].Name, index, defined[i].Type.Letters(), value.Type.Letters());
            }
        }

        return null;
    }
}
