namespace DynaCluster.Processes;

/// <summary>Runtime settings for the .NET programs that tests start. Benchmarks must not use them.</summary>
public static class ChildRuntime
{
    /// <summary>A server that lives for seconds spends much of its CPU time on optimizing code that it hardly runs.
    /// Child processes inherit these settings, unless the user has set them.</summary>
    public static void OptimizeOnlyHotCode()
    {
        SetDefault("DOTNET_TieredPGO", "0");
        SetDefault("DOTNET_TC_CallCountThreshold", "400"); // hexadecimal: 1,024 calls instead of 30
    }

    private static void SetDefault(string name, string value)
        => Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name) ?? value);
}
