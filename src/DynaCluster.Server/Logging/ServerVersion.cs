using System.Reflection;

namespace DynaCluster.Server.Logging;

public static class ServerVersion
{
    /// <summary>As --version prints it: the version, and the commit after a plus sign if the build knew it.</summary>
    public static string Text { get; } = typeof(ServerVersion).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";
}
