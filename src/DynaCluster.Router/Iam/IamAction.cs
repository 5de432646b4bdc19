using DynaCluster.Protocol;

namespace DynaCluster.Router.Iam;

/// <summary>How a request names its record.</summary>
internal enum IamSubject
{
    /// <summary>By its name, or for a policy or provider by its ARN.</summary>
    Named,

    /// <summary>By the name or URL that it is to be created with.</summary>
    New,

    /// <summary>By UserName, or else it is the calling user.</summary>
    NamedOrCaller,

    /// <summary>It is the user who has the key AccessKeyId.</summary>
    KeyOwner,

    /// <summary>It names none.</summary>
    All,
}

/// <summary>One action of the IAM API.</summary>
/// <param name="Others">The parameters that do not name the record, separated by spaces. A list ends with [].</param>
/// <param name="RunAsync">Returns the elements of the result, as XML.</param>
internal sealed record IamAction(
    string Name, AccessKind Kind, string Others, Func<IamRequest, Task<string>> RunAsync)
{
    public IamSubject Subject { get; init; }

    public string[] Parameters =>
    [
        .. Others.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        .. (Subject, Kind) switch
        {
            (IamSubject.All, _) => [],
            (IamSubject.KeyOwner, _) => ["AccessKeyId"],
            (IamSubject.New, AccessKind.Provider) => ["Url"],
            (_, AccessKind.Provider) => ["OpenIDConnectProviderArn"],
            (IamSubject.Named, AccessKind.Policy) => ["PolicyArn"],
            _ => (string[])[$"{Kind}Name"],
        },
    ];
}
