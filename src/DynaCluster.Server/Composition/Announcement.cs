using System.Net;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Composition;

/// <summary>Reports where a server that has become ready listens, and what its user should know about it.</summary>
/// <param name="startupLog">Logs at every --log-level.</param>
internal sealed class Announcement(ServerOptions options, ILogger startupLog, ILogger log)
{
    public void Make(string endpoint, string grpc, string admin, string? dax, bool asksForCredentials)
    {
        string firstTable = Banner.FirstTable(endpoint, options, asksForCredentials);
        if (options.IsChild)
        {
            Console.Out.WriteLine(Banner.Addresses(endpoint, grpc, dax));
        }
        else if (Console.IsOutputRedirected)
        {
            startupLog.Listening(endpoint, grpc, admin, options.Data);
            startupLog.FirstTable(firstTable);
        }
        else
        {
            Console.Out.WriteLine(Banner.Terminal(endpoint, grpc, admin, options, firstTable));
        }

        if (dax is not null && !options.IsChild)
        {
            startupLog.ListeningToDax(dax);
        }

        if (options.Local is { } local)
        {
            ReportLocalMode(local, Banner.Reachable(endpoint, options), asksForCredentials);
        }

        if (!IPAddress.IsLoopback(options.Bind) && !asksForCredentials)
        {
            (options.Local is null ? log : startupLog).Insecure(endpoint);
        }

        if (!IPAddress.IsLoopback(options.AdminBind) && options.Security.MetricsToken is null)
        {
            log.Insecure(admin);
        }
    }

    private void ReportLocalMode(LocalOptions local, string endpoint, bool asksForCredentials)
    {
        int port = new Uri(endpoint).Port;
        string origins = options.Origins.Count > 0 ? string.Join(',', options.Origins) : "null";
        startupLog.LocalStartLine(port, options.IsEphemeral ? "true" : "false", origins);
        if (!asksForCredentials) // after dyna auth require, even local mode does
        {
            log.LocalMode();
        }

        if (!local.IsSharedDb)
        {
            log.TablesShared();
        }

        foreach (string flag in local.WithoutEffect)
        {
            log.FlagWithoutEffect(flag);
        }

        if (LocalFolder.FindDatabaseOfLocal(local) is { } file)
        {
            log.LocalDatabaseFound(file, endpoint);
        }
    }
}
