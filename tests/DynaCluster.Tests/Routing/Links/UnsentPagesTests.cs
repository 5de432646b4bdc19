using System.Threading.Channels;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Protocol;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Routing.Links;

public sealed class UnsentPagesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Limits.FirstPieceBytes / 2, 0, true)]
    [InlineData(400_000, 3, true)]
    [InlineData(400_000, 3, false)]
    public async Task Large_pages_count_as_unsent_until_they_are_sent_or_their_stream_ends(
        int pageBytes, int unsent, bool isSent)
    {
        ScriptedGroups groups = new() { Page = ByteString.CopyFrom(new byte[pageBytes]) };
        PartitionsServiceParts parts = new(Guid.Empty, groups, new MemoryBudget(int.MaxValue, TimeProvider.System))
        {
            Link = static _ => null,
            LargeReads = new(),
        };
        StalledStream stream = new();
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task serving = new PartitionExchange(parts, NullLogger.Instance).RunAsync(stream, stream, ending.Token);
        await stream.Served.Task.WaitAsync(Token);
        Assert.Equal(unsent, parts.LargeReads.Unsent);
        if (isSent)
        {
            stream.Resumed.SetResult();
            for (int answers = 0; answers < 3;)
            {
                answers += await stream.Sent.Reader.ReadAsync(Token);
            }
        }

        await ending.CancelAsync();
        await serving;
        Assert.Equal(0, parts.LargeReads.Unsent);
    }

    /// <summary>Brings three requests for pages, and takes no response until it is resumed.</summary>
    private sealed class StalledStream : IAsyncStreamReader<PartitionCalls>, IServerStreamWriter<PartitionAnswers>
    {
        private int _reads;

        public TaskCompletionSource Served { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resumed { get; } = new();

        public Channel<int> Sent { get; } = Channel.CreateUnbounded<int>();

        public PartitionCalls Current { get; } = new() { Calls = { PartitionCall.Of(new RangeRequest()) } };

        public WriteOptions? WriteOptions { get; set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (++_reads > 3)
            {
                Served.SetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }

            return true;
        }

        public Task WriteAsync(PartitionAnswers message) => WriteAsync(message, CancellationToken.None);

        public async Task WriteAsync(PartitionAnswers message, CancellationToken cancellationToken)
        {
            await Resumed.Task.WaitAsync(cancellationToken);
            Sent.Writer.TryWrite(message.Answers.Count);
        }
    }
}
