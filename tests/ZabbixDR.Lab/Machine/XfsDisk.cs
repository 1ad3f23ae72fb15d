namespace ZabbixDR.Lab;

/// <summary>Moves the data of the PostgreSQL hosts to XFS, Rocky's default, until they are powered off.</summary>
internal static class XfsDisk
{
    private const string Move =
        """
        [ -e "$1" ] || mknod "$1" b 7 "${1#/dev/loop}"
        mv "$0" "$0.old"
        mkdir "$0"
        mount -o discard "$1" "$0"
        cp -a "$0.old/." "$0"
        rm -r "$0.old"
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static async Task MoveDataAsync(TwoSiteLab lab)
    {
        await Prerequisites.EnsureXfsAsync(Phases.Silent(), default);
        var leader = await lab.LeaderAsync();
        var servers = lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => host.Name)
            .OrderBy(host => host == leader).ToList();
        foreach (var host in servers)
        {
            var image = lab.Paths.HostFolder(host, "data.xfs");
            await new ExternalCommand("mkfs.xfs", "-q", "-d", $"file,name={image},size=64g").RunCheckedAsync();
            var attach = new ExternalCommand("losetup", "--find", "--show", "--direct-io=on", image);
            var device = (await attach.RunCheckedAsync()).Output.Trim();
            try
            {
                var folder = Path.GetDirectoryName(lab.HostPaths.PostgresData)!;
                await lab.ExecCheckedAsync(host, ["systemctl", "stop", "patroni"], Limit);
                await lab.ExecCheckedAsync(host, ["sh", "-ec", Move, folder, device], Limit);
            }
            finally
            {
                // The device stays as long as it is mounted.
                await new ExternalCommand("losetup", "--detach", device).RunCheckedAsync();
            }
        }

        await lab.ExecCheckedAsync(leader, "systemctl", "start", "patroni");
        foreach (var host in servers.SkipLast(1)) await lab.ExecCheckedAsync(host, "systemctl", "start", "patroni");
        await lab.WaitHealthyAsync();
    }
}
