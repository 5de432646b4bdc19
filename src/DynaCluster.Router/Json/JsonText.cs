using System.Text.Json;
using System.Text.Unicode;

namespace DynaCluster.Router.Json;

/// <summary>The checks that every body must pass before it is interpreted: valid UTF-8 and well-formed JSON.</summary>
internal static class JsonText
{
    private const int DepthMax = 1000;

    /// <summary>Valid UTF-8: readers behind the door rely on it.</summary>
    public static bool IsEncodedRight(ReadOnlySpan<byte> body) => Utf8.IsValid(body);

    public static Utf8JsonReader Read(ReadOnlySpan<byte> body)
        => new(body, new JsonReaderOptions { MaxDepth = DepthMax });

    public static bool IsWellFormed(ReadOnlySpan<byte> body)
    {
        Utf8JsonReader reader = Read(body);
        try
        {
            while (reader.Read())
            {
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
