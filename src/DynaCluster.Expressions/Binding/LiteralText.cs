using System.Text;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Expressions.Binding;

/// <summary>Formats a literal for error messages, e.g. {N:2}. Strings, numbers and binaries only.</summary>
internal static class LiteralText
{
    public static string Describe(AttributeView value) => $"{{{value.Type.Letters()}:{Content(value)}}}";

    private static string Content(AttributeView value)
    {
        switch (value.Type)
        {
            case AttributeType.Number:
                Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
                return Encoding.ASCII.GetString(text[..NumberCodec.Format(value.Bytes, text)]);
            case AttributeType.String:
                return Encoding.UTF8.GetString(value.Bytes);
            default:
                return Convert.ToBase64String(value.Bytes);
        }
    }
}
