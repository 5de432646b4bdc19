using System.Text.Json;
using CsCheck;

namespace DynaCluster.Tests.Router.PartiQl;

/// <summary>Whatever is sent as a statement has an answer.</summary>
public sealed class StatementFuzzTests
{
    private const string Table = """
        {"TableName":"tab","BillingMode":"PAY_PER_REQUEST",
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"N"}],
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}]}
        """;

    private static readonly string[] s_words =
    [
        "SELECT", "*", "FROM", "WHERE", "AND", "OR", "NOT", "ORDER BY", "DESC", "INSERT INTO", "VALUE", "UPDATE", "SET",
        "REMOVE", "DELETE", "RETURNING ALL OLD *", "EXISTS(", "IS", "MISSING", "NULL", "IN", "BETWEEN", "(", ")",
        "[", "]", "{", "}", "<<", ">>", "=", "<>", "<", ">=", "+", "-", ",", ".", ":", ";", "?", "'", "\"", "'a'",
        "\"tab\"", "tab", "pk", "sk", "n", "1", "1.5e3", "1e999", "[0]", ".x", "size(n)", "contains(s, 'a')",
        "list_append(n, [1])",
        "set_add(s, <<'x'>>)", "if_not_exists(n, 1)", "--", "/*", "*/", "\0", "é", "💥", "\ud800", "\n", "#",
    ];

    private static readonly string[] s_seeds =
    [
        "SELECT pk, n.x[0] FROM tab WHERE pk = 'a' AND ( sk > 1 OR n IS NULL ) ORDER BY sk DESC",
        "SELECT * FROM \"tab\" WHERE pk IN [ 'a' , 'b' ] AND begins_with( s , 'x' ) OR pk = 'c' AND sk BETWEEN 1 AND 2",
        "INSERT INTO tab VALUE { 'pk' : 'a' , 'sk' : 1 , 'n' : [ 1 , { 'x' : << 'a' , 'b' >> } ] }",
        "UPDATE tab SET n = list_append( n , [ 'x' ] ) REMOVE s WHERE pk = 'a' AND sk = 1 RETURNING ALL NEW *",
        "DELETE FROM tab WHERE pk = 'a' AND sk = 1 AND contains( s , 'x' )",
    ];

    private static readonly Gen<string> s_word = Gen.OneOf(s_words);

    private readonly RouterHost _host = new();

    public StatementFuzzTests() => Assert.True(IsAnswered("CreateTable", Table));

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Words_in_any_order_are_answered()
        => FuzzInputs.Run(s_word.Array[0, 25], words => IsAnswered(string.Join(' ', words)));

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Statements_with_a_few_changes_are_answered()
        => FuzzInputs.Run(
            Gen.Select(Gen.OneOf(s_seeds), Gen.Select(Gen.Int[0, 99], Gen.Int[0, 2], s_word).Array[1, 4]),
            input => IsAnswered(Change(input.Item1, input.Item2)));

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Texts_of_any_kind_are_answered() => FuzzInputs.Run(Gen.String[0, 60], IsAnswered);

    /// <summary>Each change removes some words and puts one in their place.</summary>
    private static string Change(string statement, (int At, int Removed, string Put)[] changes)
    {
        List<string> words = [.. statement.Split(' ')];
        foreach ((int at, int removed, string put) in changes)
        {
            int begin = at % (words.Count + 1);
            words.RemoveRange(begin, Math.Min(removed, words.Count - begin));
            words.Insert(begin, put);
        }

        return string.Join(' ', words);
    }

    private bool IsAnswered(string statement)
        => IsAnswered("ExecuteStatement", JsonSerializer.Serialize(new { Statement = statement }));

    private bool IsAnswered(string operation, string body)
    {
        lock (_host)
        {
            // The double completes at once, so nothing is waited for.
            return _host.CallAsync(operation, body).GetAwaiter().GetResult().Status is 200 or 400;
        }
    }
}
