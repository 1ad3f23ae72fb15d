using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>Reads the state of the members that get new data, and refuses those that cannot.</summary>
internal static class MembersToRestore
{
    // etcd preallocates the first WAL segment of a member (wal.go, SegmentSizeBytes: 64 MB).
    private const long WalSegment = 64L * 1000 * 1000;
    private const string Bump = "--bump-revision";

    /// <summary>Reads the state of all members.</summary>
    /// <param name="size">
    /// The space that is needed beside each member's data, in bytes, without its first WAL segment.
    /// </param>
    /// <exception cref="DrException">
    /// <c>EtcdMembersDiffer</c>, <c>EtcdToolMissing</c>, <c>EtcdRoomMissing</c>, <c>EtcdDataIsMountPoint</c>, and those
    /// of reading how a member is started.
    /// </exception>
    public static async Task<MemberToRestore[]> ReadAsync(
        DeploymentSession deployment, long size, string run, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        var reading = nodes.Select(node => ReadAsync(deployment, node, size + WalSegment, run, cancellation));
        var members = await Task.WhenAll(reading).ConfigureAwait(false);

        // etcd ignores initial-cluster once it has data, so it often lacks the members that were added later.
        var all = string.Join(',', members.Select(member => member.Config.OwnEntry));
        var known = members.Select(member => member.Config.Name).ToHashSet(StringComparer.Ordinal);
        members = Array.ConvertAll(members, member => known.IsProperSupersetOf(member.Config.MemberNames.Except([""]))
            ? member with { Config = member.Config with { InitialCluster = all } }
            : member);
        var names = string.Join(", ", members.Select(member => member.Config.Name).Order(StringComparer.Ordinal));
        return Array.Find(members, member => string.Join(", ", member.Config.MemberNames) != names) is { } other
            ? throw EtcdRestoreErrors.EtcdMembersDiffer(other, names)
            : members;
    }

    /// <summary>Finds the first of the given programs that a node has: beside its etcd, or on the PATH.</summary>
    /// <exception cref="DrException"><c>EtcdToolMissing</c>.</exception>
    public static async Task<string> FindProgramAsync(
        INode node, EtcdMemberConfig config, CancellationToken cancellation, params string[] programs)
    {
        const string Find = "case $2 in /*) PATH=${2%/*}:$PATH ;; esac; PATH=$PATH:/usr/local/bin; command -v \"$1\"";
        foreach (var program in programs)
        {
            // `command` is a builtin of the shell.
            string[] arguments = ["-c", Find, "sh", program, config.Program];
            var command = new ObservingCommand("sh", arguments) { AcceptedExitCodes = [0, 1, 127] };
            var found = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            if (found.ExitCode == 0)
            {
                return found.Output.Trim();
            }
        }

        throw EtcdRestoreErrors.EtcdToolMissing(node, programs);
    }

    private static async Task<MemberToRestore> ReadAsync(
        DeploymentSession deployment, INode node, long needed, string run, CancellationToken cancellation)
    {
        var unit = (await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false)).EtcdUnit;
        var config = await EtcdMemberConfig.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
        await SeparateWal.RequireMovableAsync(node, config, cancellation).ConfigureAwait(false);
        var tool = await FindProgramAsync(node, config, cancellation, "etcdutl", "etcdctl").ConfigureAwait(false);
        var member = new MemberToRestore(node, unit, config, tool, run)
        {
            ToolVersion = await VersionAsync(node, tool, cancellation).ConfigureAwait(false),
            CanBump = await CanBumpAsync(node, tool, cancellation).ConfigureAwait(false),
        };
        string[] data = ["-q", "--", $"{config.DataDirectory}/member"];
        var mountpoint = new ObservingCommand("mountpoint", data) { User = "root", AcceptedExitCodes = [0, 1, 32] };
        if ((await node.RunAsync(mountpoint, cancellation).ConfigureAwait(false)).ExitCode == 0)
        {
            throw EtcdRestoreErrors.EtcdDataIsMountPoint(member);
        }

        var free = await FreeAsync(node, config.DataDirectory, cancellation).ConfigureAwait(false);
        const string Purpose = "the snapshot's copy, the restored database and its WAL. The old data is kept";
        var directory = member.Config.DataDirectory;
        return free >= needed
            ? member
            : throw EtcdRestoreErrors.EtcdRoomMissing(member.Node.Name, directory, needed, free, Purpose);
    }

    // The first line is "etcdctl version: 3.5.16". The others are about the API.
    private static async Task<string> VersionAsync(INode node, string tool, CancellationToken cancellation)
    {
        var command = new ObservingCommand("env", "ETCDCTL_API=3", tool, "version");
        return (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines[0].Split(' ')[^1];
    }

    // The help is checked, and not the version: the option came with different releases of 3.4, 3.5 and 3.6.
    private static async Task<bool> CanBumpAsync(INode node, string tool, CancellationToken cancellation)
    {
        var command = new ObservingCommand("env", "ETCDCTL_API=3", tool, "snapshot", "restore", "--help");
        var help = await node.RunAsync(command, cancellation).ConfigureAwait(false);

        // Since 3.6, etcdctl cannot restore. It then prints the help of `snapshot`.
        return help.Output.Contains("--initial-cluster", StringComparison.Ordinal)
            ? help.Output.Contains(Bump, StringComparison.Ordinal)
            : throw EtcdRestoreErrors.EtcdToolMissing(node, ["etcdutl"]);
    }

    // If the data directory itself was lost, its nearest existing parent is on the file system that will be used.
    private static async Task<long> FreeAsync(INode node, string directory, CancellationToken cancellation)
    {
        const string NearestParent =
            "d=$1; until [ -d \"$d\" ]; do d=${d%/*}; d=${d:-/}; done; "
            + "df --block-size=1 --output=avail -- \"$d\" | tail -n 1";
        var command = new ObservingCommand("sh", "-c", NearestParent, "sh", directory) { User = "root" };
        var answer = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return long.Parse(answer.Output.Trim(), CultureInfo.InvariantCulture);
    }
}
