using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Policies;

public sealed class ProviderRulesTests
{
    private readonly AccessBed _bed = new();

    [Theory]
    [InlineData("{", "", "not valid JSON")]
    [InlineData("""{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}""", "", "must have 1 to 100")]
    [InlineData("""{"keys":[{"kty":"RSA","n":"AQAB","e":"AQAB"}]}""", "", "at least 2048 bits")]
    [InlineData("""{"keys":[{"kty":"EC","crv":"P-256","x":"AA","y":"AA","d":"AA"}]}""", "", "private key")]
    [InlineData("", "no PEM", "contains no certificate")]
    public void A_bad_file_is_rejected(string keys, string authority, string reason)
    {
        AccessBed.AssertFails(
            reason, _bed.Apply(Creation(new(Provider()) { SigningKeys = keys, Authority = authority })));
    }

    [Theory]
    [InlineData("web", "", false, "both a client id and a role")]
    [InlineData("", "ops", false, "both a client id and a role")]
    [InlineData("other", "ops", false, "one of the provider's audiences")]
    [InlineData("web", "ops", true, "never contacted")]
    public void Console_settings_that_cannot_work_are_rejected(string client, string role, bool hasKeys, string reason)
    {
        using TestIssuer issuer = new("a.example", "ES256");
        AccessRecord provider = new(Provider()) { ConsoleClient = client, SigningKeys = hasKeys ? issuer.KeySet : "" };
        provider.ConsoleRoles.Add(role.Length > 0 ? [role] : []);
        AccessBed.AssertFails(reason, _bed.Apply(Creation(provider)));
    }

    private static AccessRecord Provider()
        => new() { Kind = AccessKind.Provider, Name = "a.example", Audiences = { "web" } };

    private static AccessChange Creation(AccessRecord record)
        => new() { Action = AccessAction.Create, Record = record };
}
