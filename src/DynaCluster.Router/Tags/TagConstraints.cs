using System.Globalization;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Tags;

/// <summary>DynamoDB's constraints on tags.</summary>
internal static class TagConstraints
{
    private const int KeyLengthMax = 128;
    private const int ValueLengthMax = 256;
    private const string Reserved = "aws:";

    /// <summary>CreateTable accepts more than 50 tags, but the table's definition must fit into a log entry.</summary>
    private const int TagsBytesMax = 1024 * 1024;

    /// <summary>Adds what the service model refuses of a list of tags.</summary>
    public static void Check(IReadOnlyList<Tag> tags, ref Constraints constraints)
    {
        for (int i = 0; i < tags.Count; i++)
        {
            string path = string.Create(CultureInfo.InvariantCulture, $"tags.{i + 1}.member.");
            constraints.Required(tags[i].HasKey, path + "key");
            constraints.Required(tags[i].HasValue, path + "value");
            if (tags[i].HasKey)
            {
                constraints.Length(tags[i].Key.Length, 1, KeyLengthMax, tags[i].Key, path + "key");
            }

            constraints.Length(tags[i].Value.Length, 0, ValueLengthMax, tags[i].Value, path + "value");
        }
    }

    /// <summary>The same for keys alone.</summary>
    public static void Check(IReadOnlyList<string> keys, ref Constraints constraints)
    {
        for (int i = 0; i < keys.Count; i++)
        {
            string path = string.Create(CultureInfo.InvariantCulture, $"tagKeys.{i + 1}.member");
            constraints.Length(keys[i].Length, 1, KeyLengthMax, keys[i], path);
        }
    }

    public static ApiError? CheckKeys(IReadOnlyList<Tag> tags)
    {
        if (tags.Sum(static tag => (long)tag.CalculateSize()) > TagsBytesMax)
        {
            return ApiErrors.TooManyTags();
        }

        HashSet<string> keys = new(StringComparer.Ordinal);
        foreach (Tag tag in tags)
        {
            if (tag.Key.StartsWith(Reserved, StringComparison.OrdinalIgnoreCase))
            {
                return ApiErrors.TagReserved(tag.Key);
            }

            if (!keys.Add(tag.Key))
            {
                return ApiErrors.TagTwice(tag.Key);
            }

            if (SettingTags.Check(tag.Key, tag.Value) is { } invalid)
            {
                return invalid;
            }
        }

        return null;
    }

    /// <summary>Only --strict-validation checks this.</summary>
    public static ApiError? CheckCharacters(IEnumerable<Tag> tags) => tags
        .Select(static tag => !HasTagCharacters(tag.Key) ? ApiErrors.TagCharacters("Key", tag.Key)
            : !HasTagCharacters(tag.Value) ? ApiErrors.TagCharacters("Value", tag.Value)
            : null)
        .OfType<ApiError>().FirstOrDefault();

    public static IEnumerable<TableTag> ToDefinitions(IEnumerable<Tag> tags)
        => tags.OrderBy(static tag => tag.Key, StringComparer.Ordinal)
            .Select(static tag => new TableTag { Key = tag.Key, Value = tag.Value });

    private static bool HasTagCharacters(string text) => text.EnumerateRunes().All(static rune
        => Rune.IsLetter(rune) || Rune.IsNumber(rune) || Rune.IsSeparator(rune)
            || (rune.IsAscii && "_.:/=+-@".Contains((char)rune.Value, StringComparison.Ordinal)));
}
