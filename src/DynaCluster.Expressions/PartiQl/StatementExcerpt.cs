namespace DynaCluster.Expressions.PartiQl;

/// <summary>Shortens a statement, or a part of one, for an error message.</summary>
public static class StatementExcerpt
{
    private const int LengthMax = 100;

    public static string Of(string text) => text.Length <= LengthMax
        ? text
        : text[..(char.IsLowSurrogate(text[LengthMax]) ? LengthMax - 1 : LengthMax)] + "...";
}
