namespace DynaCluster.Expressions.PartiQl;

internal enum StatementTokenKind
{
    End,

    /// <summary>A keyword, or the name of an attribute or function.</summary>
    Word,

    /// <summary>In double quotes: a name, whatever it says.</summary>
    Name,

    /// <summary>In single quotes.</summary>
    Text,
    Number,

    /// <summary>Everything else; << and >> are one each.</summary>
    Sign,
}

/// <param name="Text">Without quotes.</param>
/// <param name="At">Offset of the token's first character in the statement.</param>
/// <param name="Length">The token's length in the statement.</param>
internal readonly record struct StatementToken(StatementTokenKind Kind, string Text, int At, int Length)
{
    /// <summary>Keywords are written in any case.</summary>
    public bool Is(string keyword)
        => Kind == StatementTokenKind.Word && Text.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    public bool IsSign(string sign) => Kind == StatementTokenKind.Sign && Text == sign;
}
