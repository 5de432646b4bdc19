using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>Changes the catalog by running one catalog rule; group 0 only.</summary>
/// <param name="rule">A pure function of the catalog, the time and a random source.</param>
/// <param name="bytes">The size counted against the queue's limit.</param>
internal sealed class CatalogWrite(CatalogRule rule, int bytes, ILogger events) : GroupWrite<CatalogAnswer>
{
    /// <summary>Called once when the write is applied, even if its caller has stopped waiting. It must not block.
    /// </summary>
    public Action<CatalogResponse>? OnApplied { get; set; }

    public override TableVersion Table => default;

    public override int Bytes => bytes;

    public override void Evaluate(Evaluation evaluation)
    {
        CatalogLookup lookup = key => evaluation.Read(RecordKind.Catalog, key);
        var edit = new CatalogEdit(lookup);
        Outcome<CatalogResponse> outcome = rule(edit, evaluation.Now, evaluation.Random);
        FeatureGates.RaiseToLowest(edit);
        FeatureGates.StartPassiveFeatures(edit);
        if (outcome.Error is not null || !new CatalogInvariants(new CatalogEdit(lookup), events).Allows(edit))
        {
            Refuse(outcome.Error ?? ApiErrors.InternalFailure);
            return;
        }

        foreach (CatalogMutation mutation in edit.Mutations)
        {
            if (mutation.Value is { } value)
            {
                evaluation.Put(RecordKind.Catalog, mutation.Key, value);
            }
            else
            {
                evaluation.Delete(RecordKind.Catalog, mutation.Key);
            }
        }

        Decide(new CatalogAnswer(null, outcome.Value));
    }

    public override void End(WriteOutcome outcome)
    {
        if (outcome == WriteOutcome.Applied && Decision?.Response is { } response)
        {
            OnApplied?.Invoke(response);
        }

        OnApplied = null;
        base.End(outcome);
    }

    protected override CatalogAnswer Failure(RequestError error) => new(error, null);
}

/// <summary>One of the catalog's rules, bound to its arguments.</summary>
internal delegate Outcome<CatalogResponse> CatalogRule(CatalogEdit edit, DateTimeOffset now, Random random);

/// <param name="Error">Null on success.</param>
/// <param name="Response">The rule's result; null on failure.</param>
internal sealed record CatalogAnswer(RequestError? Error, CatalogResponse? Response);
