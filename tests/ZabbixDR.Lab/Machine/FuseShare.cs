namespace ZabbixDR.Lab;

/// <summary>
/// The cheap way to a mount that hangs: bindfs between a PostgreSQL host and the folder of the repository. It is kinder
/// than NFS, since a forced unmount always frees those who wait.
/// </summary>
internal sealed class FuseShare(TwoSiteLab lab, string host)
{
    private const string Mount =
        """
        if ! mountpoint -q /srv/share; then
            [ -e /dev/fuse ] || mknod /dev/fuse c 10 229
            mkdir -p /srv/share
            mount --bind --make-private /mnt/backup /srv/share
            umount -l /mnt/backup
            grep -q bindfs /etc/fstab || echo '/srv/share /mnt/backup fuse.bindfs noauto 0 0' >>/etc/fstab
        fi
        grep -q ' /mnt/backup ' /proc/self/mountinfo || mount /mnt/backup
        """;

    /// <summary>Lets each access to /mnt/backup wait.</summary>
    public Task HangAsync(CancellationToken cancellation = default) =>
        lab.ExecCheckedAsync(host, ["sh", "-ec", $"{Mount}\n{Signal("STOP")}"], cancellation: cancellation);

    /// <summary>Lets it answer again. What was unmounted meanwhile stays so.</summary>
    public Task ResumeAsync(CancellationToken cancellation = default) =>
        lab.ExecAsync(host, ["sh", "-c", Signal("CONT")], cancellation: cancellation);

    // The host has its own processes, and only this class starts bindfs there.
    private static string Signal(string name) => $"pkill -{name} -x bindfs";
}
