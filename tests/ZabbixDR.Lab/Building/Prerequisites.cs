using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>
/// What the lab needs of this machine, fetched where it is missing: installed, or only unpacked where that is enough.
/// </summary>
internal static class Prerequisites
{
    private static readonly (string Program, string Package, string Reason)[] Installed =
    [
        ("ip", "iproute2", "makes the lab's network"),
        ("sysctl", "procps", "lets its router forward"),
        ("nsenter", "util-linux", "enters its namespaces"),
        ("ssh-keygen", "openssh-client", "makes the hosts' and the operator's keys"),
        ("wget", "wget", "downloads for debootstrap"),
        (DebianArchive.Keyring, "debian-archive-keyring", "verifies the hosts' packages"),
    ];

    private static readonly (string Program, string Package, string Reason)[] InstalledForS3 =
        [("curl", "curl", "makes the buckets")];

    private static readonly (string Program, string Package, string Reason)[] InstalledForGuests =
        [("mkfs.ext4", "e2fsprogs", "makes the disks of guests")];

    private static readonly (string Program, string Package, string Reason)[] InstalledForEdge =
        [("nsupdate", "bind9-dnsutils", "changes what the lab's name servers answer")];

    private const string S3Package = "minio-server=2025.01.20.14.49.07";

    private static readonly string[] UnpackedPackages = ["debootstrap", "systemd-container", "libsystemd-shared"];

    private static readonly string[] OlderPackages =
    [
        "postgresql-15", "pgbackrest", "etcd-server", "zabbix-server-pgsql",
        "libicu72", "libldap-2.5-0", "libevent-2.1-7",
    ];

    // A host's systemd and its services hold about five; the kernel's 128 are enough for three labs, and a systemd that
    // gets none ends without a word. The setting stays until the next boot: another lab may live by it.
    private const string InotifyInstances = "/proc/sys/fs/inotify/max_user_instances";
    private const int InotifyInstancesNeeded = 1024;

    private static readonly TimeSpan AptLimit = TimeSpan.FromMinutes(5);

    private static string Unpacked => Path.Combine(LabHome.Tools, "root");

    private static string Downloads => Path.Combine(LabHome.Tools, "packages");

    public static string Nspawn => FindOnPath("systemd-nspawn") ?? Path.Combine(Unpacked, "usr/bin/systemd-nspawn");

    /// <summary>An unpacked systemd-nspawn needs the library that was unpacked with it.</summary>
    public static IReadOnlyDictionary<string, string> NspawnVariables => FindOnPath("systemd-nspawn") is not null
        ? new Dictionary<string, string>()
        : new Dictionary<string, string>
        {
            ["LD_LIBRARY_PATH"] =
                $"{Unpacked}/usr/lib/x86_64-linux-gnu/systemd:{Unpacked}/lib/x86_64-linux-gnu/systemd",
        };

    public static string Debootstrap => FindOnPath("debootstrap") ?? Path.Combine(Unpacked, "usr/sbin/debootstrap");

    public static string DebootstrapFolder =>
        FindOnPath("debootstrap") is null ? Path.Combine(Unpacked, "usr/share/debootstrap") : "/usr/share/debootstrap";

    public static string S3Server => Path.Combine(LabHome.Tools, "minio", "bin", "minio");

    /// <summary>What only labs with an object store need.</summary>
    public static async Task EnsureS3Async(Phases phases, CancellationToken cancellation)
    {
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        await InstallAsync(InstalledForS3, phases, cancellation);
        if (File.Exists(S3Server)) return;
        await FetchFromCondaAsync(S3Package, Path.Combine(LabHome.Tools, "minio"), [], phases, cancellation);
    }

    public static async Task FetchFromCondaAsync(
        string package, string folder, string[] options, Phases phases, CancellationToken cancellation)
    {
        var micromamba = FindOnPath("micromamba")
            ?? throw new LabException($"the lab takes {package} from conda-forge: install micromamba");
        await Files.RemoveAsync(folder, cancellation);
        string[] argv = [micromamba, "create", "-y", "-q", "-p", folder, .. options, "-c", "conda-forge", package];
        var create = new ExternalCommand(argv) { Limit = AptLimit };
        await phases.RunAsync($"fetching {package} from conda-forge", () => create.RunCheckedAsync(cancellation));
    }

    /// <summary>What only labs with an NFS server need.</summary>
    /// <returns>The root tree of the server and its clients.</returns>
    public static async Task<string> EnsureNfsAsync(Phases phases, CancellationToken cancellation)
    {
        using (await LabLock.TakeAsync("prerequisites", AptLimit, cancellation))
            await InstallAsync(InstalledForGuests, phases, cancellation);
        return await RootTree.EnsureAsync(Generation.WithNfs, phases, cancellation);
    }

    /// <summary>What only labs with a data disk need.</summary>
    public static async Task EnsureXfsAsync(Phases phases, CancellationToken cancellation)
    {
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        await InstallAsync([("mkfs.xfs", "xfsprogs", "makes a disk with reflinks")], phases, cancellation);
    }

    /// <summary>What only the test of the report needs.</summary>
    public static async Task EnsureBrowserAsync(Phases phases, CancellationToken cancellation)
    {
        // Ubuntu has Chromium only as a snap. Without a browser, the test is skipped.
        if (Distribution.Here.Id != "debian") return;
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        await InstallAsync([("chromium", "chromium", "shows the report")], phases, cancellation);
    }

    /// <summary>What only labs with an edge need.</summary>
    public static async Task EnsureEdgeAsync(Phases phases, CancellationToken cancellation)
    {
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        await InstallAsync(InstalledForEdge, phases, cancellation);
    }

    /// <summary>What only the matrix needs: Debian 12's older builds of the services.</summary>
    /// <returns>The folder that they are unpacked in.</returns>
    public static async Task<string> EnsureOlderProgramsAsync(Phases phases, CancellationToken cancellation)
    {
        var folder = Path.Combine(LabHome.Tools, "debian12");
        if (Directory.Exists(folder)) return folder;
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        if (Directory.Exists(folder)) return folder;
        await phases.RunAsync("unpacking Debian 12's services (not installed)", async () =>
        {
            await (Distribution.Here is ("debian", "12")
                ? DownloadAsync(OlderPackages, cancellation)
                : DebianArchive.DownloadAsync("bookworm", OlderPackages, Downloads, cancellation));
            await UnpackDownloadsAsync(folder + ".part", cancellation);
            await Files.RemoveAsync($"{folder}.part/usr/lib/postgresql/15/lib/bitcode", cancellation);
            await Files.RemoveAsync($"{folder}.part/usr/share/zabbix-server-pgsql", cancellation);
            Directory.Move(folder + ".part", folder);
        });
        return folder;
    }

    public static async Task EnsureAsync(Phases phases, CancellationToken cancellation)
    {
        await Cgroup.EnsureMountedAsync(cancellation);
        using var held = await LabLock.TakeAsync("prerequisites", AptLimit, cancellation);
        await InstallAsync(Installed, phases, cancellation);
        if (int.Parse(
            await File.ReadAllTextAsync(InotifyInstances, cancellation),
            CultureInfo.InvariantCulture) < InotifyInstancesNeeded)
        {
            await phases.RunAsync(
                $"raising fs.inotify.max_user_instances to {InotifyInstancesNeeded}, for the systemd of each host",
                () =>
                    File.WriteAllTextAsync(InotifyInstances, $"{InotifyInstancesNeeded}\n", cancellation));
        }

        if (File.Exists(Nspawn) && File.Exists(Debootstrap)) return;
        await phases.RunAsync("unpacking debootstrap and systemd-nspawn (not installed)", async () =>
        {
            await DownloadAsync(UnpackedPackages, cancellation);
            await UnpackDownloadsAsync(Unpacked, cancellation);
        });
    }

    private static async Task InstallAsync(
        IEnumerable<(string Program, string Package, string Reason)> programs,
        Phases phases,
        CancellationToken cancellation)
    {
        foreach (var (program, package, reason) in programs.Where(needed => FindOnPath(needed.Program) is null))
        {
            await phases.RunAsync($"installing {package}, which {reason}", () =>
                AptAsync(cancellation, "apt-get", "-qq", "-y", "--no-install-recommends", "install", package));
        }
    }

    private static async Task DownloadAsync(string[] names, CancellationToken cancellation)
    {
        await Files.RemoveAsync(Downloads, cancellation);
        Directory.CreateDirectory(Downloads);
        await AptAsync(cancellation, ["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", .. names]);
    }

    private static async Task UnpackDownloadsAsync(string folder, CancellationToken cancellation)
    {
        await Files.RemoveAsync(folder, cancellation);
        Directory.CreateDirectory(folder);
        foreach (var package in Directory.EnumerateFiles(Downloads, "*.deb"))
            await new ExternalCommand("dpkg-deb", "--extract", package, folder).RunCheckedAsync(cancellation);
    }

    /// <summary>Runs apt, and once more after an update: a new machine has no package lists.</summary>
    private static async Task AptAsync(CancellationToken cancellation, params IReadOnlyList<string> argv)
    {
        var apt = new ExternalCommand(argv)
        {
            Limit = AptLimit,
            WorkingDirectory = Directory.Exists(Downloads) ? Downloads : null,
            Variables = new Dictionary<string, string> { ["DEBIAN_FRONTEND"] = "noninteractive" },
        };
        if ((await apt.RunAsync(cancellation)).Succeeded) return;
        await new ExternalCommand("apt-get", "-qq", "update") { Limit = AptLimit }.RunCheckedAsync(cancellation);
        await apt.RunCheckedAsync(cancellation);
    }

    /// <summary>On Debian, su keeps the user's PATH. The lab and dpkg need programs that are not on it.</summary>
    public static string WithSystemFolders(string? path) =>
        string.Join(':', (path ?? "/usr/bin:/bin").Split(':').Union(["/usr/sbin", "/sbin"]));

    /// <summary>The file of a program; null if there is none. A full path is taken as it is.</summary>
    public static string? FindOnPath(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Select(folder => Path.Combine(folder, program))
        .FirstOrDefault(File.Exists);
}
