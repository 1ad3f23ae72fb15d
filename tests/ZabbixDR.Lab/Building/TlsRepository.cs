using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>
/// Moves the repository of a running lab to a repository host, with pgBackRest's TLS in both directions. Each client is
/// granted the one stanza. The certificates have host names only, and the topology has IP addresses.
/// </summary>
public sealed partial class TlsRepository(TwoSiteLab lab)
{
    public const string Folder = "/var/lib/pgbackrest";
    public const string Configuration = "/etc/pgbackrest/pgbackrest.conf";

    private const string Stanza = "zabbix-cluster";
    private const string Certificates = "/etc/ssl/certs/pg_ha";
    private const string Install = """mkdir -p /etc/pgbackrest "${0%/*}" && umask 077 && cat >"$0" """;

    public string Host => lab.Plan.WithRole(LabPlan.ZabbixRole).First(host => host.Site == "A").Name;

    private List<string> Servers => [.. lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => host.Name)];

    /// <returns>A topology file with this repository.</returns>
    public async Task<string> StartAsync(CancellationToken cancellation = default)
    {
        using var authority = new CertificateAuthority("pgBackRest");
        var lines = (await lab.ExecCheckedAsync(Servers[0], "cat", Configuration)).Output.Split('\n');
        var options = lines.ToLookup(line => line.StartsWith("repo1-", StringComparison.Ordinal));

        // The servers come first: their WAL then waits, and none is archived to the old place after the copy.
        await Task.WhenAll(Servers.Select(server => ServeAsync(
            server, [Host], [.. Peer("repo1", Host), .. options[false].Where(line => line != "[global]")])));
        await PutDiskBackAsync(cancellation);
        await ServeAsync(Host, Servers, [
            $"repo1-path={Folder}", .. options[true].Where(line => !line.Contains("-path=", StringComparison.Ordinal)),
            "start-fast=y", "backup-standby=y", $"[{Stanza}]", .. Servers.SelectMany(OfServer),
        ]);

        var topology = (await File.ReadAllTextAsync(lab.TopologyFile, cancellation))
            .Replace("/mnt/backup/pgbackrest\n    site: external", $"{Folder}\n    host: {Host}\n  hostUser: postgres");
        var file = Path.Combine(lab.OperatorFolder, "tls.yaml");
        var entry = topology.IndexOf($"\n  {Host}:", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, Roles().Replace(topology, "$0, repository", 1, entry), cancellation);
        return file;

        async Task ServeAsync(string host, List<string> clients, string[] own)
        {
            var pair = authority.IssueByName(host);
            await FeedAsync(host, authority.Pair.Certificate, Install, $"{Certificates}/ca.crt");
            await FeedAsync(host, pair.Certificate, Install, $"{Certificates}/host.crt");
            await FeedAsync(host, pair.Key, Install, $"{Certificates}/host.key");
            string[] text =
            [
                "[global]", "tls-server-address=0.0.0.0", .. TlsFiles("tls-server"),
                .. clients.Select(client => $"tls-server-auth={client}={Stanza}"), .. own, "",
            ];
            var script = await File.ReadAllTextAsync(LabHome.Description("storage/serve-tls.sh"), cancellation);
            await FeedAsync(host, string.Join('\n', text), script, "sh");
        }

        Task FeedAsync(string host, string input, string script, string argument) =>
            lab.ExecCheckedAsync(host, ["sh", "-c", script, argument], null, input, cancellation);
    }

    /// <summary>Keeps the repository of the host, which may be off, as a disk that outlives it.</summary>
    public async Task SaveDiskAsync(CancellationToken cancellation = default)
    {
        await Files.RemoveAsync(lab.SharedRepositoryFolder, cancellation);
        await Files.CopyAsync(lab.Machine(Host).Upper + Folder, lab.SharedRepositoryFolder, cancellation);
    }

    public Task PutDiskBackAsync(CancellationToken cancellation = default) =>
        Files.CopyAsync(lab.SharedRepositoryFolder + "/.", lab.HostFile(Host, Folder), cancellation);

    private IEnumerable<string> OfServer(string server, int index) =>
    [
        .. Peer($"pg{index + 1}", server), $"pg{index + 1}-path={lab.HostPaths.PostgresData}",
        $"pg{index + 1}-port={lab.Plan.Generation.PostgresPort}",
    ];

    private static string[] Peer(string prefix, string host) =>
        [$"{prefix}-host={host}", $"{prefix}-host-type=tls", .. TlsFiles($"{prefix}-host")];

    private static string[] TlsFiles(string prefix) =>
    [
        $"{prefix}-ca-file={Certificates}/ca.crt", $"{prefix}-cert-file={Certificates}/host.crt",
        $"{prefix}-key-file={Certificates}/host.key",
    ];

    [GeneratedRegex(@"roles: \[[^\]]*")]
    private static partial Regex Roles();
}
