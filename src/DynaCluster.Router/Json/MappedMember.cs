using System.Collections.Concurrent;
using Google.Protobuf.Reflection;

namespace DynaCluster.Router.Json;

/// <summary>A field of a message as a member of DynamoDB's JSON; see <see cref="MessageJson"/>.</summary>
internal sealed class MappedMember
{
    private const string TimeSuffix = "_ms";
    private const string EmptySuffix = "_is_empty";
    private const string JsonSuffix = "_json";

    private static readonly ConcurrentDictionary<MessageDescriptor, MappedMember[]> s_members = new();

    private MappedMember(FieldDescriptor field)
    {
        Field = field;
        IsTime = field.Name.EndsWith(TimeSuffix, StringComparison.Ordinal);
        Name = char.ToUpperInvariant(field.JsonName[0]) + field.JsonName[1..^(IsTime ? "Ms".Length : 0)];
        EmptyFlag = field.ContainingType.FindFieldByName(field.Name + EmptySuffix);
        RawJson = field.ContainingType.FindFieldByName(field.Name + JsonSuffix);
        Shape = field.FieldType != FieldType.Message ? "" : (field.MessageType.Name, Name) switch
        {
            ("GlobalSecondaryIndex", "Create" or "Update" or "Delete") => Name + "GlobalSecondaryIndexAction",
            ("VectorIndex", "Create") => "CreateVectorIndexAction",
            ("ReplicationGroupMemberAction", _) => Name + field.MessageType.Name,
            ("GlobalIndexActions", _) => "GlobalSecondaryIndexUpdate",
            ("GlobalTableReplica", _) => "Replica",
            ("CreateTableRequest", _) => Name,
            _ => field.MessageType.Name,
        };
    }

    public FieldDescriptor Field { get; }

    public string Name { get; }

    /// <summary>The name of a structure in the service model, which errors show.</summary>
    public string Shape { get; }

    public bool IsTime { get; }

    /// <summary>The field that says that this list is present and empty; null if the message has none.</summary>
    public FieldDescriptor? EmptyFlag { get; }

    /// <summary>The field that keeps this member's JSON; null if the message has none.</summary>
    public FieldDescriptor? RawJson { get; }

    /// <summary>The members of a message, in the order of its declaration.</summary>
    public static MappedMember[] AllOf(MessageDescriptor message) => s_members.GetOrAdd(message, static message =>
    [
        .. message.Fields.InDeclarationOrder()
            .Where(static field => !field.Name.EndsWith(EmptySuffix, StringComparison.Ordinal)
                && !field.Name.EndsWith(JsonSuffix, StringComparison.Ordinal))
            .Select(static field => new MappedMember(field)),
    ]);
}
