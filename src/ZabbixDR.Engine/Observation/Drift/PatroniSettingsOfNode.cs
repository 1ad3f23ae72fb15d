using System.Net;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Takes the settings that are compared out of Patroni's configuration.</summary>
internal static partial class PatroniSettingsOfNode
{
    public const string FileId = "patroni.configFile";
    public const string MemberName = "patroni.name";
    public const string DataDirectory = "postgres.dataDirectory";

    private static readonly string[] s_logins = ["superuser", "replication", "rewind"];

    public static IEnumerable<Setting> Of(
        DrTopology topology, DrTopologyNode node, NodePaths paths, PatroniOnNode patroni)
    {
        var (stated, postgres, file) = (topology.Patroni!, topology.Postgres!, patroni.File);
        var port = file.PostgresPort ?? new PostgresSettings { Version = 0 }.Port;
        yield return Setting.OfKey(FileId, Agreement.None, paths.PatroniConfigFile.TrimEnd('/'), patroni.Path);
        yield return Setting.OfKey(MemberName, Agreement.None, node.Name, file.Name);
        yield return Set("patroni.scope", Agreement.Scope, stated.Scope, file.Scope);
        yield return Set("patroni.namespace", Agreement.Scope, Prefix(stated.Namespace), Prefix(file.Namespace));
        yield return Setting.OfKey(
            "patroni.rest.port", Agreement.None, $"{stated.RestPort}", file.RestPort is { } rest ? $"{rest}" : null);
        yield return Set(
            DataDirectory,
            Agreement.Paths,
            paths.PostgresDataDirectory!.TrimEnd('/'),
            file.DataDirectory?.TrimEnd('/'));

        // connect_address may name a forwarded port. The module uses the socket, which has the port of listen.
        yield return Set("postgres.port", Agreement.Paths, $"{postgres.Port}", $"{port}") with
        {
            IsTolerated = PatroniFile.HostAndPort(patroni.Text("postgresql", "listen")).Port == postgres.Port,
        };
        if (MajorVersion().Match(patroni.Text("postgresql", "bin_dir") ?? "") is { Success: true } version)
        {
            yield return new(
                "the version in Patroni's bin_dir", Agreement.Version, $"{postgres.Version}", version.Value);
        }

        if (PatroniFile.HostAndPort(patroni.Text("postgresql", "connect_address")).Host is { } host)
        {
            yield return Address("Patroni's connect_address", node, host);
        }

        // A wrapper script may give Patroni what its files lack, so an absent value refuses no recovery.
        static Setting Set(string key, Agreement subject, string expected, string? value) =>
            Setting.OfKey(key, subject, expected, value) with { IsTolerated = value is null };

        static string Prefix(string? text) => PatroniFolder.OfNamespace(text);
    }

    /// <summary>The passwords. The function gives a secret of the topology, or null if it is not known.</summary>
    public static IEnumerable<Setting> Logins(
        DrTopology topology, PatroniOnNode patroni, Func<SecretReference?, string?> secret)
    {
        var (user, etcd) = (patroni.File.EtcdUser, topology.Etcd);
        return
        [
            .. from kind in s_logins
               let role = Part(kind, "username") ?? "postgres"
               from setting in Setting.OfSecret(
                   $"Patroni's {kind} password", Agreement.Logins, Part(kind, "password"), role: role)
               select setting,
            .. Setting.OfSecret(
                $"the password of the etcd user {user}",
                Agreement.Logins,
                patroni.EtcdPassword()?.Reveal(),
                user == etcd?.User ? secret(etcd?.Password) : null),
            .. Setting.OfSecret("the login of Patroni's REST API", Agreement.Other, patroni.RestLogin()?.Reveal()),
        ];

        // Variables such as PATRONI_REPLICATION_PASSWORD come first.
        string? Part(string kind, string key) =>
            patroni.Text(kind, key) ?? patroni.Text("postgresql", "authentication", kind, key);
    }

    /// <summary>A host may have several addresses, and a name may stand for any of them.</summary>
    public static Setting Address(string name, DrTopologyNode node, string host)
    {
        var areNumbers = IPAddress.TryParse(host, out _) && IPAddress.TryParse(node.Address, out _);
        return new(name, Agreement.Addresses, areNumbers ? node.Address : null, host) { IsTolerated = true };
    }

    [GeneratedRegex(@"(?<=/(postgresql|pgsql)[/-])\d+(?=/bin/?$)")]
    private static partial Regex MajorVersion();
}
