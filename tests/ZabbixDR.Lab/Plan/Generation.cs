namespace ZabbixDR.Lab;

/// <summary>
/// All that differs between the systems that a lab host can run. What a Debian release does not look like by itself
/// lies in generations/NAME: reshape.sh, which changes its root tree, and the files that it uses.
/// </summary>
/// <param name="Name">The release's code name, as the package archive spells it; of a reshaped one, its own.</param>
/// <param name="PostgresVersion">The PostgreSQL major version that it packages.</param>
/// <param name="ExtraPackages">Packages that only this release has.</param>
public sealed record Generation(string Name, int PostgresVersion, params string[] ExtraPackages)
{
    public static IReadOnlyList<Generation> All { get; } =
    [
        new("bookworm", 15),
        new("trixie", 17),
        new("forky", 18),
        new("experimental", 19, "libpq5/experimental") { Release = "forky", ExtraSuite = "experimental" },
        new("rocky9", 17, "python3-systemd") { Release = "trixie", Shapes = ["rocky9"], Paths = HostPaths.OfRocky(17) },
        new("reference", 17, "python3-systemd", "postgresql-17-timescaledb", "pgbouncer", "nftables", "xz-utils")
        {
            Release = "trixie",
            Shapes = ["reference", "rocky9"],
            Paths = HostPaths.OfReference(17),
        },
        new("colocated", 17, "pgbouncer", "keepalived", "locales")
        {
            Release = "trixie",
            Shapes = ["colocated"],
            Paths = HostPaths.OfColocated(17),
        },
        new("single", 17) { SingleOn = "trixie" },
        new("single-experimental", 19) { SingleOn = "experimental" },
        new("single-rocky9", 17) { SingleOn = "rocky9", Paths = HostPaths.OfRocky(17) },
        new("single-split", 17) { SingleOn = "rocky9", Paths = HostPaths.OfRocky(17), IsSplit = true },
        new("single-split-debian", 17) { SingleOn = "trixie", IsSplit = true },
        new("single-old", 17)
        {
            Release = "trixie",
            SingleOn = "single-old",
            Paths = HostPaths.OfDebian(17) with { PostgresData = "/data/postgresql/17/main" },
        },
    ];

    public static Generation Default => Find("trixie");

    /// <summary>The deployment that the public guide builds, with backups set up by hand.</summary>
    public static Generation Reference => Find("reference");

    /// <summary>Three hosts that each run PostgreSQL, etcd, PgBouncer, HAProxy and keepalived; asynchronous.</summary>
    public static Generation Colocated => Find("colocated");

    /// <summary>One host with Debian's packages of Zabbix and PostgreSQL.</summary>
    public static Generation SingleServer => Find("single");

    /// <summary>A single server with a frontend, scripts and jobs. Its root tree is a minimal Debian.</summary>
    public static Generation OldServer => Find("single-old");

    /// <summary>The single servers that are as their released packages install them.</summary>
    public static IEnumerable<Generation> PlainServers =>
        All.Where(one => one is { IsSingle: true, IsOld: false, OfTree.ExtraSuite: null });

    /// <summary>The default one, with an NFS server, a kernel that has an NFS client, and SELinux.</summary>
    internal static Generation WithNfs { get; } = new(
        "nfs", 17, "nfs-ganesha", "nfs-ganesha-vfs", "nfs-common", "kmod", "user-mode-linux",
        "selinux-policy-default", "policycoreutils", "selinux-utils")
    {
        Release = "trixie",
        Shapes = ["nfs"],
    };

    public bool IsReference => this == Reference;

    public bool IsColocated => this == Colocated;

    public bool IsOld => this == OldServer;

    /// <summary>One host with Zabbix and a plain PostgreSQL, as the packages install them.</summary>
    public bool IsSingle => SingleOn is not null;

    /// <summary>Whether that single server has a host of its own, and Zabbix another.</summary>
    public bool IsSplit { get; private init; }

    /// <summary>Whether only tests with its trait run on it. The others name hosts that it lacks.</summary>
    public bool HasOwnTests => IsColocated || IsSingle;

    /// <summary>The generation whose root tree its hosts stand on.</summary>
    public Generation OfTree => SingleOn is null ? this : Find(SingleOn);

    /// <summary>The folders of generations/ that change its root tree, in their order.</summary>
    public IReadOnlyList<string> Shapes { get; init; } = [];

    /// <summary>The folders of hosts/ whose files add to those that all labs have, or replace them.</summary>
    public IReadOnlyList<string> Kinds => this switch
    {
        { IsColocated: true } => ["debian", Name],
        { IsOld: true } => [],
        { IsSingle: true } => [.. OfTree.Kinds],
        { Shapes: [] } => ["debian"],
        _ => [Name],
    };

    public int PostgresPort => IsReference || IsColocated || IsSingle ? 5432 : 5433;

    /// <summary>The schema of Zabbix's tables.</summary>
    public string ZabbixSchema => IsReference || IsColocated || IsSingle ? "public" : "zbx";

    /// <summary>The Debian release that its packages come from.</summary>
    public string Release { get; init; } = Name;

    /// <summary>A second suite of Debian, for the packages that its release lacks.</summary>
    public string? ExtraSuite { get; private init; }

    /// <summary>Where things lie on its hosts.</summary>
    public HostPaths Paths { get; init; } = HostPaths.OfDebian(PostgresVersion);

    private string? SingleOn { get; init; }

    public static Generation Find(string name) => All.FirstOrDefault(generation => generation.Name == name)
        ?? throw new LabException(
            $"no generation '{name}'; known are {string.Join(", ", All.Select(generation => generation.Name))}");

    /// <summary>What debootstrap installs: enough for a host that boots.</summary>
    public static IReadOnlyList<string> BasePackages { get; } =
        ["ca-certificates", "systemd", "systemd-sysv", "dbus", "iproute2", "procps"];

    /// <summary>What apt installs: the deployment's programs, then what tests use to judge it independently.</summary>
    public IReadOnlyList<string> Packages => IsOld ? ["openssh-server", "sudo"] :
    [
        "etcd-server", "patroni", "python3-etcd", $"postgresql-{PostgresVersion}", "pgbackrest", "zabbix-server-pgsql",
        "php-fpm", "php-pgsql", "zabbix-frontend-php", "nginx", "haproxy", "zabbix-agent", "bind9", "bind9-dnsutils",
        "openssh-server", "openssh-client", "sudo", "cron", "tcsh", "fish",
        "etcd-client", "curl", "faketime", "iputils-ping", "jq", "python3", "rsync", "tar", "zstd", "bindfs",
        .. ExtraPackages,
    ];
}
