using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// A member's configuration from all of its sources. It has only the settings listed here, and none of the passwords.
/// The error for an unreadable file does not quote the file.
/// </summary>
public sealed record PatroniFile
{
    /// <summary>The cluster's name.</summary>
    public string? Scope { get; init; }

    /// <summary>The DCS prefix without a trailing slash, as in the topology.</summary>
    public string? Namespace { get; init; }

    /// <summary>The member's name.</summary>
    public string? Name { get; init; }

    /// <summary>The port of the REST interface.</summary>
    public int? RestPort { get; init; }

    /// <summary>True where the REST interface uses TLS.</summary>
    public bool RestUsesTls { get; init; }

    /// <summary>etcd's members as host and port, as in the file.</summary>
    public IReadOnlyList<string> EtcdHosts { get; init; } = [];

    /// <summary>True where Patroni connects to etcd with TLS.</summary>
    public bool EtcdUsesTls { get; init; }

    /// <summary>The CA of etcd's certificates.</summary>
    public string? EtcdCaFile { get; init; }

    /// <summary>The client certificate for etcd.</summary>
    public string? EtcdCertFile { get; init; }

    /// <summary>The client certificate's key.</summary>
    public string? EtcdKeyFile { get; init; }

    public string? EtcdUser { get; init; }

    /// <summary>PostgreSQL's data directory.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>PostgreSQL's port.</summary>
    public int? PostgresPort { get; init; }

    /// <summary>The first directory of PostgreSQL's Unix sockets.</summary>
    public string? SocketDirectory { get; init; }

    /// <summary>Parses a file that is the whole configuration.</summary>
    /// <param name="node">The node that has the file.</param>
    /// <param name="path">The file's path there.</param>
    /// <exception cref="DrException"><c>PatroniFileUnreadable</c>.</exception>
    public static PatroniFile Parse(string node, string path, string text) =>
        Of(PatroniLayers.Of(node, [(path, text)], []));

    /// <summary>Takes the settings out of all sources together.</summary>
    internal static PatroniFile Of(PatroniLayers root)
    {
        string? Text(params string[] keys) => root.Text(keys) is { } text ? SafeText.Of(text) : null;
        var (_, restPort) = HostAndPort(Text("restapi", "connect_address") ?? Text("restapi", "listen"));
        var (_, port) = HostAndPort(Text("postgresql", "connect_address") ?? Text("postgresql", "listen"));
        var etcd = root.Find("etcd3") is null ? "etcd" : "etcd3";
        return new PatroniFile
        {
            Scope = Text("scope"),
            Namespace = Text("namespace")?.TrimEnd('/'),
            Name = Text("name"),
            RestPort = restPort,
            RestUsesTls = Text("restapi", "certfile") is not null,
            EtcdHosts = Items((root.Find(etcd, "hosts") ?? root.Find(etcd, "host"))?.Node),
            EtcdUsesTls = Text(etcd, "protocol") == "https",
            EtcdCaFile = Text(etcd, "cacert"),
            EtcdCertFile = Text(etcd, "cert"),
            EtcdKeyFile = Text(etcd, "key"),
            EtcdUser = Text(etcd, "username"),
            DataDirectory = Text("postgresql", "data_dir"),
            PostgresPort = port,
            SocketDirectory = Text("postgresql", "parameters", "unix_socket_directories")?.Split(',')[0].Trim(),
        };
    }

    // A list, or one text with commas (patroni.readthedocs.io, YAML settings, Etcd). A variable may have a YAML list.
    internal static string[] Items(YamlNode? node) => node switch
    {
        YamlSequenceNode list => [.. list.Children.OfType<YamlScalarNode>().Select(host => host.Value ?? "")],
        YamlScalarNode text =>
        [
            .. (text.Value ?? "").Trim('[', ']').Split(',').Select(host => host.Trim(' ', '\'', '"'))
                .Where(host => host.Length > 0),
        ],
        _ => [],
    };

    /// <summary>
    /// Splits host:port. An IPv6 address may be in brackets; of several listen addresses, the first one counts.
    /// </summary>
    internal static (string? Host, int? Port) HostAndPort(string? text)
    {
        var one = text?[(text.LastIndexOf('/') + 1)..];
        var colon = one?.LastIndexOf(':') ?? -1;
        return colon > 0 && int.TryParse(one![(colon + 1)..], out var port)
            ? (one[..colon].Split(',')[0].Trim('[', ']'), port)
            : (one, null);
    }
}
