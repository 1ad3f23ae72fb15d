namespace ZabbixDR.Lab;

/// <summary>
/// The root tree that all hosts of a generation share: debootstrap, then the deployment's packages. It is built once,
/// under another name until it is whole, and never changed afterwards.
/// </summary>
internal sealed class RootTree(Generation generation, string tree, CancellationToken cancellation)
{
    // What changes in this file's own steps shall make a new tree.
    private const string Revision = "1";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    private static readonly string[] Users = ["zabbixdr", "nosudo"];

    // Each host brings its own.
    private static readonly string[] UnwantedFiles =
    [
        "usr/sbin/policy-rc.d",
        "etc/resolv.conf",
        "etc/machine-id",
    ];

    // Enabled by their packages; a host's setup enables the one that it runs.
    private static readonly string[] RoleUnits = ["etcd", "patroni", "postgresql", "zabbix-server", .. Edge.Units];

    // Its package refuses to be installed beside the server. Both run well on one host.
    private const string UnpackProxy =
        """
        cd /var/cache/apt/archives
        apt-get -q download zabbix-proxy-sqlite3
        dpkg-deb --fsys-tarfile zabbix-proxy-sqlite3_*.deb | tar --extract --keep-directory-symlink --directory=/
        """;

    private string Archives => Path.Combine(LabHome.Root, "archives", generation.Name);

    /// <summary>All that a tree depends on.</summary>
    public static IEnumerable<string> Recipe(Generation generation) =>
    [
        Revision, generation.Name, .. Generation.BasePackages, .. generation.Packages, .. MaskedUnits(),
        .. OwnPackages().Select(package => $"{Path.GetFileName(package)} {File.GetLastWriteTimeUtc(package):O}"),
        .. generation.Shapes.SelectMany(shape => LabHome.DescriptionTexts("generations/" + shape)),
        .. generation.IsOld ? LabHome.DescriptionTexts("generations/" + generation.Name) : [],
    ];

    public static async Task<string> EnsureAsync(Generation generation, Phases phases, CancellationToken cancellation)
    {
        var finished = LabHome.Tree(generation);
        using var held = await LabLock.TakeAsync($"tree-{generation.Name}", Limit, cancellation);
        if (Directory.Exists(finished)) return finished;
        var release = generation.Shapes.Count == 0
            ? null
            : await EnsureAsync(Generation.Find(generation.Release), phases, cancellation);

        // Whatever a killed build left running or lying about goes first; what this one starts can
        // be found by the next.
        var group = Cgroup.ForBuild(generation);
        await group.KillAsync(cancellation);
        group.Create();
        group.Enter();
        try
        {
            var part = finished + ".part";
            await Files.RemoveAsync(part, cancellation);
            Directory.CreateDirectory(part);
            var tree = new RootTree(generation, part, cancellation);
            await (release is null
                ? phases.RunAsync($"root tree: debootstrap {generation.Release}", tree.BootstrapAsync)
                : phases.RunAsync($"root tree: a copy of {generation.Release}", () => tree.CopyAsync(release)));
            await phases.RunAsync("root tree: packages of the deployment", tree.InstallAsync);
            foreach (var shape in generation.Shapes)
                await phases.RunAsync($"root tree: the shape of {shape}", () => tree.ReshapeAsync(shape));
            if (generation.IsOld)
                await phases.RunAsync("root tree: package sources", () => tree.ReshapeAsync(generation.Name));
            await phases.RunAsync("root tree: users, units", tree.PrepareAsync);
            Directory.Move(part, finished);
            return finished;
        }
        finally
        {
            Cgroup.Leave();
            await group.KillAsync(cancellation);
        }
    }

    private async Task BootstrapAsync()
    {
        Directory.CreateDirectory(Archives);
        var scripts = Path.Combine(Prerequisites.DebootstrapFolder, "scripts");
        var script = Path.Combine(scripts, generation.Release);
        if (!File.Exists(script)) script = Path.Combine(scripts, "sid");

        // It mounts /proc in the tree: in a namespace of its own, so that a killed build leaves no mount behind.
        await LoggedAsync("debootstrap", new ExternalCommand(
            "unshare", "--mount", "--", Prerequisites.Debootstrap, "--variant=minbase", $"--cache-dir={Archives}",
            $"--include={string.Join(',', Generation.BasePackages)}",
            generation.Release, tree, await DebianArchive.FindAsync(cancellation), script)
        {
            Variables = new Dictionary<string, string> { ["DEBOOTSTRAP_DIR"] = Prerequisites.DebootstrapFolder },
        });
    }

    private async Task CopyAsync(string release)
    {
        Directory.CreateDirectory(Archives);
        await Files.CopyAsync(release + "/.", tree, cancellation);

        // They come again, with the home folders of the new shape.
        foreach (var user in Users) await InTree("userdel", "--remove", user).RunCheckedAsync(cancellation);
    }

    private async Task InstallAsync()
    {
        File.Copy("/etc/resolv.conf", In("etc/resolv.conf"), overwrite: true);
        await File.WriteAllLinesAsync(In("etc/apt/apt.conf.d/machine"), await MachineAptSettingsAsync(), cancellation);

        // No service starts in the tree, and the PostgreSQL package makes no cluster.
        await File.WriteAllTextAsync(In("usr/sbin/policy-rc.d"), "#!/bin/sh\nexit 101\n", cancellation);
        File.SetUnixFileMode(In("usr/sbin/policy-rc.d"), (UnixFileMode)0b111_101_101);
        if (!generation.IsOld)
        {
            Directory.CreateDirectory(In("etc/postgresql-common"));
            await File.WriteAllTextAsync(
                In("etc/postgresql-common/createcluster.conf"), "create_main_cluster = false\n", cancellation);
        }

        if (generation.ExtraSuite is { } suite)
        {
            var source = $"deb {await DebianArchive.FindAsync(cancellation)} {suite} main\n";
            await File.AppendAllTextAsync(In("etc/apt/sources.list"), source, cancellation);
        }

        MovePackages(Archives, In("var/cache/apt/archives"));
        try
        {
            await LoggedAsync("apt-update", InTree("apt-get", "-q", "update"));
            await LoggedAsync(
                "apt-install",
                InTree(
                    [
                        "apt-get", "-y", "-q", "--no-install-recommends", "-o", "Dpkg::Options::=--force-unsafe-io",
                        "install", .. generation.Packages,
                    ]));
            if (!generation.IsOld) await InstallOwnPackagesAsync();
            if (!generation.IsOld) await LoggedAsync("unpack-proxy", InTree("sh", "-ec", UnpackProxy));
        }
        finally
        {
            MovePackages(In("var/cache/apt/archives"), Archives);
        }

        // An example; the hosts' own is in /etc/pgbackrest/.
        File.Delete(In("etc/pgbackrest.conf"));
    }

    private async Task InstallOwnPackagesAsync()
    {
        if (OwnPackages().Length == 0) return;
        var folder = Directory.CreateDirectory(In("own")).FullName;
        foreach (var package in OwnPackages()) File.Copy(package, Path.Combine(folder, Path.GetFileName(package)));
        const string Install = "apt-get -y -q --no-install-recommends --allow-downgrades install /own/*.deb";
        await LoggedAsync("own-packages", InTree("sh", "-ec", Install));
        File.Copy(LabHome.Description("releases/link-layout.sh"), Path.Combine(folder, "link-layout.sh"));
        await LoggedAsync("link-layout", InTree("sh", "/own/link-layout.sh"));
        await Files.RemoveAsync(folder, cancellation);
    }

    /// <summary>The packages that replace Debian's, such as a release that Debian does not have yet.</summary>
    public static string[] OwnPackages() =>
        Environment.GetEnvironmentVariable("ZABBIXDR_LAB_PACKAGES") is { Length: > 0 } folder
            ? [.. Directory.EnumerateFiles(folder, "*.deb").Order(StringComparer.Ordinal)]
            : [];

    private async Task ReshapeAsync(string shape)
    {
        await Files.CopyAsync(LabHome.Description("generations/" + shape), In("reshape"), cancellation);
        await LoggedAsync("reshape", InTree("bash", "/reshape/reshape.sh"));
        await Files.RemoveAsync(In("reshape"), cancellation);
    }

    private async Task PrepareAsync()
    {
        foreach (var user in Users)
            await InTree("useradd", "--create-home", "--shell", "/bin/bash", user).RunCheckedAsync(cancellation);

        var units = In("etc/systemd/system");

        // A copy has them disabled already, and would lose the name php-fpm.
        foreach (var unit in RoleUnits.Where(_ => generation.Shapes.Count == 0).Select(unit => unit + ".service"))
            await InTree("systemctl", "--quiet", "disable", unit).RunAsync(cancellation);

        // Its name has PHP's version. Here it gets one without.
        foreach (var link in Directory.EnumerateFiles($"{units}/multi-user.target.wants", "php*-fpm.service"))
            File.Move(link, $"{units}/php-fpm.service");

        // A copy has the masks already, apart from those that its shape has removed.
        foreach (var unit in MaskedUnits().Where(_ => generation.Shapes.Count == 0))
        {
            File.Delete(Path.Combine(units, unit));
            File.CreateSymbolicLink(Path.Combine(units, unit), "/dev/null");
        }

        File.Delete(Path.Combine(units, "default.target"));
        File.CreateSymbolicLink(Path.Combine(units, "default.target"), "/usr/lib/systemd/system/multi-user.target");
        foreach (var file in UnwantedFiles.Select(In).Concat(Directory.EnumerateFiles(In("etc/ssh"), "ssh_host_*")))
            File.Delete(file);
        await File.WriteAllTextAsync(In("etc/machine-id"), "", cancellation);
    }

    private string In(string path) => Path.Combine(tree, path);

    private ExternalCommand InTree(params IReadOnlyList<string> argv) =>
        new(
            [
                "unshare", "--mount", "--pid", "--fork", "--kill-child", $"--root={tree}", "--wd=/", "--mount-proc",
                "--", .. argv,
            ])
        {
            Variables = new Dictionary<string, string> { ["DEBIAN_FRONTEND"] = "noninteractive", ["LC_ALL"] = "C" },
        };

    /// <summary>Runs a long command and keeps what it said beside the tree.</summary>
    private async Task LoggedAsync(string name, ExternalCommand command)
    {
        var outcome = await (command with { Limit = Limit }).RunAsync(cancellation);
        await File.WriteAllTextAsync(
            $"{LabHome.Tree(generation)}.{name}.log", outcome.Output + outcome.Error, cancellation);
        outcome.OrThrow();
    }

    /// <summary>How this machine's apt reaches its archive: proxies, retries, date checks.</summary>
    private async Task<IEnumerable<string>> MachineAptSettingsAsync()
    {
        string[] kinds = ["Acquire::http", "Acquire::Check", "Acquire::Retries", "Acquire::Languages"];
        var dump = await new ExternalCommand("apt-config", "dump", "Acquire").RunCheckedAsync(cancellation);
        return dump.Output.Split('\n')
            .Where(line => kinds.Any(kind => line.StartsWith(kind, StringComparison.Ordinal)));
    }

    private static void MovePackages(string from, string to)
    {
        foreach (var package in Directory.EnumerateFiles(from, "*.deb"))
            File.Move(package, Path.Combine(to, Path.GetFileName(package)), overwrite: true);
    }

    private static IEnumerable<string> MaskedUnits() =>
        File.ReadLines(LabHome.Description("hosts/masked-units")).Where(line => line.Length > 0 && line[0] != '#');
}
