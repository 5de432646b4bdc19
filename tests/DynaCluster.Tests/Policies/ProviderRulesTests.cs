using DynaCluster.Placement.Catalog;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Storage.Records;

namespace DynaCluster.Tests.Policies;

public sealed class ProviderRulesTests
{
    private static readonly Dictionary<string, AccessChange> s_changes = new()
    {
        ["provider"] = Creation(Provider()),
        ["path"] = Creation(new AccessRecord(AccessBed.Group("g")) { Path = "/a/" }),
        ["strict"] = new(Creation(AccessBed.User("u"))) { Strict = true },
        ["version"] = new() { Action = AccessAction.AddVersion, Record = AccessBed.Policy("p") },
        ["service"] = Creation(new AccessRecord(AccessBed.Role("r"))
        {
            Document = PolicyBed.Trusting("lambda.amazonaws.com").Replace("AWS", "Service"),
        }),
    };

    private readonly AccessBed _bed = new();

    [Theory]
    [InlineData("provider")]
    [InlineData("path")]
    [InlineData("strict")]
    [InlineData("version")]
    [InlineData("service")]
    public void HazardI16_A_change_needs_the_level_on_every_node_and_then_keeps_older_ones_out(string name)
    {
        uint before = FeatureLevels.Iam - 1;
        _bed.Create(AccessBed.Policy("p"));
        Assert.Null(_bed.Register(1, before));
        AccessBed.AssertFails("--hold-level", _bed.Apply(s_changes[name]));
        Assert.Null(_bed.Register(1, FeatureLevels.Iam));
        Assert.Null(_bed.Apply(s_changes[name]));
        AccessBed.AssertFails("providers or the IAM API", _bed.Register(1, before));
    }

    [Fact]
    public void Other_identities_leave_a_rollback_possible()
    {
        Assert.Null(_bed.Register(1, FeatureLevels.Iam));
        _bed.Create(AccessBed.Policy("p"), AccessBed.Group("g", "p"), AccessBed.User("u"), AccessBed.Role("r"));
        Assert.Null(_bed.Register(1, FeatureLevels.Iam - 1));
    }

    [Fact]
    public void HazardI16_The_mark_needs_a_new_entry_reader()
        => Assert.Equal(12, RecordKind.Catalog.ReaderNeeded(CatalogKeys.IamMark));

    [Theory]
    [InlineData("{", "", "not valid JSON")]
    [InlineData("""{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}""", "", "must have 1 to 100")]
    [InlineData("""{"keys":[{"kty":"RSA","n":"AQAB","e":"AQAB"}]}""", "", "at least 2048 bits")]
    [InlineData("""{"keys":[{"kty":"EC","crv":"P-256","x":"AA","y":"AA","d":"AA"}]}""", "", "private key")]
    [InlineData("", "no PEM", "contains no certificate")]
    public void A_bad_file_is_rejected(string keys, string authority, string reason)
    {
        Assert.Null(_bed.Register(1, FeatureLevels.Iam));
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
        Assert.Null(_bed.Register(1, FeatureLevels.Iam));
        AccessBed.AssertFails(reason, _bed.Apply(Creation(provider)));
    }

    private static AccessRecord Provider()
        => new() { Kind = AccessKind.Provider, Name = "a.example", Audiences = { "web" } };

    private static AccessChange Creation(AccessRecord record)
        => new() { Action = AccessAction.Create, Record = record };
}
