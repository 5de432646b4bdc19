using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Router.Dax;
using DynaCluster.Router.Identity;
using DynaCluster.Tests.Policies;
using DynaCluster.Tests.Router.Identity;
using static DynaCluster.Tests.Router.Dax.DaxBed;

namespace DynaCluster.Tests.Router.Dax;

public sealed class DaxDenyTests
{
    private const string Cache = "arn:aws:dax:us-east-1:000000000000:cache/c";
    private const string Transactional = """ "StringEquals":{"dax:EnclosingOperation":"TransactGetItems"} """;

    [Theory]
    [InlineData("dynamodb:*", PolicyBed.Tables + "things", "", "all")]
    [InlineData("dax:*", "*", "", "all")]
    [InlineData("dax:*", PolicyBed.Tables + "things", "", "all")]
    [InlineData("dax:UpdateItem", Cache, "", "UpdateItem TransactWriteItems")]
    [InlineData("dax:*", Cache, Transactional, "TransactGetItems")]
    [InlineData("dax:*", "arn:aws:dax:eu-west-1:*:*", "", "")]
    [InlineData("*", Cache, "", "")]
    public async Task A_Deny_applies_to_every_item_method(string action, string arn, string condition, string expected)
    {
        using GateBed gate = new();
        await CreateTableAsync(gate.Router);
        AccessRecord user = AccessBed.User("ann");
        user.InlinePolicies["own"] = PolicyBed.Document(PolicyBed.Statement("Deny", action, arn, condition));
        byte[] signed = Signature(gate, gate.Add("ann", ManagedPolicies.FullAccess));
        AccessChange change = new() { Action = AccessAction.Update, Record = user };
        Assert.Null(gate.Change(new IdentityChange { Access = new() { Changes = { change } } }));
        DaxBed bed = new(gate.Router, gate.Gate);
        byte[] defined = await bed.SendAsync(
            Signature(gate, gate.Writer), Request(DaxMethod.DefineAttributeListId, [List("a", "b", "c")]));
        byte[][] requests = DaxFuzzTests.Requests(CborExtensions.ReaderOf(defined.AsMemory(1)).ReadInt64());
        foreach (DaxMethod method in Enum.GetValues<DaxMethod>().Where(static one => Rights.Find($"{one}") is not null))
        {
            byte[] request = requests.Single(one => one.AsSpan().StartsWith(Request(method)));
            Assert.Equal(
                (method, expected == "all" || expected.Split(' ').Contains($"{method}")),
                (method, ErrorOf(await bed.SendAsync(signed, request)).Contains("explicit deny")));
        }
    }
}
