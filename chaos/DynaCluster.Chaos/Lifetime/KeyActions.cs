namespace DynaCluster.Chaos.Lifetime;

/// <summary>The manual's procedures that renew certificates and rotate keys.</summary>
internal sealed class KeyActions(AppAccess home, AppAccess other)
{
    /// <summary>The operator's reminder comes before the alert does.</summary>
    private const int RenewalDays = Fleet.CertificateDays - 20;

    private double _renewedDay;

    public Incident Renewal => new("renew the certificates", () => ChangeCertificatesAsync("renew"));

    public bool IsRenewalDue => home.Fleet.Site.Clock.Day - _renewedDay >= RenewalDays;

    public Incident[] All =>
    [
        Renewal,
        new("add new CAs", () => ChangeCertificatesAsync("add-authority", "renew"))
        {
            Next = new("drop the old CAs", () => ChangeCertificatesAsync("drop-authority"))
            {
                FailsRequests = true, // dropping a CA closes the connections that it has authenticated
            },
        },
        new("rotate the master key", RotateMasterKeyAsync) { IsEarly = true, FailsRequests = true },
        new("rotate the data keys", () => home.Fleet.Dyna.RunAsync("encryption", "rotate")),
        new("rotate the keyring and the access key", RotateAccessAsync),
    ];

    private static async Task ChangeCertificatesAsync(Fleet fleet, string[] commands)
    {
        foreach (string command in commands)
        {
            int[] loads = [.. fleet.Nodes.Select(static node => node.CountOf("CertificateLoaded"))];
            string[] options = command == "renew" ? ["--days", $"{Fleet.CertificateDays}"] : [];
            await fleet.Dyna.RunAloneAsync(["certs", command, fleet.Keys.Authority, .. options]);
            fleet.Keys.Distribute();
            await fleet.Site.UntilAsync(() => Task.FromResult(
                fleet.Nodes.Where((node, i) => node.CountOf("CertificateLoaded") == loads[i])
                    .Select(node => $"{node.Setup.Name} does not load the files of {command}.").FirstOrDefault()));
        }
    }

    private Task ChangeCertificatesAsync(params string[] commands)
    {
        _renewedDay = home.Fleet.Site.Clock.Day;
        return Task.WhenAll(
            ChangeCertificatesAsync(home.Fleet, commands), ChangeCertificatesAsync(other.Fleet, commands));
    }

    private async Task RotateMasterKeyAsync()
    {
        Fleet fleet = home.Fleet;
        (string old, string next) = (fleet.Keys.Master[0], await fleet.CreateMasterKeyAsync());
        fleet.Keys.Master = [old, next];
        await fleet.RestartAllAsync();
        fleet.Keys.Master = [next, old];
        await fleet.RestartAllAsync();
        await fleet.Site.UntilAsync(async () => await fleet.Dyna.RunAsync("encryption", "status") is { } status
            && !status.Contains("Nothing needs the master key", StringComparison.Ordinal) ? status : null);
        fleet.Keys.Master = [next];
        await fleet.RestartAllAsync();
        File.Delete(old);
    }

    private async Task RotateAccessAsync()
    {
        await home.Fleet.Dyna.RunAsync("keyring", "rotate");
        await home.RotateAsync();
    }
}
