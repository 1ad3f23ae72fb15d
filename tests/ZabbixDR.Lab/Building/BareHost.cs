namespace ZabbixDR.Lab;

/// <summary>
/// A new host in the place of a lost one: the packages of the root tree and what an installation asks for, which is
/// name, address, login and sudo rights. Its disks are empty, and its SSH host key is new.
/// </summary>
internal sealed class BareHost(LabPlan plan, LabFolder folder, string saved, LabHost host)
{
    private const string HostKey = "etc/ssh/ssh_host_ed25519_key";

    private string Upper => folder.HostFolder(host.Name, "upper");

    /// <summary>Whether a host was replaced: then it does not stand on its saved state.</summary>
    public static bool IsIn(LabFolder folder, LabHost host) => File.Exists(Mark(folder, host));

    /// <summary>Makes it. The old host must be off.</summary>
    public async Task CreateAsync(CancellationToken cancellation)
    {
        foreach (var part in new[] { Upper, folder.HostFolder(host.Name, "work") })
            await Files.RemoveAsync(part, cancellation);
        Directory.CreateDirectory(Upper);
        var common = LabHome.Description("hosts/common");
        var given = Directory.EnumerateFiles(common, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(common, file))
            .Where(file => file.StartsWith("etc/", StringComparison.Ordinal)
                || file.StartsWith("home/", StringComparison.Ordinal))
            .Where(file => !file.StartsWith(HostKey, StringComparison.Ordinal));

        // What the lab's own commands need is no part of the deployment.
        if (Directory.Exists(Path.Combine(SavedState.LayerOf(saved, host.Name), "opt/lab")))
            given = given.Append("opt/lab");
        await new ExternalCommand(["cp", "-a", "--parents", "--", .. given, Upper])
        {
            WorkingDirectory = SavedState.LayerOf(saved, host.Name),
        }.RunCheckedAsync(cancellation);
        if (plan.HasMoved) await WriteHostsAsync(cancellation);
        var key = Path.Combine(Upper, HostKey);
        await new ExternalCommand("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", host.Name, "-f", key)
            .RunCheckedAsync(cancellation);
        await LearnKeyAsync(await File.ReadAllTextAsync(key + ".pub", cancellation), cancellation);
        await File.WriteAllTextAsync(Mark(folder, host), "", cancellation);
    }

    // The saved file has the old addresses, and one with all new addresses would do the work of the module.
    private async Task WriteHostsAsync(CancellationToken cancellation)
    {
        var own = plan.HostsFile().First(line => line.StartsWith(host.Address + " ", StringComparison.Ordinal));
        var text = Template.Fill(
            await File.ReadAllTextAsync(LabHome.Description("hosts/common/etc/hosts"), cancellation),
            new Dictionary<string, string> { ["allHosts"] = own });
        await File.WriteAllTextAsync(Path.Combine(Upper, "etc/hosts"), text, cancellation);
    }

    // As an operator does who has read the key on the new host's console.
    private async Task LearnKeyAsync(string key, CancellationToken cancellation)
    {
        var file = Path.Combine(folder.Operator, "known_hosts");
        var address = plan.KnownAs(host);
        var others = (await File.ReadAllLinesAsync(file, cancellation))
            .Where(line => line.Split(' ', ',')[0] != plan.ConnectAddress(host));
        string[] known = [.. others, $"{address} {string.Join(' ', key.Split(' ')[..2])}"];
        await File.WriteAllLinesAsync(file, known, cancellation);
    }

    private static string Mark(LabFolder folder, LabHost host) => folder.HostFolder(host.Name, "replaced");
}
