namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>All users and their keys are stored in one catalog value, which stays below 1 MiB.</summary>
    public const int UsersMax = 1_000;

    /// <summary>As in IAM: the key in use and its replacement.</summary>
    public const int KeysOfUserMax = 2;

    public const int UserNameLengthMax = 64;

    /// <summary>The length of the name of a group, policy or network.</summary>
    public const int AccessNameLengthMax = 128;

    /// <summary>The total size of all users, groups, roles, policies and networks. It is limited because a copy of the
    /// catalog is sent as one message.</summary>
    public const int AccessBytesMax = 8 * 1024 * 1024;

    /// <summary>Includes whitespace, as in DynamoDB.</summary>
    public const int ResourcePolicyBytesMax = 20 * 1024;

    public const int GroupsOfUserMax = 10;
    public const int AccessPathLengthMax = 512;

    /// <summary>The length of an issuer's URL, an audience or a subject.</summary>
    public const int ClaimLengthMax = 255;

    public const int SessionSecondsDefault = 3_600;
    public const int SessionSecondsMax = 12 * 3_600;

    /// <summary>Keeps a request's headers below the limits of common proxies.</summary>
    public const int SessionTokenLengthMax = 7_168;

    /// <summary>The length of an access key's id or secret.</summary>
    public const int KeyTextLengthMax = 128;

    /// <summary>An attacker who has seen one signature can test guessed secrets against it.</summary>
    public const int SecretLengthMin = 16;

    /// <summary>The allowed difference between the clocks of a signer and the server.</summary>
    public static readonly TimeSpan SignatureSkewMax = TimeSpan.FromMinutes(15);
}
