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
        var key = Path.Combine(Upper, HostKey);
        await new ExternalCommand("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", host.Name, "-f", key)
            .RunCheckedAsync(cancellation);
        await LearnKeyAsync(await File.ReadAllTextAsync(key + ".pub", cancellation), cancellation);
        await File.WriteAllTextAsync(Mark(folder, host), "", cancellation);
    }

    // As an operator does who has read the key on the new host's console.
    private async Task LearnKeyAsync(string key, CancellationToken cancellation)
    {
        var file = Path.Combine(folder.Operator, "known_hosts");
        var address = plan.KnownAs(host);
        var others = (await File.ReadAllLinesAsync(file, cancellation))
            .Where(line => !line.StartsWith(address + " ", StringComparison.Ordinal));
        string[] known = [.. others, $"{address} {string.Join(' ', key.Split(' ')[..2])}"];
        await File.WriteAllLinesAsync(file, known, cancellation);
    }

    private static string Mark(LabFolder folder, LabHost host) => folder.HostFolder(host.Name, "replaced");
}
