using DynaCluster.Expressions.PartiQl;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.PartiQl;

internal static class StatementConstraints
{
    private const int LengthMax = 8192;

    public static void Check(string? statement, string path, ref Constraints constraints)
    {
        constraints.Required(statement is not null, path);
        if (statement is not null)
        {
            constraints.Length(statement.Length, 1, LengthMax, StatementExcerpt.Of(statement), path);
        }
    }

    public static void CheckCount(int count, int max, string member, ref Constraints constraints)
        => constraints.Length(count, 1, max, count == 0 ? "[]" : $"[{count} statements]", member);
}
