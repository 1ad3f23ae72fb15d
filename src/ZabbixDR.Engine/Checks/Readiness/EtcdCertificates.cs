using System.Security.Cryptography;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// The server certificates of etcd, and the client certificates of Patroni and of this machine, do not expire soon.
/// Without them, Patroni loses etcd.
/// </summary>
internal sealed class EtcdCertificates : ICheck
{
    private const string NoTls = "etcd is used without TLS";

    public string Id => "etcd.certificates";

    public string Title => "No certificate for etcd expires soon";

    public string? NotApplicable(DrTopology topology) =>
        Sections.MissingEtcd(topology) ?? (topology.Etcd is { CaFile: null, Via: AccessRoute.Direct } ? NoTls : null);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var endpoints = await context.EtcdAsync(cancellation).ConfigureAwait(false);
        var ofMembers = endpoints.Where(endpoint => endpoint.CertificateExpiresAt is not null).Select(endpoint =>
            Judge(endpoint.Name, "its server certificate", endpoint.CertificateExpiresAt!.Value, context));
        var servers = topology.Patroni is null ? [] : context.Servers;
        var ofPatroni = await Task.WhenAll(servers.Select(server => OfPatroniAsync(server, context, cancellation)))
            .ConfigureAwait(false);
        IEnumerable<DrCheck> own = topology.Etcd!.CertFile is { } file ? [OfThisMachine(file, context)] : [];
        var none = endpoints.Any(endpoint => endpoint.Version is not null)
            ? Verdict.Skipped(null, NoTls)
            : Verdict.Unknown(null, "no member answers", "See Test-EtcdEndpoint.");
        return [.. ofMembers.Concat(ofPatroni.OfType<DrCheck>()).Concat(own).DefaultIfEmpty(none)];
    }

    // Null if Patroni uses no client certificate.
    private static async Task<DrCheck?> OfPatroniAsync(
        INode server, CheckContext context, CancellationToken cancellation)
    {
        const string Remedy = "Correct etcd3.cert in Patroni's configuration.";
        string? file = null;
        try
        {
            var topology = context.Deployment.Topology;
            var patroni = await PatroniOnNode.ReadAsync(topology, server, cancellation).ConfigureAwait(false);
            file = patroni?.File.EtcdCertFile;
            if (file is null)
            {
                return null;
            }

            var text = await NodeFiles.ReadTextAsync(server, file, cancellation).ConfigureAwait(false);
            var subject = $"Patroni's client certificate {file}";
            return text is null
                ? Verdict.Fail(server.Name, "exists", "missing", $"{subject} does not exist", Remedy)
                : Judge(server.Name, subject, PemFiles.ExpiryIn(text), context);
        }
        catch (DrException failure) when (failure.Kind is DrErrorKind.Permission or DrErrorKind.Authentication)
        {
            // The file contains passwords. A login user with the profile observe cannot read it.
            return Verdict.Skipped(server.Name, "the login user cannot read Patroni's configuration");
        }
        catch (DrException failure)
        {
            return Verdict.Unknown(failure);
        }
        catch (CryptographicException error)
        {
            return Verdict.Unknown(server.Name, $"{file} cannot be read: {error.Message}", Remedy);
        }
    }

    private static DrCheck OfThisMachine(string file, CheckContext context)
    {
        try
        {
            return Judge(null, $"the client certificate {file}", PemFiles.ExpiryOf(file), context);
        }
        catch (Exception error) when (FileErrors.Knows(error) || error is CryptographicException)
        {
            const string Remedy = "Correct etcd.certFile in the topology file, or the permissions of the file.";
            return Verdict.Unknown(null, $"{file} cannot be read: {error.Message}", Remedy);
        }
    }

    private static DrCheck Judge(string? node, string subject, DateTimeOffset end, CheckContext context)
    {
        var (expected, actual) = ($"valid for {Ages.Text(context.Thresholds.CertificateValidity)}", $"until {end:u}");
        var left = end - context.Now;
        if (left >= context.Thresholds.CertificateValidity)
        {
            return Verdict.Pass(node, expected, actual);
        }

        const string Remedy = "Issue a new certificate. Then restart the services that use it, one node at a time.";
        var finding = left > TimeSpan.Zero ? $"{subject} expires in {Ages.Text(left)}" : $"{subject} has expired";
        return Verdict.Fail(node, expected, actual, finding, Remedy);
    }
}
