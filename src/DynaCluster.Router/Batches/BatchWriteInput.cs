using DynaCluster.Protocol;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Batches;

/// <summary>A BatchWriteItem request as parsed from the body.</summary>
internal sealed class BatchWriteInput
{
    public bool Given { get; set; }

    public List<BatchWriteTableInput> Tables { get; } = [];

    public ReadOnlyMemory<byte>? ReturnConsumedCapacity { get; set; }

    public ReadOnlyMemory<byte>? ReturnItemCollectionMetrics { get; set; }
}

/// <summary>The part of a BatchWriteItem request for one table.</summary>
/// <param name="Name">The table name or ARN from the request, in UTF-8.</param>
internal sealed record BatchWriteTableInput(ReadOnlyMemory<byte> Name, List<BatchWriteEntry> Entries);

/// <summary>One put or delete. Kind is Unspecified when the entry holds neither or both.</summary>
internal struct BatchWriteEntry
{
    public WriteKind Kind;

    /// <summary>The item of a put, the key of a delete.</summary>
    public EncodedMember Item;

    /// <summary>The entry as the request has it.</summary>
    public ReadOnlyMemory<byte> Json;
}
