using System.CommandLine;
using DynaCluster.Cli.Security;
using DynaCluster.Cli.Setup;
using DynaCluster.Cli.Views;
using DynaCluster.Model;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna cluster update: writes the derived files in the directory of `dyna cluster init` again.</summary>
internal static class UpdateFilesCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> folder = new("DIR") { Description = "The directory of `dyna cluster init`." };
        Option<string?> binary = Arguments.Text(
            "--binary", "PATH", "The server program on each host; /usr/bin/dynacluster for the Debian package. "
            + "Default: as before.");
        Command command = new(
            "update",
            "Write the install scripts, units, copies of certificates, and configurations of HAProxy and Prometheus "
            + "again, from secrets/certs and each node's dynacluster.json. It contacts no host, changes no setting or "
            + "key, and keeps a configuration that it replaces as NAME.1.")
        {
            folder, binary,
        };
        command.SetAction(parsed =>
        {
            string path = parsed.GetRequiredValue(folder);
            ClusterDirectory cluster = ClusterDirectory.Find(path) ?? throw new CliException(
                $"{path} lacks nodes or {ClusterDirectory.Certificates}. Specify a directory of `dyna cluster init`.");
            if (parsed.GetValue(binary) is { } program && !ClusterPlan.IsPath(program))
            {
                throw new CliException($"--binary must be {ClusterPlan.PathForm}.");
            }

            CertificateFolder certificates = new(Path.Combine(path, ClusterDirectory.Certificates), context.Time);
            certificates.Check(certificates.Region);
            cluster.Update(parsed.GetValue(binary), bind: null);
            context.WriteLines(cluster.Changed.Select(name => Terminal.Plain($"Wrote {Path.Combine(path, name)}")));
            context.WriteLine(cluster.Changed.Count == 0
                ? "All files are up to date."
                : "Copy the changed directories to their machines, and run install.sh in those that have it.");
            WarnOfNames(context, cluster.Hosts, certificates);
            return CliExitCodes.Done;
        });
        return command;
    }

    public static void WarnOfNames(CliContext context, IEnumerable<string> hosts, CertificateFolder certificates)
    {
        string[] names = certificates.Hosts;
        if (hosts.Distinct().Where(host => !CertificateNames.Cover(names, host)).ToArray() is [_, ..] lacking)
        {
            context.Errors.WriteLine(Terminal.Plain(
                $"The certificate is not valid for {string.Join(", ", lacking)}. If clients use those names, run this "
                + $"before you install it: dyna certs renew {ShellWord.Of(certificates.Location)} --host "
                + ShellWord.Of(string.Join(',', names.Concat(lacking)))));
        }
    }
}
