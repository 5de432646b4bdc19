using System.Buffers;
using DynaCluster.Protocol;

namespace DynaCluster.Routing.Links;

/// <summary>A call that waits for its response.</summary>
internal sealed class PendingAnswer
    : TaskCompletionSource<PartitionAnswer?>
{
    private ArrayBufferWriter<byte>? _fragments;

    public PendingAnswer()
        : base(TaskCreationOptions.RunContinuationsAsynchronously)
    {
    }

    public required IGroupRequest Request { get; init; }

    /// <summary>Whether the request is read-only or idempotent.</summary>
    public bool IsRepeatable => Request.IsRepeatable;

    /// <summary>Once this is set, the other node may act on the request.</summary>
    public bool IsSent { get; set; }

    /// <summary>Adds the next part of a large response. The last part completes the call.</summary>
    public void Add(AnswerFragment fragment)
    {
        _fragments ??= new ArrayBufferWriter<byte>();
        _fragments.Write(fragment.Data.Span);
        if (fragment.Last)
        {
            TrySetResult(PartitionAnswer.Parser.ParseFrom(_fragments.WrittenSpan));
        }
    }

    /// <summary>Completes the call without a response.</summary>
    public void Fail() => TrySetResult(null);
}
