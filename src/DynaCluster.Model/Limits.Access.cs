namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>All users and their keys are stored in one catalog value, which stays below 1 MiB.</summary>
    public const int UsersMax = 1_000;

    /// <summary>As in IAM: the key in use and its replacement.</summary>
    public const int KeysOfUserMax = 2;

    /// <summary>The deleted access keys that an import recognizes. Each takes eight bytes in the catalog.</summary>
    public const int DeletedKeysMax = 20_000;

    public const int UserNameLengthMax = 64;

    /// <summary>The length of the name of a group, policy or network.</summary>
    public const int AccessNameLengthMax = 128;

    /// <summary>The total size of all users, groups, roles, policies and networks. It is limited because a copy of the
    /// catalog is sent as one message.</summary>
    public const int AccessBytesMax = 8 * 1024 * 1024;

    /// <summary>This and the following sizes of policies are IAM's, in characters without whitespace.</summary>
    public const int ManagedPolicySizeMax = 6_144;
    public const int TrustPolicySizeMax = 4_096;
    public const int SessionPolicySizeMax = 2_048;
    public const int UserInlinePoliciesSizeMax = 2_048;
    public const int GroupInlinePoliciesSizeMax = 5_120;
    public const int RoleInlinePoliciesSizeMax = 10_240;

    /// <summary>Includes whitespace, as in DynamoDB.</summary>
    public const int ResourcePolicyBytesMax = 20 * 1024;

    public const int AttachedPoliciesMax = 20;
    public const int SessionPoliciesMax = 10;
    public const int GroupsOfUserMax = 10;
    public const int IdentityTagsMax = 50;
    public const int NetworkRangesMax = 50;
    public const int PolicyVersionsMax = 5;
    public const int AccessPathLengthMax = 512;
    public const int AccessDescriptionLengthMax = 1_000;

    /// <summary>The length of an issuer's URL, an audience or a subject.</summary>
    public const int ClaimLengthMax = 255;
    public const int AudiencesMax = 100;
    public const int ConsoleRolesMax = 20;
    public const int WebTokenLengthMax = 20_000;

    /// <summary>The size of a provider's discovery document or key set.</summary>
    public const int ProviderResponseBytesMax = 256 * 1024;

    /// <summary>The tokens of one provider that may wait on a node while the node fetches the keys.</summary>
    public const int WaitingWebTokensMax = 256;

    public const int SessionSecondsMin = 15 * 60;
    public const int SessionSecondsDefault = 3_600;
    public const int SessionSecondsMax = 12 * 3_600;

    /// <summary>Keeps a request's headers below the limits of common proxies.</summary>
    public const int SessionTokenLengthMax = 7_168;

    /// <summary>Combinations of caller, action and table whose matching statements a node caches.</summary>
    public const int CachedEvaluatorsMax = 32_768;

    /// <summary>The length of an access key's id or secret.</summary>
    public const int KeyTextLengthMax = 128;

    /// <summary>An attacker who has seen one signature can test guessed secrets against it.</summary>
    public const int SecretLengthMin = 16;

    /// <summary>Invitations that are open at a time. Beyond this, the oldest is dropped.</summary>
    public const int InvitationsMax = 16;

    /// <summary>The total size of one region's CA certificates.</summary>
    public const int RegionAuthorityBytesMax = 16 * 1024;

    /// <summary>Rejected callers that a node reports separately. The least recently seen one is evicted.</summary>
    public const int RefusedCallersMax = 256;

    /// <summary>Authorization headers that a node caches for each listener.</summary>
    public const int RememberedHeadersMax = 4_096;

    /// <summary>The allowed difference between the clocks of a signer and the server.</summary>
    public static readonly TimeSpan SignatureSkewMax = TimeSpan.FromMinutes(15);

    public static readonly TimeSpan PresignedAgeMax = TimeSpan.FromDays(7);

    public static readonly TimeSpan InvitationAgeMax = TimeSpan.FromHours(1);

    /// <summary>The interval between checks of the certificate files.</summary>
    public static readonly TimeSpan CertificateLook = TimeSpan.FromSeconds(2);
}
