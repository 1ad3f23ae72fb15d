using System.Net.Sockets;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers etcd's members, and how this machine can reach them.</summary>
/// <param name="found">The discovery.</param>
/// <param name="patroni">Patroni's configuration on the first node.</param>
/// <param name="user">The user that Patroni runs as.</param>
internal sealed class DiscoverEtcd(DiscoveredDeployment found, PatroniOnNode patroni, string user)
{
    // A port that is open but slower than this costs nothing: SSH reaches it too.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private IReadOnlyList<string> Endpoints =>
        (patroni.Text("etcd3", "url") ?? patroni.Text("etcd", "url")) is { } url
            ? [url.TrimEnd('/')]
            : patroni.File.EtcdHosts;

    private bool UsesTls => patroni.File.EtcdUsesTls || Endpoints[0].StartsWith("https:", StringComparison.Ordinal);

    /// <summary>The settings; null if Patroni uses no etcd.</summary>
    public async Task<EtcdSettings?> RunAsync(CancellationToken cancellation)
    {
        if (Endpoints.Count == 0)
        {
            found.Warn("patroni", "Patroni's configuration names no host of etcd. If it finds etcd through DNS or a "
                + "proxy, add the members and the section etcd to the file: the recoveries need them.");
            return null;
        }

        var members = await ListAsync(cancellation).ConfigureAwait(false);
        var hosts = members.Select(member => new DiscoveredHost(
            member.Name, AddressOf(member).Host ?? member.Name, NodeRole.Etcd)).ToList();
        var settings = WithLogin(new EtcdSettings());
        settings = settings with { ClientPort = AddressOf(members[0]).Port ?? settings.ClientPort };
        var nodes = await found.AddAsync(hosts, cancellation).ConfigureAwait(false);
        settings = await found.OrWarnAsync(
            "etcd",
            "etcd's unit and data directory could not be read.",
            () => WithPathsAsync(settings, nodes, cancellation)).ConfigureAwait(false) ?? settings;
        var addresses = hosts.Select(host => host.Address);
        var isDirect = (UsesTls ? settings.CaFile is not null : settings.User is null)
            && await AreOpenAsync(addresses, settings.ClientPort, cancellation).ConfigureAwait(false)
            && (settings.HttpPort is not { } http
                || await AreOpenAsync(addresses, http, cancellation).ConfigureAwait(false));
        return settings with { Via = isDirect ? AccessRoute.Direct : AccessRoute.Ssh };
    }

    /// <summary>Adds both ports of a member that serves gRPC and HTTP apart. It may advertise either one.</summary>
    internal static EtcdSettings WithPorts(EtcdSettings settings, EtcdStartup startup) =>
        (PortOf(startup.Urls("listen-client-urls")), PortOf(startup.Urls("listen-client-http-urls")))
            is ({ } grpc, { } http)
            ? settings with { ClientPort = grpc, HttpPort = http }
            : settings;

    /// <summary>Whether all hosts accept a connection from this machine. A firewall may refuse or drop it.</summary>
    internal static async Task<bool> AreOpenAsync(IEnumerable<string> hosts, int port, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(s_patience, cancellation);
        try
        {
            foreach (var host in hosts)
            {
                using var client = new TcpClient();
                await client.ConnectAsync(host, port, limit.Token).ConfigureAwait(false);
            }

            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static int? PortOf(IEnumerable<Uri> urls) =>
        urls.Where(url => url.Scheme.StartsWith("http", StringComparison.Ordinal)).MinBy(url => url.IsLoopback)?.Port;

    // A member may advertise its loopback address too.
    private static (string? Host, int? Port) AddressOf(EtcdMemberEntry member) => member.ClientUrls
        .Select(PatroniFile.HostAndPort).OrderBy(url => !DiscoveredHosts.IsRemote(url.Host ?? "")).FirstOrDefault();

    // Snapshots and changes of members need the role root, which Patroni's own user need not have.
    private EtcdSettings WithLogin(EtcdSettings settings)
    {
        if (patroni.File.EtcdUser is not null)
        {
            const string What = "The password of etcd's user root";
            var password = found.Secret("etcd.password", What, DraftDefaults.EtcdPasswordVariable);
            settings = settings with { User = "root", Password = password };
        }

        var (ca, certificate, key) = (Here("ca.crt"), Here("client.crt"), Here("client.key"));
        var hasPair = certificate is not null && key is not null;
        return UsesTls && ca is not null && (hasPair || patroni.File.EtcdCertFile is null)
            ? settings with { CaFile = ca, CertFile = hasPair ? certificate : null, KeyFile = hasPair ? key : null }
            : settings;

        string? Here(string name) => found.Beside($"etcd/{name}") is var path && File.Exists(path) ? path : null;
    }

    private async Task<EtcdSettings?> WithPathsAsync(
        EtcdSettings settings, IReadOnlyList<INode> nodes, CancellationToken cancellation)
    {
        var (unit, directories) = (found.Layout.EtcdUnit, new HashSet<string>(StringComparer.Ordinal));
        foreach (var node in nodes)
        {
            unit = (await RunningService.FindAsync(node, "etcd", cancellation).ConfigureAwait(false))?.Unit ?? unit;
            var member = await EtcdMemberConfig.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
            directories.Add(member.DataDirectory);
            settings = WithPorts(settings, await EtcdStartup.ReadAsync(node, unit, cancellation).ConfigureAwait(false));
        }

        return settings with
        {
            Unit = DiscoveredDeployment.UnlessDefault(unit, found.Layout.EtcdUnit),
            DataDirectory = directories.ToList() is [['/', ..] common] ? common : null,
        };
    }

    private async Task<IReadOnlyList<EtcdMemberEntry>> ListAsync(CancellationToken cancellation)
    {
        var (file, node) = (patroni.File, found.Ssh.First);
        var certificates = new EtcdCertificatesOnNode(file.EtcdCaFile, file.EtcdCertFile, file.EtcdKeyFile);
        (string, Secret)? login =
            file.EtcdUser is { } name && patroni.EtcdPassword() is { } password ? (name, password) : null;
        DrException? failure = null;
        foreach (var (host, port) in Endpoints.Select(PatroniFile.HostAndPort))
        {
            var scheme = UsesTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
            var endpoint = $"{new UriBuilder(scheme, host, port ?? new EtcdSettings().ClientPort)}".TrimEnd('/');
            (var members, failure) = await DrException.TryAsync(
                () => EtcdThroughNode.ListMembersAsync(node, user, endpoint, certificates, login, cancellation))
                .ConfigureAwait(false);
            if (members?.Where(member => member.Name.Length > 0).ToList() is [_, ..] started)
            {
                return [.. started.OrderBy(member => member.Name, StringComparer.Ordinal)];
            }
        }

        found.Warn(
            "nodes",
            "etcd's members could not be listed. Their addresses are from patroni.yml, their names are guesses. "
            + failure?.Message);
        return [.. Endpoints.Select((url, index) => new EtcdMemberEntry($"etcd-{index + 1}", [url]))];
    }
}
