using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Hosting;

/// <summary>The file <c>dynacluster.checks</c>. It is in the directory of the store that it describes, so replacing the
/// store also drops its damage.</summary>
internal static class ReplicaChecksFile
{
    private const string Name = "dynacluster.checks";

    /// <summary>Returns the saved results of a store's checks. If there are none, or they cannot be read, the checks
    /// are scheduled again and find any damage again.</summary>
    public static ReplicaChecks Load(string folder)
    {
        try
        {
            string path = Path.Combine(folder, Name);
            return File.Exists(path) ? ReplicaChecks.Parser.ParseFrom(File.ReadAllBytes(path)) : new();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new();
        }
    }

    /// <returns>False if the results could not be saved, for example because the disk is full.</returns>
    public static bool TrySave(string folder, ReplicaChecks checks)
    {
        try
        {
            DurableFile.Replace(Path.Combine(folder, Name), checks.ToByteArray());
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
