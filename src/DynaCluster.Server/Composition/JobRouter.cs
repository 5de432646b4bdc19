using DynaCluster.Files.Bulk;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.BulkPuts;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Imports;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Recovery;
using DynaCluster.Router.Requests;

namespace DynaCluster.Server.Composition;

/// <summary>Serves the jobs from this node's router, which needs no listener for that.</summary>
internal sealed class JobRouter(RouterContext router, AccessState access) : IJobRouter
{
    private readonly BulkRecordChecker _records = new(router, access);
    private readonly RewindAuthorizer _rewinds = new(access);

    public AttributeMap ToMessage(ReadOnlyMemory<byte> item) => ItemMessageWriter.Map(new MapView(item.Span));

    public Outcome<byte[]> ToKey(TableDefinition table, AttributeMap key)
        => JournalDemands.StorageKeyOf(TableSchemas.From(table), key);

    public Outcome<ExportFilter> CompileFilter(FilterSpecification filter, TableDefinition table)
        => ExportFilterCompiler.Compile(router.Expressions, filter, table);

    public ValueTask<ApiError?> LoadRowsAsync(LoadRequest rows, LoadResponse response, CancellationToken token)
        => new TableLoader(router).LoadAsync(rows, response, Rights.Unchecked("Load"), token);

    public Outcome<List<CheckedRecord>> CheckRecords(Job job, IReadOnlyList<BulkRecord> records)
        => _records.Check(job, records);

    public ApiError? AuthorizeObjects(Job job, IEnumerable<string> keys) => _records.AuthorizeObjects(job, keys);

    public Outcome<RewindDenial?> FindRewindDenial(Job job) => _rewinds.FindDenial(job);
}
