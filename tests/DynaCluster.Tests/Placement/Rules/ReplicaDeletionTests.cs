using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class ReplicaDeletionTests
{
    private const string Users = "arn:aws:iam::000000000000:user/";

    [Theory]
    [InlineData("DeleteTable", "ann", true)]
    [InlineData("DeleteTableReplica", "ann", true)]
    [InlineData("DeleteTable", null, true)]
    [InlineData("DeleteTable", "bob", false)]
    [InlineData("PutItem", "ann", false)]
    public void A_replica_is_kept_if_its_policy_may_deny_the_deletion_to_the_requester(
        string deniedAction, string? requester, bool isDenied)
    {
        CatalogEdit edit = new(static _ => default(ReadOnlyMemory<byte>?));
        NodeRules.DefineCluster(
            edit, ClusterDefinitions.Create(Guid.Empty, "us-east-1", "000000000000", 4, default), first: null);
        TableDefinition table = new() { Id = 1, Name = "orders" };
        AccessRecord policy = new()
        {
            Kind = AccessKind.TablePolicy,
            Name = AccessRecords.NameOf(table.Id),
            Document = $$"""
                { "Version": "2012-10-17", "Statement": [{ "Effect": "Deny", "Principal": { "AWS": "{{Users}}ann" },
                  "Action": "dynamodb:{{deniedAction}}", "Resource": "*" }] }
                """,
        };
        edit.Store(policy.Kind, policy.Name, policy);

        Assert.Equal(
            isDenied,
            ReplicaDeletion.IsDenied(edit, table, requester is null ? null : new() { Arn = Users + requester }));
    }
}
