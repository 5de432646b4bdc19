using System.Formats.Cbor;
using System.Globalization;
using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Dax;

/// <summary>
/// Translates the expression trees of one request or action into DynamoDB's expressions with placeholders, so that
/// their rules are implemented in one place. A node is an array of a code and its operands.
/// </summary>
internal sealed class DaxExpressions(ItemWriter scratch)
{
    public const int PathCode = 18;

    private const int Version = 1;
    private const int And = 6;
    private const int Or = 7;
    private const int Not = 8;
    private const int In = 10;
    private const int Value = 17;
    private const int Set = 19;

    /// <summary>Above the 300 operators that an expression may have.</summary>
    private const int DepthMax = 320;

    /// <summary>By code, the text before, between and after a node's operands.</summary>
    private static readonly string[][] s_forms = [.. (
        "| = |;| <> |;| < |;| >= |;| > |;| <= |;| AND |;| OR |;NOT |;| BETWEEN | AND |;| IN (|);attribute_exists(|);"
        + "attribute_not_exists(|);attribute_type(|,|);begins_with(|,|);contains(|,|);size(|);;;|=|;| |;| |;|;"
        + "if_not_exists(|,|);list_append(|,|);|+|;|-|").Split(';').Select(static form => form.Split('|'))];

    private static readonly string[] s_sections = ["SET", "ADD", "DELETE", "REMOVE"];

    private readonly Dictionary<string, int> _names = [];
    private readonly int _start = scratch.Length;
    private StringBuilder _text = new();
    private int _values;
    private ApiError? _valuesError;

    /// <summary>A reader behind the version of an encoded expression.</summary>
    public static CborReader Open(ReadOnlyMemory<byte> expression)
    {
        CborReader reader = CborExtensions.ReaderOf(expression);
        reader.ReadStartArray();
        return reader.ReadInt32() == Version ? reader : throw Malformed();
    }

    /// <exception cref="ApiException">The projection's paths overlap, or are invalid in another way.</exception>
    public static ExpressionMembers Read(DaxPart part, ItemWriter scratch, ExpressionCompiler compiler)
    {
        if (part is
            {
                Condition.IsEmpty: true, Update.IsEmpty: true, Filter.IsEmpty: true, KeyCondition.IsEmpty: true,
                Projection: null
            })
        {
            return default;
        }

        List<List<DaxStep>>? paths = part.Projection?.Parse();
        List<List<DaxStep>>? tops = paths?.DistinctBy(static path => Encoding.UTF8.GetString(path[0].Name.Span))
            .Select(static path => path[..1]).ToList();
        if (paths?.Sum(static path => path.Count) > tops?.Count
            && ProjectionPlan.Of(compiler, new DaxExpressions(scratch).Translate(new(default), paths), default, scratch)
                .Error is { } invalid)
        {
            throw new ApiException(invalid);
        }

        return new DaxExpressions(scratch).Translate(part, tops);
    }

    private static CborContentException Malformed() => new("An expression is invalid, or too long.");

    private static byte[] Placeholder(char sign, int number)
        => Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{sign}{number}"));

    private ExpressionMembers Translate(DaxPart part, List<List<DaxStep>>? projection)
    {
        ExpressionMembers members = new()
        {
            Update = Translate(part.Update, isUpdate: true),
            Condition = Translate(part.Condition, isUpdate: false),
            KeyCondition = Translate(part.KeyCondition, isUpdate: false),
            Filter = Translate(part.Filter, isUpdate: false),
        };
        if (_valuesError is not null)
        {
            throw new ApiException(_valuesError);
        }

        if (_values > 0)
        {
            scratch.EndMap();
        }

        if (projection is not null)
        {
            foreach (List<DaxStep> path in projection)
            {
                _text.Append(_text.Length > 0 ? "," : "");
                WritePath(path);
            }

            members.Projection = Encoding.UTF8.GetBytes(_text.ToString());
        }

        EncodedSlice values = new(_start, scratch.Length - _start);
        members.Substitute(WriteNames(), values);
        return members;
    }

    private ReadOnlyMemory<byte>? Translate(ReadOnlyMemory<byte> expression, bool isUpdate)
    {
        if (expression.IsEmpty || _valuesError is not null)
        {
            return null;
        }

        CborReader reader = Open(expression);
        if (isUpdate)
        {
            WriteActions(reader);
        }
        else
        {
            WriteNode(reader, parent: -1, depth: 0);
        }

        ReadValues(reader);
        byte[] text = Encoding.UTF8.GetBytes(_text.ToString());
        _text.Clear();
        return text;
    }

    private void ReadValues(CborReader reader)
    {
        for (reader.ReadStartArray(); _valuesError is null && reader.HasNext();)
        {
            if (_values == 0)
            {
                scratch.BeginMap();
            }

            byte[] name = Placeholder(':', _values++);
            scratch.Name(name);
            _valuesError = DaxValues.Read(reader, scratch, Limits.NestingDepthMax - Limits.ExpressionDepthMax)
                is { } error ? ApiErrors.ExpressionValueInvalid(error, Encoding.UTF8.GetString(name)) : null;
        }
    }

    private EncodedSlice WriteNames()
    {
        int start = scratch.Length;
        if (_names.Count > 0)
        {
            scratch.BeginMap();
            foreach ((string name, int number) in _names)
            {
                scratch.Name(Placeholder('#', number));
                scratch.String(Encoding.UTF8.GetBytes(name));
            }

            scratch.EndMap();
        }

        return new EncodedSlice(start, scratch.Length - start);
    }

    /// <summary>An update has each section once, and a client may send its actions in any order.</summary>
    private void WriteActions(CborReader reader)
    {
        (StringBuilder all, StringBuilder[] sections) = (_text, [new(), new(), new(), new()]);
        for (reader.ReadStartArray(); reader.HasNext();)
        {
            reader.ReadStartArray();
            int code = reader.ReadInt32();
            _text = sections.ElementAtOrDefault(code - Set) ?? throw Malformed();
            _text.Append(_text.Length > 0 ? "," : s_sections[code - Set] + " ");
            WriteOperands(reader, code, depth: 0);
        }

        _text = all.AppendJoin(' ', sections.Where(static section => section.Length > 0));
    }

    private void WriteNode(CborReader reader, int parent, int depth)
    {
        reader.ReadStartArray();
        int code = reader.ReadInt32();
        if (depth > DepthMax || _text.Length > 2 * Limits.ExpressionBytesMax || code < 0 || code >= s_forms.Length
            || (code >= Set && code < Set + s_sections.Length))
        {
            throw Malformed();
        }

        if (code == PathCode)
        {
            WritePath(DaxProjection.ReadSteps(reader));
        }
        else if (code == Value)
        {
            _text.Append(CultureInfo.InvariantCulture, $":{(long)_values + reader.ReadUInt32()}");
            reader.ReadEndArray();
        }
        else
        {
            bool isEnclosed = (code, parent) is (Or, And) or (And or Or or Not, Not);
            _text.Append(isEnclosed ? "(" : "");
            WriteOperands(reader, code, depth);
            _text.Append(isEnclosed ? ")" : "");
        }
    }

    private void WriteOperands(CborReader reader, int code, int depth)
    {
        _text.Append(s_forms[code][0]);
        for (int operand = 1; operand < s_forms[code].Length; operand++)
        {
            if ((code, operand) != (In, 2))
            {
                WriteNode(reader, code, depth + 1);
            }
            else
            {
                reader.ReadStartArray();
                for (string comma = ""; reader.HasNext(); comma = ",")
                {
                    _text.Append(comma);
                    WriteNode(reader, code, depth + 1);
                }
            }

            _text.Append(s_forms[code][operand]);
        }

        reader.ReadEndArray();
    }

    private void WritePath(List<DaxStep> path)
    {
        foreach ((int at, DaxStep step) in path.Index())
        {
            if (step.Index >= 0)
            {
                _text.Append(CultureInfo.InvariantCulture, $"[{step.Index}]");
                continue;
            }

            string name = Encoding.UTF8.GetString(step.Name.Span);
            _names.TryAdd(name, _names.Count);
            _text.Append(CultureInfo.InvariantCulture, $"{(at > 0 ? "." : "")}#{_names[name]}");
        }
    }
}
