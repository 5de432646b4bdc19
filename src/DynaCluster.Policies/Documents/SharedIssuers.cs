using System.Collections.Frozen;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>The issuers that IAM treats as shared: all customers of a service get their tokens from one URL, so a trust
/// policy must name its tenant (hazard I5).</summary>
internal static class SharedIssuers
{
    private static readonly SharedIssuer s_gitHub = new("repository on GitHub", "repo:OWNER/* and repo:OWNER@ID/*")
    {
        SubjectKinds = ["repo", "repository_id", "repository_owner", "repository_owner_id"],
        Names = ["repository_id", "repository_owner", "repository_owner_id"],
        Paths = ["repository", "workflow_ref"],
    };

    private static readonly SharedIssuer s_turbonomic =
        new("customer of IBM Turbonomic", "system:serviceaccount:NAMESPACE:*");

    private static readonly FrozenDictionary<string, SharedIssuer> s_all = new Dictionary<string, SharedIssuer>
    {
        [WebClaims.GitHub] = s_gitHub,
        ["vstoken.actions.githubusercontent.com"] = s_gitHub,
        ["oidc-configuration.audit-log.githubusercontent.com"] = new("enterprise on GitHub", null),
        ["gitlab.com"] = new("project on GitLab", "project_path:GROUP/*")
        {
            Names = ["namespace_id", "project_id", "job_namespace_id", "job_project_id", "user_id", "user_login"],
            Paths = ["namespace_path", "project_path", "job_namespace_path", "job_project_path"],
        },
        ["agent.buildkite.com"] = new("organization on Buildkite", "organization:NAME:*")
        {
            Names = ["organization_slug", "organization_id", "pipeline_id", "cluster_id"],
        },
        ["app.terraform.io"] = new("organization on HCP Terraform", "organization:NAME:*")
        {
            Names =
            [
                "terraform_organization_name", "terraform_organization_id", "terraform_project_id",
                "terraform_workspace_id",
            ],
            Subjects = ["sub", "terraform_full_workspace"],
        },
        ["scalr.io"] = new("account on Scalr", "account:NAME:*")
        {
            Names = ["scalr_account_name", "scalr_account_id", "scalr_environment_id", "scalr_workspace_id"],
        },
        ["oidc.codefresh.io"] = new("account on Codefresh", "account:ID:*") { Names = ["account_id", "account_name"] },
        ["studio.datachain.ai/api"] = new("team on DVC Studio", "credentials:TEAM/*"),
        ["proidc.upbound.io"] = new("organization on Upbound", "mcp:ORGANIZATION/*"),
        ["tokens.cloud.shisho.dev"] = new("organization on Shisho Cloud", "job:ORGANIZATION:*"),
        ["rh-oidc.s3.us-east-1.amazonaws.com/22ejnvnnturfmt6km08idd0nt4hekbn7"] = s_turbonomic,
        ["rh-oidc.s3.us-east-1.amazonaws.com/23e3sd27sju1hoou6ohfs68vbno607tr"] = s_turbonomic,
        ["rh-oidc.s3.us-east-1.amazonaws.com/23ne21h005qjl3n33d8dui5dlrmv2tmg"] = s_turbonomic,
        ["rh-oidc.s3.us-east-1.amazonaws.com/24jrf12m5dj7ljlfb4ta2frhrcoadm26"] = s_turbonomic,
        ["oidc.op1.openshiftapps.com/2f785sojlpb85i7402pk3qogugim5nfb"] = s_turbonomic,
        ["oidc.op1.openshiftapps.com/2c51blsaqa9gkjt0o9rt11mle8mmropu"] = s_turbonomic,

        // These put the tenant into the audience.
        ["api.pulumi.com/oidc"] = ByAudience("organization on Pulumi Cloud", "pulumi:KIND:org:NAME:*"),
        ["oidc.vercel.com"] = ByAudience("team on Vercel", "owner:TEAM:*"),
        ["sandboxes.cloud"] = ByAudience("organization on sandboxes.cloud", null),
        ["cognito-identity.amazonaws.com"] = ByAudience("identity pool of Amazon Cognito", null),
        ["sts.windows.net/33e01921-4d64-4f8c-a055-5bdaffd5e33d"] =
            new("workspace of Azure Sentinel", null) { Key = SharedIssuer.SessionName },
    }.ToFrozenDictionary();

    /// <returns>Null if the issuer belongs to one organization, or is unknown.</returns>
    public static SharedIssuer? Find(string issuer) => s_all.GetValueOrDefault(issuer.TrimEnd('/'));

    private static SharedIssuer ByAudience(string tenant, string? subject)
        => new(tenant, subject) { Key = "aud", Names = ["aud", "oaud"] };
}

/// <summary>Where the tokens of a shared issuer name their tenant.</summary>
/// <param name="Tenant">Who can get a token, after the word "any".</param>
/// <param name="Subject">The widest pattern of one tenant's subjects; null if only a whole subject names one.</param>
internal sealed record SharedIssuer(string Tenant, string? Subject)
{
    public const string SessionName = "sts:RoleSessionName";

    /// <summary>The claim that IAM requires a condition on, or <see cref="SessionName"/>.</summary>
    public string Key { get; init; } = "sub";

    /// <summary>The claims that have the form of <see cref="Subject"/>.</summary>
    public string[] Subjects { get; init; } = ["sub"];

    /// <summary>If customers choose the parts of a subject: the first parts that name a tenant.</summary>
    public string[]? SubjectKinds { get; init; }

    /// <summary>The claims whose whole value names a tenant, or something that one owns.</summary>
    public string[] Names { get; init; } = [];

    /// <summary>The claims of the form TENANT/REST.</summary>
    public string[] Paths { get; init; } = [];

    /// <summary>Whether the part of a value before its first wildcard or variable has a tenant's whole name.</summary>
    public bool NamesTenant(string claim, string value)
    {
        int wildcard = value.AsSpan().IndexOfAny('*', '?', '$');
        if (!Subjects.Contains(claim))
        {
            return Paths.Contains(claim) ? (wildcard < 0 ? value : value[..wildcard]).Contains('/')
                : wildcard < 0 && (Names.Contains(claim) || claim == Key);
        }

        char[] ends = SubjectKinds is not null ? [':', '/', '@'] : [':', '/']; // the @ of OWNER@ID ends a name
        string[] parts = (wildcard < 0 ? value + ":" : value[..wildcard]).Split(ends);
        bool isComplete = parts.Length >= Subject?.Split(' ')[0].Split(ends).Length;
        return SubjectKinds is { } kinds ? isComplete && kinds.Contains(parts[0]) : isComplete || wildcard < 0;
    }

    /// <summary>Says what is wrong with a statement that names no tenant, and what to do.</summary>
    public string DescribeOpen(string issuer) => $"Any {Tenant} could assume the role. Add a condition on "
        + (Key == SessionName ? Key : $"{issuer}:{Key}") + " that names yours"
        + (Key == "sub" && Subject is not null ? $", such as StringLike with {Subject}" : ", without a wildcard");
}
