using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.PartiQl;

/// <summary>Returns a statement's plan, or its error and position, to the console. The statement is not run.</summary>
internal sealed class ExplainStatementOperation(ItemContext context)
    : MessageOperation<ExecuteStatementRequest, StatementPlan>("DynaCluster.ExplainStatement")
{
    private readonly ExecuteStatementOperation _statements = new(context);

    /// <summary>The table is authorized after the statement has been parsed.</summary>
    protected override IEnumerable<Demand> DemandsOf(ExecuteStatementRequest request) => [];

    protected override ValueTask<Outcome<StatementPlan>> ActAsync(
        ExecuteStatementRequest request, RequestAccess access, CancellationToken token)
        => new(_statements.Explain(request, access));
}
