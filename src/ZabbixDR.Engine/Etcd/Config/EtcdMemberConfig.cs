using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>
/// What a recovery must know of a member's settings (<see cref="EtcdStartup"/>). They are read from disk: they are
/// available for a member that is down, and they are those of the next start.
/// </summary>
/// <param name="Name">The member's name.</param>
/// <param name="User">The user that it runs as.</param>
/// <param name="InitialCluster">All members' names and peer URLs, as in the settings; empty if not set.</param>
/// <param name="PeerUrls">Its own peer URLs, as it advertises them.</param>
internal sealed record EtcdMemberConfig(
    string Name, string User, string DataDirectory, string InitialCluster, string PeerUrls)
{
    private static readonly string[] s_needed = ["name", "data-dir", "wal-dir", "initial-advertise-peer-urls"];
    private static readonly string[] s_discovery =
        ["discovery", "discovery-srv", "discovery-token", "discovery-endpoints", "discovery-config"];

    /// <summary>Its settings that find the other members. etcd refuses them beside initial-cluster.</summary>
    public IReadOnlyList<string> Discovery { get; init; } = [];

    /// <summary>Its own part of initial-cluster.</summary>
    public string OwnEntry => string.Join(',', PeerUrls.Split(',').Select(url => $"{Name}={url.Trim()}"));

    /// <summary>The command of its unit.</summary>
    public EtcdCommandLine CommandLine { get; init; } = new(["etcd"], []);

    /// <summary>The program, as the unit names it.</summary>
    public string Program => CommandLine.Launcher is [.., var program] ? program : "etcd";

    /// <summary>The file with all its settings; null where it uses variables and flags.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>Its WAL directory; null where that is in the data directory.</summary>
    public string? WalDirectory { get; init; }

    /// <summary>Its client URLs, as it advertises them; null if not set, or known only when it starts.</summary>
    public string? ClientUrls { get; init; }

    /// <summary>The files on its node with which a client there can reach it.</summary>
    public EtcdCertificatesOnNode Certificates { get; init; } = new(null, null, null);

    /// <summary>The members' names in <see cref="InitialCluster"/>, sorted.</summary>
    public IReadOnlyList<string> MemberNames =>
    [
        .. InitialCluster.Split(',').Select(member => member.Split('=')[0].Trim()).Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Reads the settings from a node.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdConfigFileUnreadable</c>, <c>EtcdConfigIncomplete</c>, <c>EtcdConfigUnsupported</c>, and those of
    /// <see cref="NodeFiles"/>.
    /// </exception>
    public static Task<EtcdMemberConfig> ReadAsync(INode node, string unit, CancellationToken cancellation) =>
        ReadAsync(node, unit, [], path => NodeFiles.ReadTextAsync(node, path, cancellation), cancellation);

    /// <summary>
    /// Whether the member has a WAL file. Without one, etcd starts as a new member (wal.Exist). A failed start on an
    /// empty directory leaves member/snap/db behind, so the directory alone proves no data.
    /// </summary>
    public async Task<bool> HasWalAsync(INode node, CancellationToken cancellation)
    {
        var names = await NodeFiles.NamesAsync(node, WalDirectory ?? $"{DataDirectory}/member/wal", cancellation)
            .ConfigureAwait(false);
        return names.Any(name => name.EndsWith(".wal", StringComparison.Ordinal));
    }

    /// <summary>Reads the settings that will be in force once an archive's files are on the node.</summary>
    /// <param name="node">The node. It need not have the unit.</param>
    /// <param name="archivedPaths">The paths of the archive's files.</param>
    /// <param name="readFile">Reads a file from the archive, or else from the node; null if there is none.</param>
    /// <exception cref="DrException">As above, and those of the reader.</exception>
    public static async Task<EtcdMemberConfig> ReadAsync(
        INode node, string unit, IEnumerable<string> archivedPaths, Func<string, Task<string?>> readFile,
        CancellationToken cancellation)
    {
        var definition = await UnitDefinition.ReadAsync(node, unit, archivedPaths, readFile, cancellation)
            .ConfigureAwait(false);
        var startup = await EtcdStartup.OfAsync(node.Name, definition, readFile).ConfigureAwait(false);
        if (startup.IsOn("force-new-cluster"))
        {
            throw EtcdConfigUnsupported(
                node,
                unit,
                $"force-new-cluster is on in {startup.ConfigFile ?? unit}, so each start removes all other members",
                "Remove that setting: a recovery sets it automatically for one start. If it is in an archive, use an "
                + "older one, or give the new host a drop-in for the unit that names a corrected file.");
        }

        if (Array.Find(s_needed, flag => IsComputed(startup[flag])) is { } computed)
        {
            throw EtcdConfigUnsupported(
                node, unit, $"{computed} is known only when etcd starts", "Write its value into the unit.");
        }

        var cluster = IsComputed(startup["initial-cluster"]) ? null : startup["initial-cluster"];
        var (name, data) = (Require("name"), startup.DataDirectory ?? Require("data-dir"));
        var wal = startup.PathOf("wal-dir");
        return new EtcdMemberConfig(name, definition.User, data, cluster ?? "", Require("initial-advertise-peer-urls"))
        {
            CommandLine = startup.CommandLine,
            ConfigFile = startup.ConfigFile,
            WalDirectory = wal == $"{data}/member/wal" ? null : wal,
            Discovery = [.. s_discovery.Where(flag => startup[flag] is not null)],
            Certificates = startup.Certificates,
            ClientUrls = IsComputed(startup["advertise-client-urls"]) ? null : startup["advertise-client-urls"],
        };

        string Require(string flag) =>
            startup[flag] ?? throw EtcdConfigIncomplete(node, unit, startup.ConfigFile, flag);
    }

    // What is left of a shell's substitutions and of systemd's specifiers.
    private static bool IsComputed(string? value) => value.AsSpan().ContainsAny('$', '`', '%');

    /// <error>etcd is started with a setting that a recovery cannot work with.</error>
    private static DrException EtcdConfigUnsupported(INode node, string unit, string found, string remedy) =>
        DrException.Of(DrErrorKind.Precondition, node.Name, $"Reading how {unit} starts etcd", found, remedy);

    /// <error>etcd's configuration lacks a setting that a restored member needs.</error>
    private static DrException EtcdConfigIncomplete(INode node, string unit, string? file, string flag)
    {
        var name = EtcdCommandLine.VariableOf(flag);
        return DrException.Of(
            DrErrorKind.Precondition,
            node.Name,
            $"Reading how {unit} starts etcd",
            file is null ? $"neither its unit nor its environment files set {name}" : $"{file} does not set {flag}",
            "Set it there: a restored member needs its name, data directory and peer URLs.");
    }
}
