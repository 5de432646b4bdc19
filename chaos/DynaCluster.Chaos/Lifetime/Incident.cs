namespace DynaCluster.Chaos.Lifetime;

/// <summary>A fault, or an action of the operator.</summary>
/// <param name="RunAsync">Leaves the cluster whole, unless the incident has <see cref="HealAsync"/>.</param>
internal sealed record Incident(string Name, Func<Task> RunAsync)
{
    /// <summary>It stops or disconnects nodes that serve the application. Other incidents fail no request.</summary>
    public bool FailsRequests { get; init; }

    /// <summary>If it is set, the incident lasts through the next step, and this ends it.</summary>
    public Func<Task>? HealAsync { get; init; }

    /// <summary>The next part of the same procedure, which follows as soon as the cluster has settled.</summary>
    public Incident? Next { get; init; }

    /// <summary>The alerts that may fire until the incident has ended.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>It restarts the oldest node or adds a group, which would hide or look like growth. So it happens only
    /// early in a run.</summary>
    public bool IsEarly { get; init; }
}
