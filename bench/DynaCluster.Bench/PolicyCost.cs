using System.Diagnostics;
using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Bench;

/// <summary>A microbenchmark of the authorization of one GetItem, with the calls that the router makes.</summary>
internal static class PolicyCost
{
    private const int Rounds = 15;
    private const int Calls = 200_000;

    private const string TenantConditions = """
        , "Condition": {
          "ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:username}", "dynamodb:Attributes": ["pk", "v"]},
          "Null": {"dynamodb:LeadingKeys": "false"},
          "StringEqualsIfExists": {"dynamodb:Select": "SPECIFIC_ATTRIBUTES", "dynamodb:ReturnValues": "NONE"}}
        """;

    /// <returns>The median, in microseconds.</returns>
    /// <param name="session">Null for a user. Otherwise a session whose tag or subject is "tenant-0123456789".</param>
    /// <param name="variable">The policy variable that has the tenant.</param>
    public static double Measure(bool hasConditions, SessionToken? session = null, string variable = "aws:username")
    {
        using TemporaryFolder folder = new();
        TableDefinition definition = new()
        {
            Id = 1,
            Name = "items",
            Status = TableStatus.Active,
            PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
        };
        TableEntry table = new(definition, TableSchemas.From(definition));
        AccessRecord user = new() { Kind = AccessKind.User, Name = "tenant-0123456789", Id = "AIDA" };
        user.InlinePolicies["own"] = $$$"""
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": ["dynamodb:*Item", "dynamodb:Query"],
              "Resource": "arn:aws:dynamodb:*:*:table/items" {{{(hasConditions ? TenantConditions : "")}}} }}
            """.Replace("aws:username", variable, StringComparison.Ordinal);
        AccessRecord[] records =
            [user, new(user) { Kind = AccessKind.Role }, new() { Kind = AccessKind.Provider, Name = "issuer.example" }];
        session?.MergeFrom(new SessionToken { Kind = AccessKind.Role, Name = user.Name, Id = user.Id });
        CatalogView view = new();
        view.Advance(new CatalogSnapshot
        {
            Revision = 1,
            Cluster = new ClusterDefinition { Region = "us-east-1", Account = "000000000000" },
            Tables = CatalogTables.Empty.With([], [table]),
            Identities = new Identities { Users = { new UserDefinition { Name = user.Name, Id = user.Id } } },
            Access = AccessRecords.Empty.With([], records),
        });
        AccessState state = new(
            view, new Keyring(Path.Combine(folder.Path, "keyring")), AuthMode.On, TimeProvider.System);
        AccessDirectory directory = state.DirectoryOf(view.Current);
        Caller caller = new(
            "", session is null ? directory.FindUser(user.Name)! : directory.PrincipalOf(session).Value, directory);
        Permit permit = Rights.All["GetItem"];
        using ItemWriter value = new();
        value.String(Encoding.UTF8.GetBytes(user.Name));
        ReadOnlyMemory<byte>[] keys = [KeyCodec.BasePrefix(definition.Id, new AttributeView(value.Written))];
        ByteString projection = ByteString.CopyFrom(
            new ExpressionCompiler().CompileProjection("pk, v"u8, new(default, default)).Value);
        double Round()
        {
            long begun = Stopwatch.GetTimestamp();
            for (int call = 0; call < Calls; call++)
            {
                RequestAccess access = new(permit) { State = state, Caller = caller, IsEnforced = true };
                if ((access.AuthorizeTable(view.Current, table, ItemActions.GetItem, null)
                    ?? (access.HasItemConditions
                        ? access.Authorize(
                            ItemUse.OfReads(ItemActions.GetItem, table.Schema, keys, projection, default))
                        : null)) is { } denial)
                {
                    throw new InvalidOperationException(denial.Message);
                }
            }

            return Stopwatch.GetElapsedTime(begun).TotalMicroseconds / Calls;
        }

        return Enumerable.Range(0, 2 * Rounds).Select(_ => Round()).ToArray()[Rounds..].Order().ElementAt(Rounds / 2);
    }
}
