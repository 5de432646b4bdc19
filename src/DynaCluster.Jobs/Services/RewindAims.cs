using System.IO.Hashing;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Services;

/// <summary>Validates and compiles the filter and the attributes of a rewind.</summary>
internal static class RewindAims
{
    /// <summary>The names are in the table's schema, and the filter in the job, which the catalog stores often.
    /// </summary>
    private const int BytesMax = 64 * 1024;

    private const int AttributesMax = 100;
    private const int SampleMax = 100;

    /// <returns>Null if the request selects everything.</returns>
    public static Outcome<RewindAim?> Compile(JobContext context, AimedRewind request, TableDefinition table)
    {
        if (request.Attributes.Count > AttributesMax || request.Attributes.Contains("")
            || request.CalculateSize() > BytesMax || request.Sample > SampleMax)
        {
            return ApiErrors.RewindAimInvalid(AttributesMax, BytesMax, SampleMax);
        }

        if (request is { Filter: null, Attributes.Count: 0 })
        {
            return default(RewindAim);
        }

        string? key = request.Attributes.FirstOrDefault(
            name => name == table.PartitionKey.Name || name == table.SortKey?.Name);
        Outcome<ExportFilter> filter = request.Filter switch
        {
            null => new ExportFilter(),
            { HasFilterExpression: true, HasKeyConditionExpression: false, HasProjectionExpression: false }
                => context.Router.CompileFilter(request.Filter, table),
            _ => ApiErrors.RewindFilterMisused,
        };

        if ((filter.Error ?? (key is null ? null : ApiErrors.RewindOfKeyAttribute(key))) is { } error)
        {
            return error;
        }

        RewindAim aim = new()
        {
            Condition = filter.Value.Condition,
            Attributes = { request.Attributes.Distinct().Order(StringComparer.Ordinal) },
        };
        aim.Digest = XxHash3.HashToUInt64(aim.ToByteArray());
        aim.Filter = request.Filter?.FilterExpression ?? "";
        return aim;
    }
}
