using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Lab;

/// <summary>The certificates that name a host's IP address in the saved state, and so do not fit a new one.</summary>
internal sealed class HostCertificates(TwoSiteLab lab, LabHost host)
{
    private const string Install = """mkdir -p "${0%/*}" && rm -f "$0" && umask 077 && cat >"$0" """;

    // Without links, each file is found at its real path. An absolute link would also lead out of the layer.
    private static readonly EnumerationOptions s_withoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Issues each one again from its own CA, and puts it on the host with its key.</summary>
    public async Task SupplyAsync(CancellationToken cancellation)
    {
        var saved = LabFolder.Read(lab.Plan.Name)?.Saved ?? throw new LabException($"lab {lab.Plan.Name} is not up");
        var layer = SavedState.LayerOf(saved, host.Name);
        var usual = lab.Plan.At(LabAddresses.Usual).Host(host.Name).Address;
        foreach (var file in Directory.EnumerateFiles(layer, "*.crt", s_withoutLinks))
        {
            if (!File.Exists(Path.ChangeExtension(file, "key"))) continue;
            using var old = X509CertificateLoader.LoadCertificateFromFile(file);
            if (!old.MatchesHostname(usual)) continue;
            using var authority = IssuerOf(old);
            var pair = authority.IssueShared(
                old.GetNameInfo(X509NameType.SimpleName, forIssuer: false), [(host.Name, host.Address)]);
            foreach (var (extension, text) in new[] { ("crt", pair.Certificate), ("key", pair.Key) })
            {
                var path = Path.ChangeExtension(file[layer.Length..], extension);
                await lab.ExecCheckedAsync(host.Name, ["sh", "-c", Install, path], null, text, cancellation);
            }
        }
    }

    private CertificateAuthority IssuerOf(X509Certificate2 certificate)
    {
        var found = Directory.EnumerateFiles(lab.Paths.CertificateAuthority, "ca.crt", s_withoutLinks).First(file =>
        {
            using var authority = X509CertificateLoader.LoadCertificateFromFile(file);
            return authority.Subject == certificate.Issuer;
        });
        return CertificateAuthority.Open(Path.GetDirectoryName(found)!);
    }
}
