using System.Text.Json.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers Patroni, its members and their PostgreSQL.</summary>
/// <param name="found">The discovery.</param>
/// <param name="patroni">Patroni's configuration on the first node.</param>
/// <param name="user">The user that Patroni runs as.</param>
internal sealed class DiscoverPatroni(DiscoveredDeployment found, PatroniOnNode patroni, string user)
{
    private const int VersionFactor = 10000;
    private const string Rest = "restapi";
    private const string Authority = "ca.crt";

    // LOCK_FILE_LINE_SOCKET_DIR of postmaster.pid, counted from 0.
    private const int SocketLine = 4;

    private Dictionary<string, string> _tls = [];

    /// <summary>Patroni's dynamic configuration; null if it could not be read.</summary>
    public JsonObject? Dynamic { get; private set; }

    private INode Node => found.Ssh.First;

    /// <summary>The settings without those of TLS, and the members that SSH reaches.</summary>
    public async Task<(PatroniSettings, PostgresSettings, IReadOnlyList<INode>)> RunAsync(
        SecretReader secrets, CancellationToken cancellation)
    {
        var settings = Settings();
        _tls = await ReadTlsAsync(cancellation).ConfigureAwait(false);
        var cluster = await AskAsync(settings, secrets, cancellation).ConfigureAwait(false);
        WarnIfUnsupported(cluster);
        var members = cluster.Members;
        var hosts = members.Select(
            member => new DiscoveredHost(member.Name, member.Host ?? Node.Definition.Address, NodeRole.Postgres));
        var servers = await found.AddAsync(hosts, cancellation).ConfigureAwait(false);
        var version = members.Max(member => member.ServerVersion) / VersionFactor ?? 0;
        var postgres = await ReadPostgresAsync(version, cancellation).ConfigureAwait(false);
        return (settings, postgres, servers);
    }

    /// <summary>
    /// Adds the settings and files of TLS. Call it after etcd was discovered: a node may get the address of its member.
    /// </summary>
    public async Task<PatroniSettings> AddTlsAsync(
        PatroniSettings settings, IReadOnlyList<INode> servers, CancellationToken cancellation)
    {
        if (!_tls.TryGetValue(Authority, out var authority))
        {
            return settings;
        }

        var certificates = new List<(string, IEnumerable<string>)>();
        foreach (var server in servers)
        {
            var text = await found.OrWarnAsync(
                "patroni.rest.caFile",
                $"Patroni's certificate on {server.Name} could not be read.",
                () => ReadCertificateAsync(server, cancellation)).ConfigureAwait(false);
            certificates.Add((text ?? "", AddressesOf(server)));
        }

        var pinned = PinnedCertificates.Of(authority, certificates);
        var trusted = PinnedCertificates.Join([authority, .. pinned]);
        var caFile = found.Beside($"patroni/{(pinned.Count > 0 ? PinnedCertificates.FileName(trusted) : Authority)}");
        found.Files[caFile] = trusted;
        if (_tls.TryGetValue("client.crt", out var client))
        {
            found.Files[found.Beside("patroni/client.crt")] = PinnedCertificates.Join(client);
        }

        found.Notes["patroni.rest.pinned"] = "Patroni's certificates cannot be verified by CA and host name, so caFile "
            + "holds those that were read over SSH. After a renewal, add the new certificate to that file.";
        return WithTls(settings, found.Beside("patroni")) with { RestCaFile = caFile, RestPinned = pinned.Count > 0 };
    }

    private IEnumerable<string> AddressesOf(INode server) =>
        from own in found.Hosts
        where own.Address == server.Definition.Address
        from host in found.Hosts
        where host.Ip == own.Ip && host.Role is NodeRole.Postgres or NodeRole.Etcd
        select host.Address;

    private async Task<string?> ReadCertificateAsync(INode server, CancellationToken cancellation)
    {
        var member = await DiscoveredMember.ReadAsync(found, server, cancellation).ConfigureAwait(false);
        return member?.Configuration.Text(Rest, "certfile") is { } path
            ? await NodeFiles.ReadTextAsync(server, path, cancellation, member.Configuration.User).ConfigureAwait(false)
            : null;
    }

    private void WarnIfUnsupported(PatroniCluster cluster)
    {
        var reason = UnsupportedSettings.Find(section => patroni.Has(section));
        if (reason is not null || cluster.IsStandbyCluster is true)
        {
            var layout = reason is null ? UnsupportedLayout.StandbyCluster : UnsupportedLayout.OfSettings(reason);
            found.Warn("patroni", $"{Node.Name}: {layout.Reason}. {layout.Remedy}");
        }
    }

    private PatroniSettings WithTls(PatroniSettings settings, string folder)
    {
        string? In(string name) => _tls.ContainsKey(name) ? Path.Combine(folder, name) : null;
        return settings with
        {
            RestCaFile = In(Authority),
            RestCertFile = In("client.crt"),
            RestKeyFile = In("client.key"),
        };
    }

    private PatroniSettings Settings()
    {
        var defaults = new PatroniSettings { Scope = patroni.File.Scope ?? DraftDefaults.Cluster };

        // From PATRONI_RESTAPI_USERNAME, from the file, or from its older form USER:PASSWORD (patroni/config.py).
        var login = patroni.Text(Rest, "username") ?? patroni.Text(Rest, "authentication", "username")
            ?? patroni.Text(Rest, "auth")?.Split(':')[0];
        return defaults with
        {
            Namespace = PatroniFolder.OfNamespace(patroni.File.Namespace),
            ConfigFile = patroni.Path,
            RestPort = patroni.File.RestPort ?? defaults.RestPort,
            RestUser = login,
            RestPassword = login is null
                ? null
                : found.Secret("patroni.rest.password", $"The password of {login}", "PATRONI_REST_PASSWORD"),
        };
    }

    // The files that patronictl would use.
    private async Task<Dictionary<string, string>> ReadTlsAsync(CancellationToken cancellation)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        if (patroni.Text(Rest, "certfile") is not { } own)
        {
            return files;
        }

        files[Authority] = await ReadAsync(patroni.Text("ctl", "cacert") ?? patroni.Text(Rest, "cafile") ?? own)
            .ConfigureAwait(false);
        if (patroni.Text(Rest, "verify_client") is "required" or "optional")
        {
            var section = patroni.Has("ctl", "certfile") ? "ctl" : Rest;
            var certificate = patroni.Text(section, "certfile") ?? own;
            var key = patroni.Text(section, "keyfile") ?? certificate;
            files["client.crt"] = await ReadAsync(certificate).ConfigureAwait(false);
            files["client.key"] = await ReadAsync(key).ConfigureAwait(false);
            found.Warn(
                "patroni.rest.keyFile",
                $"Patroni requires a client certificate. Copy its key {SafeText.Of(key)} from {Node.Name} "
                + $"to {found.Beside("patroni/client.key")}, with mode 0600.");
        }

        return files;

        async Task<string> ReadAsync(string path) =>
            await NodeFiles.ReadTextAsync(Node, path, cancellation, user).ConfigureAwait(false) ?? "";
    }

    private async Task<PatroniCluster> AskAsync(
        PatroniSettings settings, SecretReader secrets, CancellationToken cancellation)
    {
        // SSH has authenticated the host, so the certificate that Patroni's configuration names there is the right one.
        var tls = new Dictionary<string, string>(_tls, StringComparer.Ordinal);
        if (patroni.Text(Rest, "certfile") is { } file)
        {
            var own = await NodeFiles.ReadTextAsync(Node, file, cancellation, user).ConfigureAwait(false);
            tls[Authority] = PinnedCertificates.Join(tls[Authority], own ?? "");
        }

        var folder = Directory.CreateTempSubdirectory("zabbixdr-");
        try
        {
            foreach (var (name, text) in tls)
            {
                var path = Path.Combine(folder.FullName, name);
                await File.WriteAllTextAsync(path, text, cancellation).ConfigureAwait(false);
                if (!OperatingSystem.IsWindows())
                {
                    File.SetUnixFileMode(path, UnixFileMode.UserRead);
                }
            }

            var pinned = WithTls(settings, folder.FullName) with { RestPinned = tls.Count > 0 };
            using var client = new PatroniClient(pinned, [Node], secrets);
            var cluster = await client.GetClusterAsync(cancellation).ConfigureAwait(false);
            (Dynamic, _) = await DrException.TryAsync(() => client.GetConfigurationAsync(Node, cancellation))
                .ConfigureAwait(false);
            return cluster;
        }
        catch (DrException failure) when (failure.Id == nameof(PatroniClient.PatroniSilent))
        {
            // The usual remedies need a topology file.
            const string Check = "Check that Patroni runs on that node (systemctl status patroni).";
            throw failure.WithOnly(tls.Count == 0 ? Check : $"{Check} If the certificate in restapi.certfile has "
                + "expired, renew it. If that file has changed, reload Patroni.");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // The socket's directory may come from the dynamic configuration, so the running server counts.
    private async Task<PostgresSettings> ReadPostgresAsync(int version, CancellationToken cancellation)
    {
        var (file, defaults) = (patroni.File, new PostgresSettings { Version = version });
        var running = await NodeFiles.ReadTextAsync(Node, $"{file.DataDirectory}/postmaster.pid", cancellation, user)
            .ConfigureAwait(false);
        var socket = running?.Split('\n').ElementAtOrDefault(SocketLine) ?? file.SocketDirectory;
        var programs = patroni.Text("postgresql", "bin_dir") is ['/', ..] path ? path.TrimEnd('/') : null;
        return defaults with
        {
            DataDirectory = file.DataDirectory,
            BinDirectory = DiscoveredDeployment.UnlessDefault(programs, found.Layout.PostgresBinDirectory(version)),
            Port = file.PostgresPort ?? defaults.Port,
            SocketDirectory = socket switch
            {
                ['/', ..] => socket,
                "." when file.DataDirectory is { } data => data,
                _ => defaults.SocketDirectory,
            },
            User = user,
        };
    }
}
