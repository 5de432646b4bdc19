using DynaCluster.Files.Bulk;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Jobs.Driving;

/// <summary>The conversions, validation and authorization of the API, which jobs must apply exactly as requests do.
/// </summary>
public interface IJobRouter
{
    /// <summary>Converts an encoded item to its message.</summary>
    AttributeMap ToMessage(ReadOnlyMemory<byte> item);

    /// <summary>Validates the key of an item of a table, and returns its storage key.</summary>
    Outcome<byte[]> ToKey(TableDefinition table, AttributeMap key);

    /// <summary>Validates and compiles the filter of an export from a table.</summary>
    Outcome<ExportFilter> CompileFilter(FilterSpecification filter, TableDefinition table);

    /// <summary>Validates and stores the rows of an import.</summary>
    /// <returns>An error if the request must be repeated.</returns>
    ValueTask<ApiError?> LoadRowsAsync(LoadRequest rows, LoadResponse response, CancellationToken token);

    /// <summary>Validates and authorizes the records of a bulk put, up to the first that ends its object.</summary>
    /// <returns>An error if the table is gone, or the job's caller may no longer write to it.</returns>
    Outcome<List<CheckedRecord>> CheckRecords(Job job, IReadOnlyList<BulkRecord> records);

    /// <returns>An error unless the caller of a bulk put may list its input, read the objects with these keys, and
    /// write its output.</returns>
    ApiError? AuthorizeObjects(Job job, IEnumerable<string> keys);

    /// <returns>The Denies of a rewind's caller on the items of a table, or null if there are none; an error if the
    /// caller or the table is gone.</returns>
    Outcome<RewindDenial?> FindRewindDenial(Job job);
}
