using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.EtcdQuorum;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// What the names in double braces stand for in the templates. A value is a list of words. It is empty where the
/// deployment has no such thing, and null where it is not known. The name of a condition is a clause, because the
/// manual prints it in a sentence.
/// </summary>
/// <param name="Facts">The deployment.</param>
internal sealed record RunbookValues(RunbookFacts Facts)
{
    private static readonly string[] s_onPath = ["/bin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin"];
    private static readonly string[] s_onceOnly =
        ["initial-cluster", "initial-cluster-state", "force-new-cluster", "snapshot-count"];

    /// <summary>The site that is lost; null if the page is not about one site, and any host may be lost.</summary>
    public string? Site { get; init; }

    /// <summary>Whether the page is about the loss of any host but those of the database.</summary>
    public bool KeepsDatabase { get; init; }

    /// <summary>What follows the names of lost hosts above a block of commands.</summary>
    public string LostNote { get; init; } = "";

    /// <summary>The host on which a command is typed; null outside of commands.</summary>
    public RunbookHost? Host { get; init; }

    private DrTopology Topology => Facts.Topology;

    private IEnumerable<RunbookHost> Lost => Facts.Hosts.Where(host => Site is null || host.Node.Site == Site)
        .Where(host => !KeepsDatabase || !host.Is(NodeRole.Postgres));

    private IEnumerable<RunbookHost> Members => Facts.Hosts.Where(host => host.Is(NodeRole.Etcd));

    private bool LosesQuorum => Site is not null && Members.Any() && SiteLossPlan.TakesQuorum(Topology, Site);

    private IEnumerable<string> PatroniUsers => Facts.Hosts.Select(host => host.Patroni?.EtcdUser).OfType<string>();

    private IEnumerable<RepositorySettings> Repositories => Topology.PgBackRest?.Repositories ?? [];

    /// <summary>A group of hosts; null if the name is none.</summary>
    public IEnumerable<RunbookHost>? Hosts(string name) => name.Split(' ') switch
    {
        ["hosts"] => Facts.Hosts,
        ["etcd", "hosts"] => Members,
        ["database", "hosts"] => Facts.Hosts.Where(host => host.Is(NodeRole.Postgres)),
        ["Zabbix", "hosts"] => Facts.Hosts.Where(host => host.Is(NodeRole.ZabbixServer)),
        ["repository", "host"] => Facts.Hosts.Where(host => host.Node.Name == Topology.PgBackRest?.Repository.Host),
        ["reader", "of", "the", "repository"] => Hosts("repository host")!.Concat(Hosts("database hosts")!).Take(1),
        ["lost", .. var rest] => Hosts(string.Join(' ', rest))?.Intersect(Lost),
        ["surviving", .. var rest] => Hosts(string.Join(' ', rest))?.Except(Lost),
        ["first", "of", "the", .. var rest] => Hosts(string.Join(' ', rest))?.Take(1),
        ["other", .. var rest] => Hosts(string.Join(' ', rest))?.Skip(1),

        // force-new-cluster also drops the other members that have survived.
        ["missing", "etcd", "hosts"] => Members.Except(Members.Except(Lost).Take(LosesQuorum ? 1 : int.MaxValue)),
        _ => null,
    };

    /// <summary>A value.</summary>
    /// <exception cref="ArgumentException">There is no such name.</exception>
    public IReadOnlyList<string>? Of(string name) => name switch
    {
        _ when Hosts(name) is { } hosts => [.. hosts.Select(host => host.Node.Name)],
        "addresses of the lost hosts" => [.. Lost.Select(host => host.Node.Address)],
        "surviving frontends" => Optional([.. Topology.Sites.Where(site => site.Name != Site)
            .Select(site => site.Frontend?.ToString())]),
        "etcd loses its quorum" => When(LosesQuorum),
        "etcd has users" => When(Topology.Etcd?.User is not null || PatroniUsers.Any()),
        "a member of etcd survives" => When(Members.Except(Lost).Any()),
        "the login to etcd is by certificate" => When(Topology.Etcd is { User: null, CertFile: not null }),
        "the repository has a host" => Of("repository host"),
        "Patroni's etcd user" => [.. PatroniUsers.Where(user => user != "root").Take(1)],
        "Patroni's etcd prefix" => Known(Topology.Patroni is { } patroni ? $"{DcsKeys.Folder(patroni)}/" : null),
        "repositories" => [.. Repositories.Select(RunbookFacts.Describe)],
        "number of the repository" => [.. Repositories.Take(1).Select(one => $"{one.Number}")],
        "stop on a failure" => [EndOfArchive.StopOnFailure],
        "repository paths" =>
            [.. Repositories.Where(one => one.Host is null && one.Type.IsFileSystem()).Select(one => one.Path)],
        "the repository has copies" => When(Topology.Configuration?.InRepository is true),
        "the repository needs keys" => When(Topology.PgBackRest?.Repository.Key is not null),
        "folder of the copies" => [$"{RepositoryFiles.Folder}/archive/{Topology.PgBackRest?.Stanza}"],
        "pgbackrest without configuration" => WithoutConfiguration(Topology.PgBackRest!.Repository),
        "place of the archives" => [Facts.Archives],
        "the archives are encrypted" => When(Topology.Configuration?.Key is not null),
        _ => OfHost(name, Host ?? throw new ArgumentException($"There is no value '{name}'.", nameof(name))),
    };

    private IReadOnlyList<string>? OfHost(string name, RunbookHost host) => name switch
    {
        "host" => [host.Node.Name],
        "units" => host.Paths is { } paths ? Optional([.. host.Node.Roles.Select(paths.UnitOf)]) : null,
        "boot units" => OfHost("units", host)?.Select(BootUnit).ToList(),
        "database unit" => Known(host.Paths?.DatabaseUnit),
        "database boot unit" => OfHost("database unit", host)?.Select(BootUnit).ToList(),
        "other units" => host.Paths is null ? null : host.OtherUnits,
        "etcd unit" => Known(host.Paths?.EtcdUnit),
        "Patroni unit" => Known(host.Paths?.PatroniUnit),
        "Zabbix unit" => Known(host.Paths?.ZabbixServerUnit),
        "zabbix_server" => Known("zabbix_server", "-c", host.Paths?.ZabbixServerConfigFile),
        "patronictl" => Known("patronictl", "-c", host.PatroniPath),
        "Patroni member" => [host.Patroni?.Name ?? host.Node.Name],
        "PostgreSQL's user" => Known(Topology.Postgres?.User),
        "data directory" => Known(DataDirectory(host)),
        "config_dir" => Optional(host.PostgresConfigDirectory ?? host.Paths?.PostgresConfigDirectory),
        "pg_ctl" => host.Paths?.PostgresBinDirectory is { } programs
            ? As(Topology.Postgres?.User, $"{programs}/pg_ctl", "-D", DataDirectory(host))
            : null,
        "psql" => Topology.Postgres is { } postgres ? As(postgres.User, new Psql(postgres).ByHand) : null,
        "pgbackrest" => Topology.PgBackRest is { } settings ? PgBackRest(settings, host) : null,
        "archive-get" => Topology.PgBackRest is { } settings ? [ArchiveGet(settings)] : null,
        _ => host.Etcd is { } etcd ? OfMember(name, etcd) : null,
    };

    private string[]? OfMember(string name, EtcdMemberConfig etcd) => name switch
    {
        "etcd member" => [etcd.Name],
        "etcd's user" => [etcd.User],
        "etcd data directory" => [etcd.DataDirectory],
        "etcd WAL directory" => Optional(etcd.WalDirectory),
        "etcd configuration file" or "etcd has a configuration file" => Optional(etcd.ConfigFile),
        "etcd program directory" => Optional(etcd.Program.LastIndexOf('/') is > 0 and var end
            && !s_onPath.Contains(etcd.Program[..end]) ? etcd.Program[..end] : null),
        "etcd CA file" => Optional(etcd.Certificates.CaFile),
        "etcd certificate" => Optional(etcd.Certificates.CertFile),
        "etcd key file" => Optional(etcd.Certificates.KeyFile),
        "peer URL" => [etcd.PeerUrls],
        "client URL" => Known(etcd.ClientUrls),
        "client URLs of the other members" =>
            Joined(Members.Where(one => one != Host).Select(one => one.Etcd?.ClientUrls)),
        "initial cluster" => Joined(Members.Select(one => one.Etcd?.OwnEntry)),
        "discovery turned off" => etcd.ConfigFile is null
            ? [.. etcd.Discovery.Select(flag => $"{EtcdCommandLine.VariableOf(flag)}=")]
            : [.. etcd.Discovery.Select(flag => $"{flag}: null")],

        // etcd does not start if a flag and its variable are both set.
        "ExecStart without these flags" => etcd.CommandLine.Without([.. s_onceOnly, .. etcd.Discovery]) is { } words
            ? ["ExecStart=", $"ExecStart={UnitWords.Join(words)}"]
            : [],
        _ => throw new ArgumentException($"There is no value '{name}'.", nameof(name)),
    };

    // An instance of Debian's is not enabled itself: postgresql.service starts it.
    private static string BootUnit(string unit) => DebianCluster.OfUnit(unit) is null ? unit : "postgresql.service";

    private static string? DataDirectory(RunbookHost host) =>
        host.Patroni?.DataDirectory?.TrimEnd('/') ?? host.Paths?.PostgresDataDirectory;

    private string[]? PgBackRest(PgBackRestSettings settings, RunbookHost host) =>
        As(host.Is(NodeRole.Postgres) ? Topology.Postgres?.User : settings.HostUser, WithStanza(settings));

    private static string[] WithStanza(PgBackRestSettings settings)
    {
        string[] file = settings.ConfigFile is null ? [] : [$"--config={settings.ConfigFile}"];
        return ["pgbackrest", .. file, $"--stanza={settings.Stanza}"];
    }

    private static string ArchiveGet(PgBackRestSettings settings) => RestoreCommands.AsSetting(
        ShellQuoting.Quote([.. WithStanza(settings), "archive-get"]).Replace("%", "%%", StringComparison.Ordinal));

    private static string[]? As(string? user, params string?[] command) =>
        Known(["runuser", "-u", user, "--", .. command]);

    private static string[]? Known(params string?[] words) => words.Contains(null) ? null : Optional(words);

    private static string[] Optional(params string?[] words) => [.. words.OfType<string>()];

    private static string[]? Joined(IEnumerable<string?> parts) =>
        Known([.. parts]) is { } known ? [string.Join(',', known)] : null;

    private static string[] When(bool holds) => holds ? ["yes"] : [];

    private string[] WithoutConfiguration(RepositorySettings repository) =>
    [
        .. PgBackRest(Topology.PgBackRest!, Host!)!.TakeWhile(word => word != "--"), "--", "pgbackrest", "--no-config",
        .. from option in ConfigurationContent.OfRepository(repository with { Number = 1 }, (_, _) => "")
           where option.Value != "" && StorageOptions.IsOfStorage(option.Name["repo1-".Length..])
           select $"--{option.Name}={option.Value}",
    ];
}
