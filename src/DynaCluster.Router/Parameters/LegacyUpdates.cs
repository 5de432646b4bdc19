using System.Text;
using DynaCluster.Expressions.Legacy;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Parameters;

/// <summary>AttributeUpdates: a map from attribute name to action.</summary>
internal sealed class LegacyUpdates
{
    /// <summary>In the order in which DynamoDB's error message lists them.</summary>
    private static readonly string[] s_actions = ["ADD", "DELETE", "PUT"];

    /// <summary>By attribute. Of two with one name, the last one wins.</summary>
    private readonly OrderedDictionary<string, (byte[] Name, string? Action, LegacyValue? Value)> _entries = [];

    /// <inheritdoc cref="LegacyMembers.DepthError"/>
    public ApiError? DepthError
        => _entries.Values.Select(static entry => entry.Value?.Error)
            .FirstOrDefault(static error => error is { IsOfDepth: true });

    /// <inheritdoc cref="LegacyMembers.LongestName"/>
    public int LongestName => _entries.Values.Max(static entry => entry.Name.Length);

    /// <returns>Null if the map is empty.</returns>
    public static LegacyUpdates? Read(ref RequestJson json, ItemWriter scratch)
    {
        LegacyUpdates updates = new();
        json.BeginObject();
        while (json.NextMember())
        {
            (byte[] name, string? action, LegacyValue? value) = (json.Name.ToArray(), null, null);
            json.BeginStructure("AttributeValueUpdate");
            while (json.NextMember())
            {
                if (json.Is("Action"u8))
                {
                    action = json.ReadString();
                }
                else if (json.Is("Value"u8))
                {
                    value = LegacyValue.Read(ref json, scratch);
                }
                else
                {
                    json.Skip();
                }
            }

            updates._entries[Encoding.UTF8.GetString(name)] = (name, action, value);
        }

        return updates._entries.Count == 0 ? null : updates;
    }

    public void Constrain(ref Constraints constraints)
    {
        foreach ((byte[] name, string? action, _) in _entries.Values)
        {
            constraints.OneOf(action, $"attributeUpdates.{Encoding.UTF8.GetString(name)}.member.action", s_actions);
        }
    }

    public Outcome<byte[]> Compile(ItemWriter scratch, TableSchema schema)
    {
        List<AttributeUpdate> updates = [];
        foreach ((byte[] name, string? action, LegacyValue? value) in _entries.Values)
        {
            if (value?.Error is { } error)
            {
                return error;
            }

            updates.Add(new AttributeUpdate(
                name,
                action switch
                {
                    "ADD" => AttributeAction.Add,
                    "DELETE" => AttributeAction.Delete,
                    _ => AttributeAction.Put,
                },
                value?.In(scratch) ?? default));
        }

        return LegacyPlans.Update(updates, schema);
    }
}
