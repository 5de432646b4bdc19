using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using DynaCluster.Telemetry.Audit;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Tests.Router.Identity;

public sealed class AuditParametersTests
{
    private static readonly MethodDescriptor[] s_methods =
    [
        .. new[]
        {
            Admin.Descriptor, RegionAdmin.Descriptor, Access.Descriptor, DynaCluster.Protocol.Backups.Descriptor,
            CapacityAdmin.Descriptor,
        }.SelectMany(static service => service.Methods),
    ];

    /// <summary>The other changes name resources, whose ARNs are in their lines.</summary>
    [Fact]
    public void Every_change_of_the_cluster_shows_what_its_request_names_and_no_secret() => Assert.All(
        Rights.All.Values
            .Where(static one => one is { Category: AuditCategory.Change, Scope: not PermitScope.Resource }),
        static permit =>
        {
            IMessage request = Filled(s_methods.Single(method => method.Name == permit.Operation).InputType);
            string shown = permit.Audited.Of(request)!.ToJsonString();
            Assert.Equal(request.CalculateSize() == 0, shown == "{}");
            Assert.DoesNotMatch("(?i)secret|invitation", shown);
        });

    [Fact]
    public void A_huge_request_is_shortened_and_keeps_its_name()
    {
        AccessRecord record = new() { Name = "big", Document = new string('x', 1_000_000) };
        record.Groups.Add(Enumerable.Repeat("group", 100_000));
        string shown = AuditParameters.WholeRequest.Of(new AccessChange { Record = record })!.ToJsonString();
        Assert.Contains("\"name\":\"big\"", shown);
        Assert.InRange(shown.Length, 1, 40_000);
    }

    private static IMessage Filled(MessageDescriptor type)
    {
        IMessage message = type.Parser.ParseFrom(ByteString.Empty);
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder().Where(static one => !one.IsMap))
        {
            string value = field.FieldType switch
            {
                FieldType.Message => $"{Filled(field.MessageType)}",
                FieldType.String or FieldType.Bytes => "\"text\"",
                FieldType.Bool => "true",
                _ => "1",
            };
            string json = $"{{\"{field.Name}\":{(field.IsRepeated ? $"[{value}]" : value)}}}";
            message.MergeFrom(type.Parser.ParseJson(json).ToByteArray());
        }

        return message;
    }
}
