using System.Text;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using Google.Protobuf;

namespace DynaCluster.Router.Json;

/// <summary>The members of DynamoDB's requests that would have an effect there and have no field here. A request may
/// have them only with values that mean the default.</summary>
internal static class UnsupportedMembers
{
    /// <summary>Consumes a member that the message has no field for. Members unknown to DynamoDB are ignored.</summary>
    /// <param name="first">Receives the name of the first member whose value is not supported.</param>
    public static void Read(ref RequestJson json, IMessage owner, ref string? first)
    {
        string name = Encoding.UTF8.GetString(json.Name);
        bool isTable = owner is CreateTableRequest or UpdateTableInput;
        switch (name)
        {
            case "GlobalTableSettingsReplicationMode" when isTable:
                first ??= json.ReadString() == "DISABLED" ? null : name;
                break;
            case "NextToken" when owner is ListTagsOfResourceRequest:
                json.ReadString(); // the first response has all tags, so there is no next one
                break;
            case "GlobalTableSourceArn" when isTable:
                first ??= name; // not even an empty one means the default
                break;
            case "ResourcePolicy" or "VectorIndexes" or "VectorIndexUpdates" when isTable:
                json.RefuseUnlessEmpty(ref first);
                break;
        }

        json.Skip(); // does nothing if the value has been read
    }
}
