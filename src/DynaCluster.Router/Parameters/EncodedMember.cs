using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Json;
using DynaCluster.Router.Messages;

namespace DynaCluster.Router.Parameters;

/// <summary>A member of a request that is a map of attribute values: an item, a key, a starting key.</summary>
internal struct EncodedMember
{
    /// <summary>A member that has been encoded already.</summary>
    public EncodedMember(EncodedSlice slice, ApiError? error) => (Slice, Error, Given) = (slice, error, true);

    public EncodedSlice Slice { get; private set; }

    /// <summary>The error for the first invalid value. It is reported later, in DynamoDB's order of checks.</summary>
    public ApiError? Error { get; private set; }

    public bool Given { get; private set; }

    public readonly MapView MapIn(ItemWriter scratch) => Slice.MapIn(scratch);

    public void Read(ref RequestJson json, ItemWriter scratch)
    {
        Given = true;
        int start = scratch.Length;
        Error = ItemJsonReader.ReadItem(ref json.Reader, scratch);
        Slice = new EncodedSlice(start, scratch.Length - start);
    }

    /// <param name="map">Null if the member is absent.</param>
    public void Read(AttributeMap? map, ItemWriter scratch)
    {
        if (map is null)
        {
            return;
        }

        Given = true;
        int start = scratch.Length;
        Error = ItemMessageReader.ReadItem(map, scratch);
        Slice = new EncodedSlice(start, scratch.Length - start);
    }
}
