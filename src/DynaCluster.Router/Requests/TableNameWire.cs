using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Requests;

/// <summary>
/// Reads requests of which this version needs only one member: the name or ARN of the table or resource.
/// </summary>
internal static class TableNameWire
{
    /// <summary>The table's name from the member TableName.</summary>
    public static Outcome<string> Read(RequestBody body, RouterOptions options)
        => Of(ReadMember(body, "TableName"u8), options);

    /// <param name="given">Null if the member is absent.</param>
    public static Outcome<string> Of(string? given, RouterOptions options)
        => given is null ? ApiErrors.ParameterRequired("TableName") : TableNames.Resolve(given, options);

    /// <summary>Returns the member's value, or null if it is absent. Skips all other members.</summary>
    public static string? ReadMember(RequestBody body, ReadOnlySpan<byte> member)
    {
        string? value = null;
        var json = new RequestJson(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is(member))
            {
                value = json.ReadString();
            }
            else
            {
                json.Skip();
            }
        }

        json.End();
        return value;
    }
}
