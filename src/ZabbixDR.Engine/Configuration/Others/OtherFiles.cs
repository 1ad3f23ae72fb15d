using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Configuration.Others;

/// <summary>A path that the archive lacks, although the administrator has put it on the host.</summary>
internal sealed record LeftOutPath(string Path, string Reason, bool CanInclude = true);

/// <summary>Files of the node's former host that are only in the archive with this file name.</summary>
internal sealed record FormerFiles(string Archive, IReadOnlyList<string> Paths);

/// <summary>
/// What the administrator has put on a host beyond the files of its services. A rebuild only lists these files.
/// </summary>
/// <param name="Entries">The files with the folders above them. In the archive, they follow the node's own.</param>
/// <param name="LeftOut">What did not fit, or needs consent.</param>
internal sealed record OtherFiles(IReadOnlyList<ManifestEntry> Entries, IReadOnlyList<LeftOutPath> LeftOut)
{
    private static readonly PathPatterns s_ofHost = new([
        "/etc/machine-info", "/etc/mailname", "/etc/timezone", "/etc/adjtime", "/etc/cloud", "/etc/rhsm",
        "/etc/pki/consumer", "/etc/pki/entitlement*", "/etc/pki/product*", "/etc/ssl/*/ssl-cert-snakeoil.*",
        "/etc/hosts*", "/etc/systemd/network*", "/etc/systemd/resolved.conf*", "/etc/resolv*", "/etc/dhcp*",
        "/etc/iproute2", "/etc/wireguard", "/etc/ufw", "/etc/iptables", "/etc/nftables*", "/etc/sysconfig/*tables*",
        "/etc/default/ufw", "/etc/default/networking", "/etc/udev/rules.d/*net*", "/etc/fstab*", "/etc/auto.*",
        "/etc/systemd/system/*mount", "/etc/systemd/system/*.swap", "/etc/iscsi", "/etc/nvme", "/etc/multipath*",
        "/etc/zfs", "/etc/grub*", "/etc/kernel", "/etc/sysconfig/kernel", "/etc/dracut*", "/etc/initramfs-tools",
        "/etc/sub[ug]id", "/etc/ssh", "/etc/systemd/system/ssh*", "/etc/default/ssh", "/etc/sysconfig/sshd",
        "/etc/sudo*", "/etc/security", "/etc/login.defs", "/etc/shells", "/etc/nologin", "/etc/sssd", "/etc/krb5*",
        "/etc/nslcd.conf", "/etc/authselect", "/etc/crypto-policies", "/etc/selinux/config",
        "/etc/systemd/system/*[nN]etwork*", "/etc/systemd/system/*resolve*", "/etc/systemd/system/*logind*",
        "/etc/dropbear",
    ]);

    private static readonly PathPatterns s_ofHardware = new(["/etc/udev", "/etc/modprobe.d"]);

    // No reference is followed into these, but what an administrator adds there works on any host.
    private static readonly PathPatterns s_portable = new(["/etc/init.d", "/etc/ld.so.conf*"]);

    public IReadOnlyList<FormerFiles> Former { get; init; } = [];

    /// <summary>
    /// The birth time of /etc/machine-id. A reinstalled virtual machine gets its old ID again (machine-id(5)).
    /// </summary>
    public string? Installation { get; init; }

    /// <summary>Whoever unpacks a node's own folder onto a new host must not get the old host's accounts.</summary>
    public static string FolderOf(string node) => $"{node}+other";

    /// <summary>Whether a new host has its own version of a path: of its identity, network, disks or logins.</summary>
    public static bool IsOfNewHost(string path) => s_ofHost.Include(path) || s_ofHardware.Include(path);

    /// <summary>Whether an entry is part of a host's identity, network, disks or logins.</summary>
    public static bool IsOfHost(ManifestEntry entry) => s_ofHost.Include(entry.Path)
        || (NodeReferences.IsOfHost(entry.Path) && !s_portable.Include(entry.Path))
        || (entry.Target is not null && HostScan.Folders.Contains(entry.Path));

    /// <summary>The entries that a node lacks, or has in another state. An existing folder is the node's own.</summary>
    /// <exception cref="DrException">Those of <see cref="LiveConfiguration"/>.</exception>
    public static async Task<IReadOnlyList<(ManifestEntry Archived, ManifestEntry? Live)>> FindDifferentAsync(
        INode node, IReadOnlyList<ManifestEntry> entries, CancellationToken cancellation)
    {
        var live = await LiveConfiguration.StatAsync(node, entries.Select(entry => entry.Path), cancellation)
            .ConfigureAwait(false);
        return
        [
            .. from entry in entries
               let now = live.GetValueOrDefault(entry.Path)
               where now is null
                   || (entry.Type != ManifestEntryType.Directory && EntryDifference.Between(entry, now).Count > 0)
               select (entry, now),
        ];
    }

    public static CmdletCall Restore(string node, string archive) =>
        new CmdletCall("Restore-DrConfiguration").With("Node", node).With("OtherFile").With("ArchivePath", archive);

    /// <summary>Whether what was read from a manifest has all its parts.</summary>
    public bool IsWhole() => Entries is not null
        && LeftOut?.All(one => one is { Path: not null, Reason: not null }) is true
        && Former?.All(one => one is { Archive: not null, Paths: not null }) is true;
}
