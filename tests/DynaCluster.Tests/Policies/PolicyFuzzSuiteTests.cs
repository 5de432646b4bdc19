namespace DynaCluster.Tests.Policies;

/// <summary>The long runs of <see cref="PolicyFuzzTests"/>.</summary>
public sealed class PolicyFuzzSuiteTests
{
    private const int Inputs = 1_000_000;

    [Fact(Explicit = true)]
    public void A_million_random_documents_are_rejected_or_can_be_evaluated() => PolicyFuzzTests.FuzzDocuments(Inputs);

    [Fact(Explicit = true)]
    public void A_million_random_or_changed_session_tokens_are_rejected() => PolicyFuzzTests.FuzzTokens(Inputs);

    [Fact(Explicit = true)]
    public void Random_documents_and_tokens_get_client_errors_from_the_http_api()
        => PolicyFuzzTests.FuzzRequests(Inputs / 20);
}
