using System.IO.Hashing;
using DynaCluster.Model;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Files.Sources;

/// <summary>
/// Sends rows to a table with several requests in flight, and tracks the contiguous prefix of rows that are done.
/// </summary>
/// <param name="job">Id 0 means ordinary writes, which are sent one request at a time to keep their order.</param>
/// <param name="send">Sends a request, and retries for as long as a retry can help.</param>
public sealed class LoadPump(RowSource source, ImportJob job, Func<LoadRequest, Task<LoadResponse>> send)
{
    private const int LoadsInFlightMax = 4;
    private readonly Queue<Sent> _sent = new();
    private long _rows;
    private ulong _digest;

    public ImportProgress Progress { get; } = job.Progress?.Clone() ?? new ImportProgress();

    /// <summary>Is told of each refused row.</summary>
    public Action<ImportError> Refused { get; init; } = static _ => { };

    /// <summary>Called for each stored row, including those that an earlier run stored.</summary>
    public Action<Row> Stored { get; init; } = static _ => { };

    /// <summary>Runs each read of a batch of rows, which blocks. By default it runs on the calling thread.</summary>
    public Func<Func<List<Row>>, Task<List<Row>>> RunRead { get; init; } = static read => Task.FromResult(read());

    /// <summary>Passes the rows that the job has done.</summary>
    /// <returns>False: they are others than they were.</returns>
    public bool SkipDone(Action passed)
    {
        HashSet<(string File, long Index)> rejected =
            [.. Progress.Errors.Select(static error => (error.File, error.ItemIndex))];
        while (_rows < Progress.Rows && Next() is { } row)
        {
            if (row.Error is null && !rejected.Contains((row.File, row.Index)))
            {
                Stored(row);
            }

            passed();
        }

        return (_rows, _digest) == (Progress.Rows, Progress.Digest);
    }

    /// <param name="advanced">Is awaited whenever <see cref="Progress"/> has grown.</param>
    /// <exception cref="InputException">A file cannot be read on.</exception>
    public async Task RunAsync(Func<Task> advanced)
    {
        try
        {
            while (await RunRead(ReadBatch) is { Count: > 0 } rows)
            {
                // A delete leaves nothing that an earlier put would lose against, so none may come behind it.
                bool waitsForAll = job.Id == 0 || rows.Exists(static row => row.Deletes);
                await SettleAsync(waitsForAll ? 0 : LoadsInFlightMax - 1, advanced);
                LoadRequest request = new() { TableName = job.TableName, Job = job.Id, FirstRow = _rows - rows.Count };
                request.Rows.Add(rows.Select(static row
                    => new LoadRow { Json = UnsafeByteOperations.UnsafeWrap(row.Json), Deletes = row.Deletes }));
                _sent.Enqueue(new Sent(rows, _digest, source.Bytes, send(request)));
            }

            await SettleAsync(0, advanced);
            Progress.Bytes = source.Bytes;
        }
        finally
        {
            await Task.WhenAny(Task.WhenAll(_sent.Select(static sent => sent.Answer))); // the first failure is told
        }
    }

    private Row? Next()
    {
        Row? next = source.Next();
        if (next is { } row)
        {
            (_rows, _digest) = (_rows + 1, XxHash3.HashToUInt64(row.Json, unchecked((long)_digest)));
        }

        return next?.Json.Length > Limits.ImportRowBytesMax
            ? next.Value with { Json = [], Error = Model.Errors.ApiErrors.ItemTooLarge().Message }
            : next;
    }

    private List<Row> ReadBatch()
    {
        List<Row> rows = [];
        for (int bytes = 0; rows.Count < Limits.LoadRowsMax && bytes < Limits.LoadBytes && Next() is { } row;)
        {
            rows.Add(row);
            bytes += row.Json.Length;
        }

        return rows;
    }

    private async Task SettleAsync(int left, Func<Task> advanced)
    {
        while (_sent.Count > left)
        {
            Sent sent = _sent.Dequeue();
            LoadResponse answer = await sent.Answer;
            foreach ((int at, Row row) in sent.Rows.Index())
            {
                if ((row.Error ?? answer.Refused.GetValueOrDefault((uint)at)) is { } message)
                {
                    Count(row, message);
                }
                else
                {
                    Stored(row);
                }
            }

            (Progress.Digest, Progress.Bytes) = (sent.Digest, sent.Bytes);
            Progress.Rows += sent.Rows.Count;
            await advanced();
        }
    }

    private void Count(Row row, string message)
    {
        ImportError error = new()
        {
            File = InputException.Cut(row.File, Limits.ImportErrorLengthMax),
            Line = row.Line,
            ItemIndex = row.Index,
            Message = InputException.Cut(message, Limits.ImportErrorLengthMax),
        };
        if (++Progress.ErrorCount <= Limits.ImportErrorsMax)
        {
            Progress.Errors.Add(error);
        }

        Refused(error);
    }

    private sealed record Sent(List<Row> Rows, ulong Digest, long Bytes, Task<LoadResponse> Answer);
}
