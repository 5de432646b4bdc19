using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Evaluation;

public enum Verdict
{
    ImplicitDeny,
    ExplicitDeny,
    Allow,
}

/// <summary>The result of evaluating policies.</summary>
/// <param name="Layer">For a denial, the layer that denies the request or fails to allow it.</param>
public readonly record struct Decision(Verdict Verdict, PolicyLayer Layer = PolicyLayer.Identity)
{
    public bool IsAllowed => Verdict == Verdict.Allow;

    /// <summary>The end of AWS's error message for a denial.</summary>
    public string ReasonFor(PolicyAction action)
    {
        string policy = Layer switch
        {
            PolicyLayer.Identity => "identity-based policy",
            PolicyLayer.Boundary => "permissions boundary",
            PolicyLayer.Session => "session policy",
            PolicyLayer.Resource => "resource-based policy",
            _ => "role trust policy",
        };
        return Verdict == Verdict.ExplicitDeny
            ? $"with an explicit deny in {(Layer == PolicyLayer.Identity ? "an" : "a")} {policy}"
            : $"because no {policy} allows the {action} action";
    }
}
