namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>With their keys they are one value of the catalog, of less than 1 MiB.</summary>
    public const int UsersMax = 1_000;

    /// <summary>As in IAM: the one in use, and the next.</summary>
    public const int KeysOfUserMax = 2;

    /// <summary>The deleted access keys that an import recognizes. Each takes eight bytes in the catalog.</summary>
    public const int DeletedKeysMax = 20_000;

    public const int UserNameLengthMax = 64;

    /// <summary>Of a group, policy or network.</summary>
    public const int AccessNameLengthMax = 128;

    /// <summary>Of all users, groups, roles, policies and networks, because a copy of the catalog is one message.
    /// </summary>
    public const int AccessBytesMax = 8 * 1024 * 1024;

    /// <summary>This and the following sizes of policies are IAM's, in characters without whitespace.</summary>
    public const int ManagedPolicySizeMax = 6_144;
    public const int TrustPolicySizeMax = 4_096;
    public const int SessionPolicySizeMax = 2_048;
    public const int UserInlinePoliciesSizeMax = 2_048;
    public const int GroupInlinePoliciesSizeMax = 5_120;
    public const int RoleInlinePoliciesSizeMax = 10_240;

    /// <summary>With whitespace, as in DynamoDB.</summary>
    public const int ResourcePolicyBytesMax = 20 * 1024;

    public const int AttachedPoliciesMax = 20;
    public const int SessionPoliciesMax = 10;
    public const int GroupsOfUserMax = 10;
    public const int IdentityTagsMax = 50;
    public const int NetworkRangesMax = 50;
    public const int PolicyVersionsMax = 5;
    public const int AccessPathLengthMax = 512;
    public const int AccessDescriptionLengthMax = 1_000;

    /// <summary>Of an issuer's URL, an audience and a subject.</summary>
    public const int ClaimLengthMax = 255;
    public const int AudiencesMax = 100;
    public const int ConsoleRolesMax = 20;
    public const int WebTokenLengthMax = 20_000;

    /// <summary>Of a provider's discovery document, and of its keys.</summary>
    public const int ProviderResponseBytesMax = 256 * 1024;

    /// <summary>The tokens of one provider that a node holds while it fetches the keys.</summary>
    public const int WaitingWebTokensMax = 256;

    public const int SessionSecondsMin = 15 * 60;
    public const int SessionSecondsDefault = 3_600;
    public const int SessionSecondsMax = 12 * 3_600;

    /// <summary>Keeps a request's headers below the limits of common proxies.</summary>
    public const int SessionTokenLengthMax = 7_168;

    /// <summary>Combinations of caller, action and table whose statements a node keeps selected.</summary>
    public const int CachedEvaluatorsMax = 32_768;

    /// <summary>Of an access key's id, and of its secret.</summary>
    public const int KeyTextLengthMax = 128;

    /// <summary>Whoever has seen one signature can try secrets against it.</summary>
    public const int SecretLengthMin = 16;

    /// <summary>That are open at a time; the oldest makes room.</summary>
    public const int InvitationsMax = 16;

    /// <summary>Of all certificates of one region's authorities.</summary>
    public const int RegionAuthorityBytesMax = 16 * 1024;

    /// <summary>That a node tells apart in its report; the one that was silent for longest makes room.</summary>
    public const int RefusedCallersMax = 256;

    /// <summary>Authorization headers that a node remembers, at each door.</summary>
    public const int RememberedHeadersMax = 4_096;

    /// <summary>By which the clocks of a signer and of the server may differ.</summary>
    public static readonly TimeSpan SignatureSkewMax = TimeSpan.FromMinutes(15);

    public static readonly TimeSpan PresignedAgeMax = TimeSpan.FromDays(7);

    public static readonly TimeSpan InvitationAgeMax = TimeSpan.FromHours(1);

    /// <summary>For a connection's first byte, and again for its handshake.</summary>
    public static readonly TimeSpan HandshakeDuration = TimeSpan.FromSeconds(10);

    /// <summary>For a new connection to another node, and what it has to store or to hear first.</summary>
    public static readonly TimeSpan AccessAnswerDuration = TimeSpan.FromSeconds(4);

    /// <summary>Between two looks at the files of certificates.</summary>
    public static readonly TimeSpan CertificateLook = TimeSpan.FromSeconds(2);
}
