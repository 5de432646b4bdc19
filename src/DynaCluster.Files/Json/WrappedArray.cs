using System.Text.Json;

namespace DynaCluster.Files.Json;

/// <summary>Finds the array of items in an object such as {"count": 2, "data": [{…}, {…}]}.</summary>
internal static class WrappedArray
{
    /// <param name="json">At the start of the object, of which it may see only the beginning.</param>
    /// <param name="text">The bytes that the reader reads.</param>
    /// <returns>The name of the array, or null if there is none.</returns>
    /// <exception cref="InputException">Several arrays contain items, and the options select none.</exception>
    public static string? Find(Utf8JsonReader json, ReadOnlySpan<byte> text, ReadOptions options)
    {
        string? found = null;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            string name = json.GetString()!; // a property name is never null
            if ((options.SourceTable ?? name) == name && HasItems(json, text, options))
            {
                found = found is null ? name : throw Ambiguous(found, name, options);
            }

            if (!json.TrySkip())
            {
                break;
            }
        }

        return found;
    }

    /// <summary>Warns if a member that is not imported is another array of objects.</summary>
    /// <param name="json">At the member's name.</param>
    /// <param name="imported">The name of the array that is imported.</param>
    /// <exception cref="InputException">The member is another array of items.</exception>
    public static void CheckIgnored(Utf8JsonReader json, ReadOnlySpan<byte> text, string imported, ReadOptions options)
    {
        string name = json.GetString()!; // a property name is never null
        if (HasItems(json, text, options))
        {
            throw Ambiguous(imported, name, options);
        }

        if (StartsArrayOfObjects(ref json))
        {
            options.Tell($"warning: the array {InputException.Shown(name)} is not imported, because its first object "
                + "lacks the key");
        }
    }

    private static bool StartsArrayOfObjects(ref Utf8JsonReader json)
        => json.Read() && json.TokenType == JsonTokenType.StartArray
            && json.Read() && json.TokenType == JsonTokenType.StartObject;

    /// <summary>Whether a member is an array whose first element is an item with the table's key.</summary>
    /// <param name="json">At the member's name.</param>
    private static bool HasItems(Utf8JsonReader json, ReadOnlySpan<byte> text, ReadOptions options)
    {
        if (!StartsArrayOfObjects(ref json))
        {
            return false;
        }

        int start = (int)json.TokenStartIndex;
        using JsonRecords records = new(options);
        return json.TrySkip() && records.Read(text[start..(int)json.BytesConsumed], line: 0) is not null;
    }

    public static InputException Ambiguous(string first, string second, ReadOptions options) => new(
        $"the file has items of {InputException.Shown(first)} and of {InputException.Shown(second)}: "
        + options.Advice("select one with dyna import --source-table NAME", "put each into a file of its own"));
}
