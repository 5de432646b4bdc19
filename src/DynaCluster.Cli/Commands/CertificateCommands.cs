using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Cli.Security;
using DynaCluster.Cli.Setup;
using DynaCluster.Cli.Views;
using DynaCluster.Model;

namespace DynaCluster.Cli.Commands;

/// <summary>
/// dyna certs: manages a cluster's own certificate authority (CA) and node certificate. It works only on files and
/// contacts no server.
/// </summary>
internal sealed class CertificateCommands(CliContext context)
{
    private const string GiveToNodes
        = "Copy ca.crt, tls.crt and tls.key to every node. The nodes reload them within seconds.";

    private const string GiveToAll = "Give the new ca.crt to every node, load balancer, Prometheus and client.";

    private const string CreateHelp
        = "Create a certificate authority (CA) and one certificate that all nodes of a region share.";

    private const string RenewHelp = "Issue a new private key and certificate for the nodes.";
    private const string ShowHelp = "List the certificates in a directory, and check that a server would accept them.";

    private const string AddAuthorityHelp = "Start a rotation of the certificate authority (CA): create a new CA, "
        + "which issues certificates from now on. The previous CAs remain trusted.";

    private const string DropAuthorityHelp
        = "Finish a rotation of the certificate authority (CA): remove all CAs except the newest from ca.crt.";

    private readonly Argument<string> _folder = new("DIR") { Description = "The certificate directory." };

    private readonly Option<string[]> _hosts = new("--host")
    {
        Description = "The host names and IP addresses that AWS SDKs use to reach the nodes. Default: for renew, those "
            + "of the current certificate; for create, this machine's name, localhost, 127.0.0.1 and ::1.",
        HelpName = "HOST,...",
    };

    private readonly Option<int?> _days = Arguments.Number(
        "--days", "N",
        $"The validity of the node certificate, in days. Default: {CertificateFolder.DaysDefault}.", 1,
        CertificateFolder.AuthorityDays);

    private readonly Option<string?> _authority = new("--authority")
    {
        Description = "Another certificate directory, whose ca.key signs the node certificate and whose ca.crt is "
            + "copied. Default: the directory's own certificate authority (CA).",
        HelpName = "DIR",
    };

    public Command Create() => new(
        "certs",
        "Manage the TLS certificates for clients, nodes and regions, and rotate the certificate authority (CA). These "
        + "commands work on a local directory and contact no server. In a directory of `dyna cluster init`, they also "
        + "update every copy of the certificates.")
    {
        CreateFirst(),
        Of("renew", RenewHelp, [_hosts, _days, _authority], (folder, parsed) =>
        {
            folder.Issue(folder.Region, HostsOf(parsed) ?? folder.Hosts, DaysOf(parsed), AuthorityOf(parsed));
            return GiveToNodes;
        }),
        Of("show", ShowHelp, [], static (folder, _) =>
        {
            folder.Check(folder.Region);
            return "The private key, the validity dates and the certificate chain are valid.";
        }),
        Of("add-authority", AddAuthorityHelp, [], static (folder, _) =>
        {
            folder.AddAuthority();
            return GiveToAll + " Only then run `dyna certs renew DIR`.";
        }),
        Of("drop-authority", DropAuthorityHelp, [], static (folder, _)
            => folder.DropAuthorities() > 0
                ? GiveToAll
                : "ca.crt contains only one CA, so nothing was removed."),
    };

    private Command CreateFirst()
    {
        Option<string> region = new("--region")
        {
            Description = "The cluster's region, which must match the --region option of its nodes.",
            HelpName = "NAME",
            DefaultValueFactory = static _ => Lab.LabState.RegionDefault,
        };
        Option<bool> keep = new("--keep") { Description = "Keep existing certificates if they are valid." };
        Option[] options = [region, _hosts, _days, _authority, keep];
        return Of("create", CreateHelp, options, (folder, parsed) =>
        {
            string name = parsed.GetRequiredValue(region).ToLowerInvariant();
            if (name.Length > Limits.RegionNameLengthMax
                || !name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-'))
            {
                throw new CliException("--region must consist of letters, digits and hyphens, for example us-east-1.");
            }

            if (folder.IsEmpty)
            {
                string[] hosts = HostsOf(parsed) ?? [Environment.MachineName, "localhost", "127.0.0.1", "::1"];
                folder.Create(name, hosts, DaysOf(parsed), AuthorityOf(parsed));
            }
            else if (!parsed.GetValue(keep))
            {
                throw new CliException("The directory already contains certificates. Run `dyna certs renew DIR`, or "
                    + "specify a new directory.");
            }

            folder.Check(name);
            return $"Start the nodes with --certs {ShellWord.Of(parsed.GetRequiredValue(_folder))}. They do not need "
                + "ca.key, so store that file elsewhere. For clients, set "
                + $"AWS_CA_BUNDLE={ShellWord.Of(folder.AuthorityFile)}";
        });
    }

    /// <param name="act">Says what comes next.</param>
    private Command Of(
        string name, string description, Option[] options, Func<CertificateFolder, ParseResult, string> act)
    {
        Command command = new(name, description) { _folder };
        Array.ForEach(options, command.Add);
        command.SetAction(parsed =>
        {
            CertificateFolder folder = new(parsed.GetRequiredValue(_folder), context.Time);
            if (name != "create" && ClusterDirectory.Find(folder.Location) is not null)
            {
                throw new CliException(
                    $"This is a cluster's directory. Specify {Path.Combine(folder.Location, "secrets", "certs")}.");
            }

            if (folder.IsEmpty && name != "create")
            {
                throw new CliException(
                    "The directory contains no certificates. Create them with `dyna certs create DIR`.");
            }

            string[] former = name == "renew" ? FormerHostsOf(folder) : [];
            string next = act(folder, parsed);
            foreach (X509Certificate2 authority in folder.Trusted)
            {
                Tell("ca.crt ", authority.GetNameInfo(X509NameType.SimpleName, forIssuer: false), authority);
            }

            Tell("tls.crt", $"nodes of {folder.Region} at {string.Join(", ", folder.Hosts)}", folder.Node);
            ClusterDirectory? cluster = name == "show" ? null : ClusterDirectory.FindAround(folder.Location);
            context.WriteLines(cluster is not null && next == GiveToNodes ? [] : [next]); // install.sh does that
            if (cluster is not null)
            {
                UpdateCopies(cluster);
            }

            UpdateFilesCommand.WarnOfNames(context, [.. former, .. cluster?.Hosts ?? []], folder);
            return CliExitCodes.Done;
        });
        return command;
    }

    private static string[] FormerHostsOf(CertificateFolder folder)
    {
        try
        {
            return folder.Hosts;
        }
        catch (CryptographicException damage)
        {
            throw new CliException($"{damage.Message.TrimEnd('.')}. Copy tls.crt from a node, or issue a certificate "
                + $"with `dyna certs create NEW_DIR --authority {ShellWord.Of(folder.Location)} --region REGION "
                + "--host HOST,...`.");
        }
    }

    private void UpdateCopies(ClusterDirectory cluster)
    {
        cluster.CopyCertificates();
        if (cluster.Changed.Count > 0)
        {
            string[] places = [.. cluster.Changed.Select(static path => path.Split('/')[0]).Distinct()];
            context.WriteLine(
                $"Updated the copies in the cluster's directory: {string.Join(", ", places)}. "
                + "Copy each of these directories to its machine, and run its install.sh if it has one.");
        }
    }

    private void Tell(string file, string subject, X509Certificate2 certificate)
        => context.WriteLine($"{file}  until {certificate.NotAfter.ToUniversalTime():u}  {Terminal.Plain(subject)}");

    private int DaysOf(ParseResult parsed) => parsed.GetValue(_days) ?? CertificateFolder.DaysDefault;

    private CertificateFolder? AuthorityOf(ParseResult parsed)
        => parsed.GetValue(_authority) is { } path ? new CertificateFolder(path, context.Time) : null;

    /// <returns>Null: none are named.</returns>
    private string[]? HostsOf(ParseResult parsed)
    {
        string[] hosts = string.Join(',', parsed.GetValue(_hosts) ?? [])
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return hosts.FirstOrDefault(static host
            => Uri.CheckHostName(host is ['*', '.', .. var rest] ? rest : host) == UriHostNameType.Unknown) is { } wrong
            ? throw new CliException(
                $"{wrong} is not a valid host name or IP address. Specify it without a scheme or port.")
            : hosts.Length > 0 ? hosts : null;
    }
}
