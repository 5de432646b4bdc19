using System.Formats.Cbor;
using DynaCluster.Model;
using DynaCluster.Model.Items;

namespace DynaCluster.Router.Dax;

/// <summary>One step of a path: a name in UTF-8, or a list index if the index is not negative.</summary>
internal readonly record struct DaxStep(ReadOnlyMemory<byte> Name, int Index);

/// <summary>
/// The paths of a projection. A response has the value of each path under its position, and the client builds the item.
/// The operation reads whole top-level attributes, because its own projection would move the elements of lists.
/// </summary>
internal sealed class DaxProjection(ReadOnlyMemory<byte> encoded)
{
    private const CborTag ListIndex = (CborTag)3324;

    /// <summary>Parsed paths take many times their bytes, so they are kept only while a response is written.</summary>
    private List<List<DaxStep>> Paths => field ??= Parse();

    /// <inheritdoc cref="DaxRequest(DaxMethod, ReadOnlyMemory{byte})" path="/exception"/>
    public List<List<DaxStep>> Parse()
    {
        (CborReader reader, int steps) = (DaxExpressions.Open(encoded), 0);
        List<List<DaxStep>> paths = [];
        for (reader.ReadStartArray(); reader.HasNext();)
        {
            reader.ReadStartArray();
            paths.Add(reader.ReadInt32() == DaxExpressions.PathCode ? ReadSteps(reader) : throw Malformed());
            steps += paths[^1].Count;
            if (steps > Limits.ExpressionBytesMax / 2) // a step and its separator take two characters
            {
                throw Malformed();
            }
        }

        return paths;
    }

    /// <summary>Reads the rest of a path's array.</summary>
    public static List<DaxStep> ReadSteps(CborReader reader)
    {
        List<DaxStep> steps = [new(reader.ReadUtf8(), -1)];
        while (reader.HasNext())
        {
            steps.Add(steps.Count > Limits.ExpressionBytesMax ? throw Malformed()
                : reader.PeekState() != CborReaderState.Tag ? new(reader.ReadUtf8(), -1)
                : reader.ReadTag() == ListIndex && reader.ReadInt32() is >= 0 and var index ? new(default, index)
                : throw Malformed());
        }

        return steps;
    }

    public void Write(CborWriter writer, MapView item)
    {
        int count = 0;
        foreach (List<DaxStep> path in Paths)
        {
            count += Find(item, path).Exists ? 1 : 0;
        }

        writer.WriteStartMap(count);
        for (int position = 0; position < Paths.Count; position++)
        {
            if (Find(item, Paths[position]) is { Exists: true } value)
            {
                writer.WriteInt32(position);
                DaxValues.Write(writer, value);
            }
        }

        writer.WriteEndMap();
    }

    private static CborContentException Malformed() => new("A path is invalid, or an expression is too long.");

    private static AttributeView Find(MapView item, List<DaxStep> path)
    {
        bool isFound = item.TryGet(path[0].Name.Span, out AttributeView value);
        for (int at = 1; at < path.Count && isFound; at++)
        {
            isFound = path[at].Index < 0
                ? value.Type == AttributeType.Map && value.Map.TryGet(path[at].Name.Span, out value)
                : value.Type == AttributeType.List && value.List.TryGet(path[at].Index, out value);
        }

        return isFound ? value : default;
    }
}
