using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers Patroni, its members and their PostgreSQL.</summary>
/// <param name="found">The discovery.</param>
/// <param name="patroni">Patroni's configuration on the first node.</param>
/// <param name="user">The user that Patroni runs as.</param>
internal sealed partial class DiscoverPatroni(DiscoveredDeployment found, PatroniOnNode patroni, string user)
{
    private const int VersionFactor = 10000;
    private const string Rest = "restapi";

    // LOCK_FILE_LINE_SOCKET_DIR of postmaster.pid, counted from 0.
    private const int SocketLine = 4;

    private INode Node => found.Ssh.First;

    /// <summary>The settings, and the members that SSH reaches.</summary>
    public async Task<(PatroniSettings, PostgresSettings, IReadOnlyList<INode>)> RunAsync(
        SecretReader secrets, CancellationToken cancellation)
    {
        var (settings, tls) = (Settings(), await ReadTlsAsync(cancellation).ConfigureAwait(false));
        var cluster = await AskAsync(settings, tls, secrets, cancellation).ConfigureAwait(false);
        WarnIfUnsupported(cluster);
        var members = cluster.Members;
        var hosts = members.Select(
            member => new DiscoveredHost(member.Name, member.Host ?? Node.Definition.Address, NodeRole.Postgres));
        var servers = await found.AddAsync(hosts, cancellation).ConfigureAwait(false);
        var version = members.Max(member => member.ServerVersion) / VersionFactor ?? 0;
        foreach (var (name, text) in tls.Where(file => file.Key != "client.key"))
        {
            // A PEM file may hold the private key too.
            found.Files[found.Beside($"patroni/{name}")] =
                string.Concat(Certificate().Matches(text).Select(match => match.Value + "\n"));
        }

        var postgres = await ReadPostgresAsync(version, cancellation).ConfigureAwait(false);
        return (WithTls(settings, tls, found.Beside("patroni")), postgres, servers);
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

    private static PatroniSettings WithTls(PatroniSettings settings, Dictionary<string, string> tls, string folder)
    {
        string? In(string name) => tls.ContainsKey(name) ? Path.Combine(folder, name) : null;
        return settings with
        {
            RestCaFile = In("ca.crt"),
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

        files["ca.crt"] = await ReadAsync(patroni.Text("ctl", "cacert") ?? patroni.Text(Rest, "cafile") ?? own)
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
        PatroniSettings settings, Dictionary<string, string> tls, SecretReader secrets, CancellationToken cancellation)
    {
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

            using var client = new PatroniClient(WithTls(settings, tls, folder.FullName), [Node], secrets);
            return await client.GetClusterAsync(cancellation).ConfigureAwait(false);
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

    [GeneratedRegex("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")]
    private static partial Regex Certificate();
}
