namespace ZabbixDR.Lab;

/// <summary>
/// An NFS server that exports the folder of the repository: nfs-ganesha, with an address of its own on the router. Its
/// clients are the PostgreSQL hosts, as guests. It runs only once somebody asks for it.
/// </summary>
internal sealed class FileServer(TwoSiteLab lab)
{
    public const string Address = "10.77.9.2";
    public const string Export = "/backup";
    public const string MountPoint = "/mnt/backup";

    private const string Listed = $"{Address}:{Export} {MountPoint} nfs defaults,noatime,nofail 0 0";
    private const string Preference = "90";

    private readonly Cgroup _cgroup = Cgroup.ForLab(lab.Plan.Name).Child(".nfs");

    public bool IsRunning => _cgroup.IsPopulated;

    /// <summary>Starts it, and boots the PostgreSQL hosts as guests that mount it.</summary>
    /// <returns>A topology file that names it, at site A.</returns>
    public async Task<string> ServeGuestsAsync(bool isEnforcing, Phases phases, CancellationToken cancellation)
    {
        if (lab.Plan.Generation != Generation.Default)
            throw new LabException($"only the hosts of {Generation.Default.Name} can be guests");
        await StartAsync(squashesRoot: true, phases, cancellation);
        var servers = lab.Plan.WithRole(LabPlan.PostgresRole).Where(one => !lab.Machine(one.Name).Guest.IsWanted)
            .ToList();

        // A guest is slow. With the lab's short timeouts, its Patroni would give up the leader lock under load.
        await lab.ExecCheckedAsync(
            await lab.LeaderAsync(cancellation),
            ["patronictl", "edit-config", "--force", "--set", "ttl=40", "--set", "retry_timeout=15"],
            cancellation: cancellation);
        foreach (var host in servers.AsEnumerable().Reverse())
        {
            var script = $"systemctl stop patroni; echo '{Listed}' >>/etc/fstab";
            await lab.ExecCheckedAsync(host.Name, ["sh", "-ec", script], cancellation: cancellation);
            await lab.KillAsync(host.Name, cancellation);
            lab.Machine(host.Name).Guest.Want(isEnforcing);
        }

        await phases.RunAsync("PostgreSQL hosts boot as guests", () => lab.StartAsync(servers, cancellation));
        foreach (var host in servers) await lab.ExecCheckedAsync(host.Name, "mountpoint", MountPoint);
        await phases.RunAsync("everything healthy", () => lab.WaitHealthyAsync(cancellation: cancellation));
        var file = Path.Combine(lab.OperatorFolder, "nfs.yaml");
        var text = (await File.ReadAllTextAsync(lab.TopologyFile, cancellation))
            .Replace("site: external", "site: A", StringComparison.Ordinal)
            .Replace(
                "type: posix",
                $"type: nfs\n    server: {Address}\n    export: {Export}\n    mount: {MountPoint}",
                StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, text, cancellation);
        return file;
    }

    /// <summary>Starts it, in the place of the one that runs.</summary>
    public async Task StartAsync(bool squashesRoot, Phases phases, CancellationToken cancellation)
    {
        var tree = await Prerequisites.EnsureNfsAsync(phases, cancellation);
        await StopAsync(cancellation);
        var settings = Template.Fill(
            await File.ReadAllTextAsync(LabHome.Description("storage/ganesha.conf"), cancellation),
            new Dictionary<string, string>
            {
                ["address"] = Address,
                ["export"] = Export,
                ["squash"] = squashesRoot ? "root_squash" : "no_root_squash",
            });
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "ganesha.conf"), settings, cancellation);
        await lab.Network.Inside("ip", "address", "replace", $"{Address}/32", "dev", "lo")
            .RunCheckedAsync(cancellation);
        var log = Path.Combine(lab.Folder, "nfs.log");
        File.Delete(log);
        var server = lab.Network.Inside(
            "sh", LabHome.Description("storage/in-tree.sh"), tree, lab.Folder,
            "ganesha.nfsd", "-F", "-f", "/mnt/ganesha.conf", "-L", "STDOUT", "-p", "/run/ganesha.pid");
        await _cgroup.SpawnAsync(server, log, cancellation);
        await Wait.UntilAsync(
            "the NFS server to listen",
            TimeSpan.FromMinutes(1),
            () => Said().Contains("NFS SERVER INITIALIZED", StringComparison.Ordinal) ? null : $"it says: {Said()}",
            cancellation);

        string Said() => File.Exists(log) ? File.ReadAllText(log) : "nothing";
    }

    /// <summary>Drops all its packets, as if its power were cut.</summary>
    public Task HangAsync(CancellationToken cancellation) => lab.Network
        .Inside("ip", "rule", "add", "pref", Preference, "from", Address, "blackhole").RunCheckedAsync(cancellation);

    /// <summary>Lets its packets pass again.</summary>
    public Task ResumeAsync(CancellationToken cancellation) =>
        lab.Network.Inside("ip", "rule", "delete", "pref", Preference).RunAsync(cancellation);

    /// <summary>Ends it; the files stay.</summary>
    public async Task StopAsync(CancellationToken cancellation)
    {
        if (!IsRunning) return;
        await _cgroup.KillAsync(cancellation);
        await ResumeAsync(cancellation);
    }
}
