using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>One certificate of a file or of a handshake.</summary>
internal sealed record CertificateLife(string Subject, string Issuer, DateTimeOffset From, DateTimeOffset Until);

/// <summary>A file that a service loads.</summary>
/// <param name="Purpose">Its name in a finding, such as "peer certificate".</param>
/// <param name="Path">Null if the service has no such file.</param>
/// <param name="KeyFile">The key that must belong to it.</param>
internal sealed record CertificateFile(string Purpose, string? Path, string? KeyFile = null)
{
    public bool IsAuthority { get; private init; }

    public static CertificateFile Authority(string? path) => new("CA certificate", path) { IsAuthority = true };
}

/// <summary>The certificates in a file, or the one that a port serves.</summary>
/// <param name="Name">As the subject of a sentence.</param>
/// <param name="Certificates">In their order. The holder's own comes first.</param>
internal sealed record CertificateReading(string Name, IReadOnlyList<CertificateLife> Certificates)
{
    private static readonly string s_script = NodeScript.Read("read-certificates.sh");

    /// <summary>Whether it is a file of trusted CAs.</summary>
    public bool IsAuthority { get; init; }

    /// <summary>Why the service could not load it.</summary>
    public string? Fault { get; init; }

    /// <summary>Why it could not be examined.</summary>
    public string? Unknown { get; init; }

    /// <summary>Why no peer accepts it at a time, as a sentence; null if nothing is known against it.</summary>
    public string? WhyUnusable(DateTimeOffset now) => this switch
    {
        { Fault: { } fault } => $"{Name} cannot be loaded: {fault}",
        { IsAuthority: true } when Certificates.Any(one => one.Until > now) => null,
        { Certificates: [var first, ..] } when first.Until <= now => $"{Name} expired on {first.Until:u}",
        { Certificates: [var first, ..] } when first.From > now => $"{Name} is not valid before {first.From:u}",
        _ => null,
    };

    public static CertificateReading OfPem(string name, string text)
    {
        try
        {
            return new(name, [.. PemFiles.AllIn(text).Select(Life)]);
        }
        catch (CryptographicException error)
        {
            return new(name, []) { Fault = error.Message.TrimEnd('.') };
        }
    }

    /// <summary>Reads the files of one service as its account, in one round trip.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<CertificateReading[]> ReadAsync(
        INode node, string service, string account, IEnumerable<CertificateFile> files, CancellationToken cancellation)
    {
        var named = files.Where(file => file.Path is ['/', ..])
            .DistinctBy(file => (file.Path, file.KeyFile, file.IsAuthority)).ToList();
        if (named.Count == 0)
        {
            return [];
        }

        var pairs = named.SelectMany(file => new[] { file.Path!, file.KeyFile is ['/', ..] key ? key : "" });
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. pairs])
        {
            User = account,
            Title = "a script that prints certificates",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return [.. named.Zip($"\n{printed.Output}".Split("\n#").Skip(1), (file, text) =>
        {
            var reading = OfPem($"{service}'s {file.Purpose} {file.Path}", text);
            var fault = text.Split('\n')[0];
            return reading with { IsAuthority = file.IsAuthority, Fault = fault.Length > 0 ? fault : reading.Fault };
        })];
    }

    private static CertificateLife Life(X509Certificate2 certificate)
    {
        using (certificate)
        {
            return new(
                SafeText.Of(certificate.Subject),
                SafeText.Of(certificate.Issuer),
                certificate.NotBefore.ToUniversalTime(),
                certificate.NotAfter.ToUniversalTime());
        }
    }
}
