using System.Security.Cryptography;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// Python 3.13 and later accepts the CA certificate of etcd. Otherwise Patroni does not start after an upgrade of the
/// operating system.
/// </summary>
internal sealed class EtcdAuthority : ICheck
{
    private const string Expected = "a CA certificate that conforms to RFC 5280";
    private const string Remedy = "Issue the CA certificate again with its key, and with "
        + "keyUsage=critical,keyCertSign,cRLSign, basicConstraints=critical,CA:TRUE and subjectKeyIdentifier=hash. "
        + "Then copy it to all nodes.";

    public string Id => "etcd.authority";

    public string Title => "Newer versions of Python accept the CA certificate of etcd";

    public string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology)
        ?? (topology.Etcd is { CaFile: null, Via: AccessRoute.Direct } ? Sections.Missing("etcd.caFile") : null);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        if (context.Deployment.Topology.Etcd!.CaFile is { } file)
        {
            return [Read(file, () => PemFiles.StrictFaults(file))];
        }

        var endpoints = await context.EtcdAsync(cancellation).ConfigureAwait(false);
        if (endpoints.FirstOrDefault(endpoint => endpoint.Version is not null) is not { Name: var member })
        {
            return [Verdict.Unknown(null, "no member answers", "See Test-EtcdEndpoint.") with { Expected = Expected }];
        }

        var listener = await context.Deployment.Etcd.ListenerAsync(member, cancellation).ConfigureAwait(false);
        return listener?.Authority is { } text
            ? [Read($"{member}:{listener.Files.CaFile}", () => PemFiles.StrictFaults(PemFiles.AllIn(text)))]
            : [Verdict.Skipped(null, "neither the topology nor etcd names a CA")];
    }

    internal static DrCheck Judge(string file, IReadOnlyList<string> faults)
    {
        var actual = string.Join("; ", faults);
        return faults.Count == 0
            ? Verdict.Pass(null, Expected, file)
            : Verdict.Warn(null, Expected, actual, $"{file}: {actual}. Python 3.13 and later rejects it", Remedy);
    }

    private static DrCheck Read(string file, Func<IReadOnlyList<string>> faults)
    {
        try
        {
            return Judge(file, faults());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            const string Correct = "Correct etcd.caFile in the topology file.";
            return Verdict.Unknown(null, $"{file}: {error.Message}", Correct) with { Expected = Expected };
        }
    }
}
