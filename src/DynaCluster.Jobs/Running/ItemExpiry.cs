using System.Globalization;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Running;

/// <summary>Tells whether a table's TTL setting would delete an archived item at a time.</summary>
internal sealed class ItemExpiry(TableDefinition table, long nowMs)
{
    private readonly byte[]? _attribute = table.Ttl is { Status: TtlStatus.Enabled or TtlStatus.Enabling } ttl
        ? Encoding.UTF8.GetBytes(ttl.Attribute)
        : null;

    /// <param name="item">Empty if there is no item.</param>
    public bool HasExpired(ReadOnlySpan<byte> item)
    {
        if (_attribute is null || item.IsEmpty || !new MapView(item).TryGet(_attribute, out AttributeView value)
            || value.Type != AttributeType.Number)
        {
            return false;
        }

        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        double seconds = double.Parse(text[..NumberCodec.Format(value.Bytes, text)], CultureInfo.InvariantCulture);
        return (nowMs / 1000) - seconds is >= 0 and <= Limits.TtlAgeMaxSeconds;
    }
}
