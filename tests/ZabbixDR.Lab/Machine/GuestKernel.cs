namespace ZabbixDR.Lab;

/// <summary>
/// A host with a kernel of its own, user-mode-linux, for what this machine's kernel may lack: an NFS client and
/// SELinux. Its disk is made from the layers of the container whose place it takes.
/// </summary>
internal sealed class GuestKernel(LabFolder folder, LabNetwork network, LabHost host)
{
    /// <summary>How many times as long as in a container a program may take.</summary>
    public const int Slowness = 5;

    /// <summary>Whether the host boots as a guest.</summary>
    public bool IsWanted => File.Exists(Mark);

    public string Disk => folder.HostFolder(host.Name, "disk");

    private string Mark => folder.HostFolder(host.Name, "guest");

    private string Tap => $"g-{host.Name}";

    /// <summary>Makes the host a guest from its next boot until the lab is reset.</summary>
    public void Want(bool isEnforcing) => File.WriteAllText(Mark, isEnforcing ? "1" : "0");

    /// <summary>Makes its disk and its link if they are missing.</summary>
    /// <param name="layers">The host's own layers, the newest first.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <returns>The command that is the guest.</returns>
    public async Task<ExternalCommand> PrepareAsync(IEnumerable<string> layers, CancellationToken cancellation)
    {
        var (tree, home) = (LabHome.Tree(Generation.WithNfs), Path.GetDirectoryName(Disk)!);
        var selinux = await File.ReadAllTextAsync(Mark, cancellation);
        if (!File.Exists(Disk))
        {
            await new ExternalCommand(
                "unshare", "--mount", "--propagation", "private", "sh", LabHome.Description("storage/make-disk.sh"),
                home, string.Join(':', layers.Append(tree)), host.Address, network.GatewayOf(host), selinux)
            {
                Limit = TimeSpan.FromMinutes(10),
            }.RunCheckedAsync(cancellation);
        }

        await network.Inside("ip", "tuntap", "add", Tap, "mode", "tap").RunAsync(cancellation);

        // The guest drops frames that the host has not cut into segments.
        var bridge = LabNetwork.BridgeOf(host.Site);
        await network.Inside("ip", "link", "set", Tap, "master", bridge, "gso_max_segs", "1", "up")
            .RunCheckedAsync(cancellation);

        // The container's own address, which its neighbours have learned.
        var link = await new ExternalCommand("ip", "-n", network.NamespaceOf(host), "-brief", "link", "show", "eth0")
            .RunCheckedAsync(cancellation);
        var hardware = link.Output.Split(' ', StringSplitOptions.RemoveEmptyEntries)[2];

        // Each system call in the guest wakes another process of this machine. Both stay on one processor.
        return network.Inside(
            "taskset", "--cpu-list", Processor(), "sh", LabHome.Description("storage/in-tree.sh"), tree, home,
            "linux.uml", "mem=1024M", "uml_dir=/tmp",
            "ubd0=/mnt/disk", "root=/dev/ubda", "rw", $"vec0:transport=tap,ifname={Tap},mac={hardware}",
            "con=null", "con0=null,fd:1", selinux == "1" ? "security=selinux" : "lsm=capability");
    }

    /// <summary>A program on the guest, as root. No namespace leads there, so it takes SSH.</summary>
    public ExternalCommand Command(IReadOnlyList<string> argv, IEnumerable<KeyValuePair<string, string>> variables)
    {
        string[] words = ["sudo", "env", .. variables.Select(one => $"{one.Key}={one.Value}"), .. argv];
        return network.Inside(
            "ssh", "-F", "/dev/null", "-i", Path.Combine(folder.Operator, "id_ed25519"), "-o", "BatchMode=yes",
            "-o", $"UserKnownHostsFile={Path.Combine(folder.Operator, "known_hosts")}", "-o", "ConnectTimeout=8",
            $"zabbixdr@{host.Address}",
            string.Join(' ', words.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'")));
    }

    // One of the processors that this program may use: the first for site A, the last for the others.
    private string Processor()
    {
        var allowed = File.ReadLines("/proc/self/status")
            .Single(line => line.StartsWith("Cpus_allowed_list:", StringComparison.Ordinal)).Split('\t', ',', '-');
        return host.Site == "A" ? allowed[1] : allowed[^1];
    }
}
