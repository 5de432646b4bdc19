using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Tests.Routing;

/// <summary>What is declared beside the requests to partition groups, against partitions.proto.</summary>
public sealed class GroupRequestTests
{
    private static readonly PartitionCall.CallOneofCase[] s_kinds =
    [
        .. PartitionCall.Descriptor.Oneofs.Single().Fields
            .Select(static place => (PartitionCall.CallOneofCase)place.FieldNumber)
            .Where(static kind => kind != PartitionCall.CallOneofCase.Ping),
    ];

    public static TheoryData<PartitionCall.CallOneofCase> Kinds => new(s_kinds);

    public static TheoryData<PartitionCall.CallOneofCase> Repeatable
        => new(s_kinds.Where(static kind => Create(kind).IsRepeatable));

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_request_and_its_answer_have_the_same_place_in_the_exchange(PartitionCall.CallOneofCase kind)
    {
        IGroupRequest request = Create(kind);
        IGroupAnswer refused = request.Refused(new RequestError { Fate = RequestFate.Unknown });
        PartitionAnswer answer = new();
        answer.Set(request, refused);
        FieldDescriptor place = PartitionAnswer.Descriptor.FindFieldByNumber((int)kind);
        Assert.Equal(kind, request.Call);
        Assert.Same(request, PartitionCall.Of(request).Request);
        Assert.Same(refused, place.Accessor.GetValue(answer));
        Assert.Equal(RequestFate.Unknown, refused.Error?.Fate);
    }

    /// <summary>A request that changes something and has its outcome lost may have happened: only what says that it is
    /// repeatable is asked again.</summary>
    [Fact]
    public void Only_writes_of_items_and_changes_of_the_catalog_are_never_sent_twice()
        => Assert.Equal(
            [PartitionCall.CallOneofCase.Write, PartitionCall.CallOneofCase.Catalog, PartitionCall.CallOneofCase.Job],
            s_kinds.Where(static kind => !Create(kind).IsRepeatable));

    [Theory]
    [InlineData(RequestFate.Refused, "LimitExceededException")]
    [InlineData(RequestFate.Refused, "ServiceUnavailable")]
    [InlineData(RequestFate.NotApplied, "ServiceUnavailable")]
    [InlineData(RequestFate.Unknown, "InternalServerError")]
    public void An_error_of_the_catalog_is_in_its_separate_fields(RequestFate fate, string type)
    {
        RequestError error = new() { Fate = fate, Type = type, Message = "why", LeaderNode = 3 };
        CatalogResponse response = CatalogResponse.Failed(error);
        Assert.Equal((type, ApiErrors.StatusOf(type), 3ul),
            (response.ErrorType, response.ErrorStatus, response.LeaderNode));
        Assert.Equal(fate, ((IGroupAnswer)response).Error?.Fate);
        Assert.NotEmpty(response.ErrorMessage);
    }

    internal static IGroupRequest Create(PartitionCall.CallOneofCase kind)
        => (IGroupRequest)PartitionCall.Descriptor.FindFieldByNumber((int)kind).MessageType.Parser
            .ParseFrom(ByteString.Empty);
}
