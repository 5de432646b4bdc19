using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

public enum PrincipalKind
{
    Everyone,
    Account,
    User,
    Role,
    Session,

    /// <summary>The holder of a token from an OpenID Connect provider.</summary>
    Federated,
}

/// <summary>A value of a statement's Principal element.</summary>
/// <param name="Arn">In its normal form, or a star.</param>
/// <param name="Name">The user or role without a path, or the issuer of a provider.</param>
public sealed record PrincipalName(PrincipalKind Kind, string Arn, string Account, string Name, string Session = "")
{
    private const int AccountDigits = 12;

    /// <summary>The position in the document, for error messages.</summary>
    public string Position { get; init; } = "";

    /// <returns>Null if the text names no principal.</returns>
    public static PrincipalName? Parse(string text) => text.Split(':', 6) switch
    {
        ["*"] => new(PrincipalKind.Everyone, text, "", ""),
        [var account] when IsAccount(account) => Parse($"arn:aws:iam::{account}:root"),
        ["arn", "aws", var service, "", var account, var resource] when IsAccount(account)
            => (service, resource.Split('/')) switch
            {
                ("iam", ["root"]) => new(PrincipalKind.Account, text, account, ""),
                ("iam", ["user", .., var name]) => new(PrincipalKind.User, text, account, name),
                ("iam", ["role", .., var name]) => new(PrincipalKind.Role, text, account, name),
                ("sts", ["assumed-role", var role, var session]) when !session.AsSpan().ContainsAny('*', '?')
                    => new(PrincipalKind.Session, text, account, role, session),
                _ => null,
            },
        _ => null,
    };

    /// <param name="text">The ARN of a provider, or its issuer alone, which has no account.</param>
    /// <returns>Null if the text names no provider.</returns>
    public static PrincipalName? ParseFederated(string text) => text.Split(':', 6) switch
    {
        ["arn", "aws", "iam", "", var account, var resource]
            when IsAccount(account) && resource.Split('/', 2) is ["oidc-provider", not "" and var issuer]
            => new(PrincipalKind.Federated, text, account, issuer),
        [not "arn", ..] when WebClaims.StartsWithIssuer(text) => new(PrincipalKind.Federated, text, "", text),
        _ => null,
    };

    private static bool IsAccount(string text) => text.Length == AccountDigits && text.All(char.IsAsciiDigit);
}
