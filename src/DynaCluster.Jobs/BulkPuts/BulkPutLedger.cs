using DynaCluster.Archive.Buckets;
using DynaCluster.Files.Bulk;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Jobs.BulkPuts;

/// <summary>What became of a record of a bulk put.</summary>
internal enum RecordOutcome
{
    Written,
    Skipped,
    Failed,
}

/// <summary>Consecutive records of one object.</summary>
/// <param name="End">The stored bytes of the object that have been read.</param>
internal sealed record RecordBatch(List<CheckedRecord> Records, long End)
{
    public bool IsLastOfObject { get; init; }

    /// <summary>An error has ended the object before its last byte.</summary>
    public bool LeavesUnread { get; init; }

    /// <summary>The units of the items alone, without indexes and without the items that they replace.</summary>
    public long LeastUnits => Records.Where(static one => one.Put is not null)
        .Sum(static one => BulkPutLedger.UnitsOf(ItemSize.OfItem(new MapView(one.Item.Span))));
}

/// <summary>Counts the outcomes of records in the order of the input, and collects the rows of the reports since the
/// last checkpoint.</summary>
internal sealed class BulkPutLedger(JobContext context, Job job, BulkPutCounts counts) : IDisposable
{
    private const int UnitBytes = 1024;

    private readonly Dictionary<string, BulkReport> _reports = [];

    public BulkPutProgress Progress { get; } = job.BulkPut.Progress.Clone();

    public bool HasFullReport => _reports.Values.Any(report => report.Bytes >= context.Settings.FileBytes);

    public static long UnitsOf(long bytes) => Math.Max(1, (bytes + UnitBytes - 1) / UnitBytes);

    /// <returns>The write units of the batch, including those of indexes.</returns>
    public double Add(RecordBatch batch, Outcome<WriteResponse>[] results, string sourceArn)
    {
        TableDefinition? table = context.Catalog.Current.Find(job.Table.Id)?.Definition;
        double units = 0;
        Span<int> outcomes = stackalloc int[3];
        foreach ((CheckedRecord record, Outcome<WriteResponse> result) in batch.Records.Zip(results))
        {
            BulkReportRow row = new(
                sourceArn, record.EndsObject ? null : Progress.ObjectRecords,
                record.Error ?? result.Error?.Message ?? "");
            RecordOutcome outcome = record.Put is null ? RecordOutcome.Failed
                : result.Error is null ? RecordOutcome.Written
                : result.Error.Type == "ConditionalCheckFailedException" ? RecordOutcome.Skipped
                : RecordOutcome.Failed;
            if (outcome == RecordOutcome.Failed)
            {
                Progress.FailedRecords++;
                Report(job.BulkPut.ReportsErrors ? BulkOutput.Errors : null, row, record.Item, default);
            }
            else if (result.Error is { } skipped)
            {
                units += Use(skipped.ItemBytes);
                string? report = job.BulkPut.ReportsConditions ? BulkOutput.FalseConditions : null;
                Report(report, row, record.Item, skipped.Item);
            }
            else
            {
                WriteResponse written = result.Value;
                units += Use(Math.Max(written.SizeBefore, written.SizeAfter))
                    + written.IndexUnits.Sum(index => Use(index, table));
            }

            outcomes[(int)outcome]++;
            Progress.Records++;
            Progress.ObjectRecords++;
        }

        foreach (RecordOutcome outcome in Enum.GetValues<RecordOutcome>())
        {
            int count = outcomes[(int)outcome];
            counts.Records.AddOrUpdate(outcome, count, (_, before) => before + count);
        }

        Advance(batch);
        return units;
    }

    /// <summary>Writes a file for each report that has new rows. After a failure, it can be called again.</summary>
    public async Task FlushAsync(BulkOutput output, CancellationToken token)
    {
        foreach ((string name, BulkReport report) in _reports.ToArray())
        {
            bool isErrors = name == BulkOutput.Errors;
            await output.PutReportAsync(
                name, isErrors ? Progress.ErrorFiles : Progress.ConditionFiles, report.Finish(), token);
            _ = isErrors ? Progress.ErrorFiles++ : Progress.ConditionFiles++;
            _reports.Remove(name);
        }
    }

    public void Dispose() => _reports.Values.ToList().ForEach(static report => report.Dispose());

    private void Advance(RecordBatch batch)
    {
        Progress.ObjectBytes = Math.Max(Progress.ObjectBytes, batch.End);
        if (batch.LeavesUnread)
        {
            Progress.Unfinished[Progress.Object] = Progress.ObjectBytes;
        }

        if (batch.IsLastOfObject)
        {
            Progress.EarlierBytes += Progress.ObjectBytes;
            (Progress.Object, Progress.ObjectRecords, Progress.ObjectBytes) = (Progress.Object + 1, 0, 0);
        }
    }

    /// <param name="name">Null if the report was not requested.</param>
    private void Report(string? name, BulkReportRow row, ReadOnlyMemory<byte> item, ReadOnlyMemory<byte> stored)
    {
        BulkReport? report = name is null ? null : _reports.GetValueOrDefault(name) ?? (_reports[name] = new());
        if (report is { IsFinished: false }) // a finished one could not be written, which has failed the job
        {
            report.Add(row with
            {
                NewImage = item.IsEmpty ? null : context.Router.ToMessage(item),
                OldImage = stored.IsEmpty ? null : context.Router.ToMessage(stored),
            });
        }
    }

    private long Use(long itemBytes)
    {
        Progress.TableBytes += Math.Max(UnitBytes, itemBytes);
        return UnitsOf(itemBytes);
    }

    private double Use(IndexUnits used, TableDefinition? table)
    {
        (string? name, MapField<string, long> usage) =
            table?.LocalIndexes.FirstOrDefault(index => index.Id == used.Index) is { } local
                ? (local.Name, Progress.LocalIndexBytes)
                : (table?.Gsis.FirstOrDefault(index => index.Id == used.Index)?.Name,
                    Progress.GlobalIndexBytes);
        if (name is not null)
        {
            usage[name] = usage.GetValueOrDefault(name) + (long)(used.Units * UnitBytes);
        }

        return used.Units;
    }
}
