using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Streams;
using Grpc.Core;

namespace DynaCluster.Router.Grpc;

/// <summary>The gRPC methods for streams.</summary>
public sealed partial class ItemsService
{
    public override Task<ListStreamsResponse> ListStreams(ListStreamsRequest request, ServerCallContext context)
        => AnswerAsync<ListStreamsResponse>(nameof(ListStreams), context, async (answer, access, token) =>
        {
            Outcome<StreamsPage> done = await _operations.Served<ListStreamsOperation>()
                .RunAsync(StreamMessages.Read(request, _context.Options), access, token);
            if (done.Error is null)
            {
                StreamMessages.Write(answer, done.Value, _context.Options);
            }

            return done.Error;
        });

    public override Task<DescribeStreamResponse> DescribeStream(
        DescribeStreamRequest request, ServerCallContext context)
        => AnswerAsync<DescribeStreamResponse>(nameof(DescribeStream), context, async (answer, access, token) =>
        {
            Outcome<StreamAnswer> done = await _operations.Served<DescribeStreamOperation>()
                .RunAsync(StreamMessages.Read(request), access, token);
            answer.StreamDescription =
                done.Error is null ? StreamMessages.Describe(done.Value, _context.Options) : null;
            return done.Error;
        });

    public override Task<GetShardIteratorResponse> GetShardIterator(
        GetShardIteratorRequest request, ServerCallContext context)
        => AnswerAsync<GetShardIteratorResponse>(nameof(GetShardIterator), context, async (answer, access, token) =>
        {
            Outcome<string> done = await _operations.Served<GetShardIteratorOperation>()
                .RunAsync(StreamMessages.Read(request), access, token);
            answer.ShardIterator = done.Error is null ? done.Value : "";
            return done.Error;
        });

    public override Task<GetRecordsResponse> GetRecords(GetRecordsRequest request, ServerCallContext context)
        => AnswerAsync<GetRecordsResponse>(nameof(GetRecords), context, async (answer, access, token) =>
        {
            Outcome<RecordsPage> done = await _operations.Served<GetRecordsOperation>()
                .RunAsync(StreamMessages.Read(request), access, token);
            return done.Error ?? (StreamMessages.TryWrite(answer, done.Value, _context.Options.Region, access)
                ? null
                : access.LackOfMemory);
        });
}
