using System.Reflection;
using System.Text;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>Generates a request for each list and map of the service models: that in the classes of the AWS SDK, and
/// the descriptors of the gRPC API.</summary>
internal static class ModelRequests
{
    public const string Table = "small";

    /// <summary>For a list or map whose model has no limit.</summary>
    private const int UsualLimit = 1000;
    private const int DepthMax = 4;

    public static IEnumerable<HostileRequest> OfHttp() =>
        from type in typeof(PutItemRequest).Assembly.GetExportedTypes()
        where type.IsSubclassOf(typeof(AmazonDynamoDBRequest)) && type.Namespace == typeof(PutItemRequest).Namespace
        from one in Inflate(type, depth: 0)
        select new HostileRequest(
            $"DynamoDB_20120810.{type.Name[..^"Request".Length]}", one.Path, one.Limit,
            length => Encoding.UTF8.GetBytes(one.Json(length)));

    public static IEnumerable<HostileRequest> OfGrpc() =>
        from method in Protocol.Api.Items.Descriptor.Methods
        from one in Inflate(method.InputType, [])
        select new HostileRequest($"/{method.Service.FullName}/{method.Name}", one.Path, UsualLimit, one.Body);

    /// <summary>IAM and STS take their lists as numbered fields of a form.</summary>
    public static IEnumerable<HostileRequest> OfForms() =>
        from action in new[] { "CreateUser&Version=2010-05-08", "AssumeRole&Version=2011-06-15" }
        select new HostileRequest("", action, 50, length => Encoding.UTF8.GetBytes(
            $"Action={action}" + string.Concat(Enumerable.Range(1, length).Select(i => $"&Tags.member.{i}.Key=k{i}"))));

    private static IEnumerable<(string Path, int Limit, Func<int, string> Json)> Inflate(Type type, int depth)
    {
        if (type == typeof(AttributeValue))
        {
            return depth > 2 ? [] :
            [
                ("L", UsualLimit, n => $"{{\"L\":[{Repeat(n, static _ => "{\"NULL\":true}")}]}}"),
                ("M", UsualLimit, n => $"{{\"M\":{{{Repeat(n, i => $"\"{n - i:x}\":{{\"M\":{{}}}}")}}}}}"),
                ("NS", UsualLimit, n => $"{{\"NS\":[{Repeat(n, i => $"\"{n - i}\"")}]}}"),
            ];
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() != typeof(Nullable<>))
        {
            Type element = type.GenericTypeArguments[^1];
            return
            [
                ("*", UsualLimit, n => Collect(type, n, i => Sample(element, i))),
                .. IsStructure(element) ? [("{}", UsualLimit, n => Collect(type, n, static _ => "{}"))]
                    : Array.Empty<(string, int, Func<int, string>)>(),
                .. Inflate(element, depth + 1).Select(one
                    => (one.Path, one.Limit, (Func<int, string>)(n => Collect(type, 1, _ => one.Json(n))))),
            ];
        }

        return !IsStructure(type) || depth > DepthMax ? [] :
            from member in MembersOf(type)
            let model = member.GetCustomAttribute<AWSPropertyAttribute>()
            from one in Inflate(member.PropertyType, depth + 1)
            select (
                $"{member.Name}.{one.Path}",
                one.Path is "*" or "{}" && model is { IsMaxSet: true } ? (int)model.Max : one.Limit,
                (Func<int, string>)(n => Structure(type, 0, member, one.Json(n))));
    }

    private static IEnumerable<(string Path, Func<int, byte[]> Body)> Inflate(
        MessageDescriptor type, MessageDescriptor[] outer)
    {
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder())
        {
            if (field is { IsRepeated: true, FieldType: FieldType.Message or FieldType.String or FieldType.Bytes })
            {
                yield return (field.Name, n => Field(
                    field, n, i => field.IsMap ? [0x0A, 6, .. Encoding.ASCII.GetBytes($"{i:x6}"[^6..])] : []));
            }

            if (field.FieldType == FieldType.Message && outer.Length < DepthMax && !outer.Contains(type))
            {
                foreach ((string path, Func<int, byte[]> body) in Inflate(field.MessageType, [.. outer, type]))
                {
                    yield return ($"{field.Name}.{path}", n => Field(field, 1, _ => body(n)));
                }
            }
        }
    }

    private static byte[] Field(FieldDescriptor field, int count, Func<int, byte[]> value)
    {
        using MemoryStream bytes = new();
        using (CodedOutputStream output = new(bytes, leaveOpen: true))
        {
            for (int i = 0; i < count; i++)
            {
                output.WriteTag(field.FieldNumber, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(UnsafeByteOperations.UnsafeWrap(value(i)));
            }
        }

        return bytes.ToArray();
    }

    private static string Sample(Type type, int number) => type switch
    {
        _ when type == typeof(AttributeValue) => $"{{\"S\":\"k{number}\"}}",
        _ when type == typeof(bool?) => "false",
        _ when Nullable.GetUnderlyingType(type) is not null => "1",
        { IsGenericType: true } => Collect(type, 1, _ => Sample(type.GenericTypeArguments[^1], number)),
        _ when type.IsSubclassOf(typeof(ConstantClass)) => type == typeof(ComparisonOperator)
            ? "\"NULL\""
            : $"\"{type.GetFields(BindingFlags.Public | BindingFlags.Static)[0].GetValue(null)}\"",
        _ when IsStructure(type) => Structure(type, number),
        _ => $"\"name{number}\"",
    };

    /// <summary>The required members, and those that make a legacy parameter valid.</summary>
    private static string Structure(Type type, int number, PropertyInfo? given = null, string? json = null)
        => "{" + string.Join(',', MembersOf(type)
            .Where(member => member == given || member.Name is "TableName" or "Value" or "Delete" or "DeleteRequest"
                || member.GetCustomAttribute<AWSPropertyAttribute>()?.Required == true)
            .Select(member => $"\"{member.Name}\":" + (member == given ? json
                : member.Name == "TableName" ? $"\"{Table}\""
                : Sample(member.PropertyType, number)))) + "}";

    /// <summary>The first name in a map is that of the table or of its key.</summary>
    private static string Collect(Type type, int count, Func<int, string> element)
    {
        if (type.GenericTypeArguments is not [_, var value])
        {
            return $"[{Repeat(count, element)}]";
        }

        string first = value == typeof(KeysAndAttributes) || value == typeof(List<WriteRequest>) ? Table : "pk";
        return $"{{{Repeat(count, i => $"\"{(i == 0 ? first : $"name{i}")}\":{element(i)}")}}}";
    }

    private static string Repeat(int count, Func<int, string> element)
        => string.Join(',', Enumerable.Range(0, count).Select(element));

    private static bool IsStructure(Type type)
        => type.Namespace == typeof(PutItemRequest).Namespace && type != typeof(AttributeValue);

    private static IEnumerable<PropertyInfo> MembersOf(Type type)
        => type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(static member => !member.Name.StartsWith("Is", StringComparison.Ordinal));
}
