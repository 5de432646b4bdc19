using System.Globalization;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Streams;

/// <summary>
/// A shard id in the API: <c>shardId-</c>, a number in 20 digits, <c>-</c>, and the group in 8 hexadecimal digits.
/// The number is the shard's creation time in Unix milliseconds, or its start index if an earlier version
/// has opened it. Ids are unique within a stream, and a child sorts after its parent.
/// </summary>
internal readonly record struct ShardIds(long Number, uint Group)
{
    private const string Prefix = "shardId-";
    private const int NumberDigits = 20;
    private const int GroupDigits = 8;

    public static ShardIds Of(Shard shard, uint group) => new(shard.IdMs == 0 ? shard.StartIndex : shard.IdMs, group);

    /// <returns>Null if the shard has no parent.</returns>
    public static ShardIds? OfParent(Shard shard, uint group) => shard.ParentStart == 0 ? null : new(
        shard.ParentIdMs == 0 ? shard.ParentStart : shard.ParentIdMs,
        shard.ParentGroup == 0 ? group : shard.ParentGroup);

    public static bool TryParse(string text, out ShardIds id)
    {
        id = default;
        ReadOnlySpan<char> rest = text;
        if (rest.Length != Prefix.Length + NumberDigits + 1 + GroupDigits
            || !rest.StartsWith(Prefix, StringComparison.Ordinal) || rest[Prefix.Length + NumberDigits] != '-')
        {
            return false;
        }

        rest = rest[Prefix.Length..];
        CultureInfo culture = CultureInfo.InvariantCulture;
        if (!long.TryParse(rest[..NumberDigits], NumberStyles.None, culture, out long number)
            || !uint.TryParse(rest[(NumberDigits + 1)..], NumberStyles.AllowHexSpecifier, culture, out uint group))
        {
            return false;
        }

        id = new ShardIds(number, group);
        return true;
    }

    public override string ToString()
        => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Number:D20}-{Group:x8}");
}
