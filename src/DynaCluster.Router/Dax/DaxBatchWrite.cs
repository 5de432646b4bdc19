using System.Formats.Cbor;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Transactions;

namespace DynaCluster.Router.Dax;

/// <summary>
/// One BatchWriteItem. DAX clients lose the keys of unprocessed puts, so those writes are repeated here. If some remain
/// at the deadline, the whole batch fails with an error that clients retry.
/// </summary>
internal sealed class DaxBatchWrite(DaxRequest request, DaxInputs inputs, TimeProvider time)
{
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(1);

    private readonly List<TableUnits> _units = [];
    private readonly List<CollectionSize> _sizes = [];
    private CapacityMode _capacity;

    public async ValueTask<ApiError?> RunAsync(
        BatchWriteItemOperation operation, ResponseWriter response, RequestAccess access, CancellationToken token)
    {
        ApiCodec<DaxRequest, BatchWriteInput, ResponseWriter, BatchWriteDone> codec = new(inputs.ReadBatchWrite, Note);
        for (TimeSpan pause = s_pauseMin; ; pause = 2 * pause < s_pauseMax ? 2 * pause : s_pauseMax)
        {
            ApiError? error = await operation.ExecuteAsync(codec, request, response, access, token);
            if (error is not null && (_units.Count == 0 || !BatchOutcome.IsUnprocessed(error)))
            {
                return error;
            }

            if (request.Parts.Count == 0)
            {
                Write(response);
                return null;
            }

            await Task.Delay(pause, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing
                | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (token.IsCancellationRequested)
            {
                return ApiErrors.NotApplied;
            }
        }
    }

    /// <summary>Takes the writes that are done out of the request.</summary>
    private void Note(ResponseWriter response, in BatchWriteDone done)
    {
        _capacity = done.Call.Capacity;
        foreach ((int at, DaxPart[] parts) in request.ByTable().ToArray().Index())
        {
            BatchWriteTable table = done.Call.Tables[at];
            TableUnits.Add(_units, table.Input.Name, table.Schema, done.Result.Units[at]);
            foreach ((int write, WriteResponse? answer) in done.Result.Answers[at].Index())
            {
                if (answer is not null && request.Parts.Remove(parts[write]) && done.Call.CollectionMetrics
                    && table.Schema.LocalIndexes.Count > 0)
                {
                    _sizes.Add(new(
                        table.Input.Name, table.Schema, table.Writes[write].Request.Item.Memory,
                        answer.CollectionBytes));
                }
            }
        }
    }

    private void Write(ResponseWriter response)
    {
        CborWriter writer = DaxResults.Begin();
        writer.WriteStartMap(0);
        writer.WriteEndMap();
        DaxCapacity.WriteAll(writer, _capacity, _units, isLong: false);
        DaxCapacity.WriteAll(writer, _sizes);
        DaxResults.Send(writer, response);
    }
}
