using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>What the units, jobs and configuration files of a node name, beyond the paths of its roles.</summary>
/// <param name="Paths">The files and folders that are archived for this reason.</param>
/// <param name="Folders">In format 1, the folders that must exist, each after those above it.</param>
/// <param name="Programs">The programs of no package. They are not archived.</param>
/// <param name="Libraries">The libraries that PostgreSQL preloads.</param>
internal sealed partial record NodeReferences(
    IReadOnlyList<ConfigurationPath> Paths,
    IReadOnlyList<NeededFolder> Folders,
    IReadOnlyList<string> Programs,
    IReadOnlyList<string> Libraries)
{
    /// <summary>The purpose of a path begins with this, and goes on with the file that names it.</summary>
    public const string NamedIn = "named in ";

    /// <summary>The paths that some files name.</summary>
    public IEnumerable<string> NamedBy(PathPatterns files) => Paths
        .Where(one => one.Purpose.StartsWith(NamedIn, StringComparison.Ordinal))
        .Where(one => files.Include(one.Purpose[NamedIn.Length..])).Select(one => one.Path);

    // What does not outlive a boot, and what belongs to one installation of the system.
    private static readonly PathPatterns s_never = new([
        "/proc", "/sys", "/dev", "/run", "/tmp", "/boot", "/var/run", "/var/lock", "/var/tmp", "/var/lib/zabbixdr",
        "/var/lib/dpkg", "/var/lib/rpm", "/etc/passwd*", "/etc/*shadow*", "/etc/group*", "/etc/sudoers", "/etc/pam.d",
        "/etc/machine-id", "/etc/hostname", "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/localtime",
        "/etc/*-release", "/etc/debian_version", "/etc/crypttab", "/etc/mtab", "/etc/lvm", "/etc/mdadm*",
        "/etc/network", "/etc/netplan", "/etc/NetworkManager", "/etc/sysconfig/network*", "/etc/default/grub*",
        "/etc/ssh/ssh_host_*", "/etc/ld.so.*", "/etc/alternatives", "/etc/init.d", "/etc/pki/ca-trust/extracted",
        "/etc/ssl/certs/ca-certificates.crt", "/root/.ssh", "/root/.gnupg", "/home/*/.ssh", "/var/lib/private",
        "/var/log/private", "/var/cache/private", "/var/lib/sss", "/var/cache/nscd", "/var/db/nscd",
    ]);

    /// <summary>The private keys that are left out because the archive is not encrypted; null in older ones.</summary>
    public IReadOnlyList<string>? KeysLeftOut { get; init; }

    /// <summary>No references.</summary>
    public static NodeReferences None { get; } = new([], [], [], []);

    /// <summary>Whether a path may be archived and restored because a file names it.</summary>
    public static bool Permits(string path) =>
        Plain().IsMatch(path) && !IsOfHost(path) && !Shared().IsMatch(path) && !SystemProgram().IsMatch(path);

    /// <summary>Whether a link or a folder may be archived and restored without the content behind it.</summary>
    public static bool PermitsAlone(ManifestEntry entry) => entry.Type switch
    {
        ManifestEntryType.Directory => Permits(entry.Path),
        ManifestEntryType.SymbolicLink => Plain().IsMatch(entry.Path) && !IsOfHost(entry.Path)
            && !SystemLink().IsMatch(entry.Path) && !IsOfHost(entry.Target ?? ""),
        _ => false,
    };

    /// <summary>Whether a path belongs to one boot or one installation of the system.</summary>
    public static bool IsOfHost(string path) => s_never.Include(path);

    /// <summary>Some paths, and the files that lead to them. These tell which service uses them.</summary>
    public IReadOnlyList<string> WithOrigins(IEnumerable<string> paths)
    {
        var all = paths.ToList();
        var reached = all.Concat(all.SelectMany(UnixPath.Ancestors)).ToHashSet(StringComparer.Ordinal);
        var origins = Paths.Where(one => one.Purpose.StartsWith(NamedIn, StringComparison.Ordinal))
            .Where(one => reached.Contains(one.Path))
            .Select(one => one.Purpose[NamedIn.Length..]).Except(all).ToList();
        return origins.Count == 0 ? all : WithOrigins([.. all, .. origins]);
    }

    /// <summary>Whether what was read from a manifest has all its parts.</summary>
    public bool IsWhole() => this is { Paths: not null, Folders: not null, Programs: not null, Libraries: not null }
        && Paths.All(path => path is { Path: not null, Purpose: not null })
        && Folders.All(folder => folder is { Path: not null, Owner: not null, Group: not null, Mode: not null })
        && Programs.Concat(Libraries).Concat(KeysLeftOut ?? []).All(name => name is not null);

    [GeneratedRegex(@"\A(/(?!\.\.?(/|\z))[^/*?\[\\\p{Cc}]+)+\z")]
    private static partial Regex Plain();

    // The links of merged /usr, and those that enable a unit: a rebuild decides what starts, and when.
    [GeneratedRegex(@"\A(/usr)?/(s?bin|lib\w*)\z|\.(wants|requires)/")]
    private static partial Regex SystemLink();

    // Zabbix's manual puts the trap receiver, a Perl script, into /usr/bin.
    [GeneratedRegex(@"\A(/usr)?/s?bin(?!.*\.(pl|py|sh)\z)(/|\z)")]
    private static partial Regex SystemProgram();

    // The folders that every system has, and that many programs share.
    [GeneratedRegex(
        @"\A(/(etc|home|root|opt|srv|mnt|media)|/usr(/local)?(/(s?bin|lib(64|exec)?|share|etc))?"
        + @"|/var(/(lib|log|spool|cache))?"
        + @"|/etc/(ssh|default|sysconfig|systemd(/system)?|(ssl|pki(/tls)?)(/certs)?))\z")]
    private static partial Regex Shared();
}
