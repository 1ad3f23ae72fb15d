using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Others;

/// <summary>The files of a host that belong to no package, or differ from their package's.</summary>
/// <param name="Sizes">The size of each file, link and folder, without what is below it.</param>
/// <param name="Unlisted">The trees that are too large or too slow to list.</param>
internal sealed record HostScan(IReadOnlyDictionary<string, long> Sizes, IReadOnlyList<string> Unlisted)
{
    private const string Unchanged = ": OK";
    private static readonly string s_script = NodeScript.Read("scan-host.sh");
    private static readonly string s_program = NodeScript.Read("host-files.awk");

    // Password hashes and host keys, also in the history that etckeeper keeps.
    private static readonly string[] s_secret =
    [
        "/etc/*shadow*", "/etc/security/opasswd*", "/etc/.git", "/etc/.hg", "/etc/.bzr", "/etc/_darcs",
        "/etc/ssh/*_key", "/etc/dropbear/*_key",
    ];

    // The system writes these itself. The manifest lists the enabled units, and a rebuild decides which of them start.
    private static readonly string[] s_generated =
    [
        "/etc/alternatives", "/etc/ld.so.cache", "/etc/mtab", "/etc/.pwd.lock", "/etc/.updated", "/etc/.etckeeper",
        "/etc/passwd-", "/etc/group-", "/etc/sub[ug]id-", "/etc/mailcap", "/etc/rc?.d", "/etc/udev/hwdb.bin",
        "/etc/systemd/*/*.wants", "/etc/systemd/*/*.requires", "/etc/pki/ca-trust/extracted", "/etc/ssl/certs/java",
        "/etc/ssl/certs/ca-certificates.crt", "/etc/selinux/*/policy", "/etc/selinux/*/contexts", "/etc/lvm/archive",
        "/etc/lvm/cache", "/etc/apparmor.d/cache", "/etc/console-setup/cached_*", "/opt/containerd",
        "/usr/local/share/powershell/Modules/ZabbixDR",
    ];

    /// <summary>The SHA-256 of each SSH host key.</summary>
    public IReadOnlyList<string> HostKeys { get; init; } = [];

    public string? Installation { get; init; }

    /// <summary>The folders in which administrators put their own files.</summary>
    public static IReadOnlyList<string> Folders { get; } =
        ["/etc", "/var/spool/cron", "/usr/lib/zabbix", "/usr/share/zabbix*", "/var/lib/zabbix", "/usr/local", "/opt"];

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<HostScan> RunAsync(
        ConfigurationSource source, DrTopology topology, IReadOnlyList<string> folders, CancellationToken cancellation)
    {
        const string Anywhere = @".*/(\.zabbixdr[^/]*|ssh_host_[^/]*|__pycache__|\.cache|lost\+found)";
        var mounts = await MountPoint.ReadAsync(source.Node, cancellation).ConfigureAwait(false);
        var storage = mounts.Where(one => one.IsRemote || one.Type is "proc" or "sysfs" or "devtmpfs" or "squashfs")
            .Select(one => one.Path);
        var known = source.Paths.Select(path => path.Path).Concat(source.Excluded);
        var pruned = new PathPatterns([.. s_secret, .. s_generated, .. Backups(topology), .. known]);
        string[] options = [s_program, $"{pruned.Expression}|{Anywhere}", $"|{string.Join('|', storage)}|"];
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. options, .. folders])
        {
            User = source.User,
            TimeLimit = TimeSpan.FromMinutes(3),
            Title = "a script that lists the files that no package has installed",
        };
        var result = await source.Node.RunAsync(command, cancellation).ConfigureAwait(false);
        return Parse(Encoding.UTF8.GetString(result.Bytes).Split('\n'));
    }

    internal static HostScan Parse(string[] lines)
    {
        var unchanged = lines.Where(line => line.EndsWith(Unchanged, StringComparison.Ordinal))
            .Select(line => line[..^Unchanged.Length]).ToHashSet();

        // update-ca-certificates makes the links in its folder. The files there are the administrator's.
        var sizes = lines.Select(line => line.Split(' ', 4))
            .Where(one => one is ["entry", var type, _, var path] && !unchanged.Contains(path)
                && !(type == "l" && UnixPath.IsIn(path, "/etc/ssl/certs")))
            .DistinctBy(one => one[3])
            .ToDictionary(one => one[3], one => one[1] == "f" ? long.Parse(one[2], CultureInfo.InvariantCulture) : 0);
        var byKind = lines.Select(line => line.Split(' ', 2)).ToLookup(one => one[0], one => one[^1]);
        return new(sizes, [.. byKind["unlisted"]])
        {
            HostKeys = [.. byKind["key"]],
            Installation = byKind["born"].FirstOrDefault(),
        };
    }

    // The module may run on this host.
    private static IEnumerable<string> Backups(DrTopology topology) => new[]
    {
        topology.Configuration?.Directory, topology.Configuration?.NodeDirectory, topology.Etcd?.SnapshotDirectory,
        topology.Etcd?.SnapshotNodeDirectory,
    }.Concat((topology.PgBackRest?.Repositories ?? []).Where(one => one.Type.IsFileSystem()).Select(one => one.Path))
        .OfType<string>().Select(path => path.TrimEnd('/')).Where(path => path.StartsWith('/'));
}
