using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>A member of a cluster that has lost its majority, and the paths that the run uses there.</summary>
/// <param name="Node">The member's node.</param>
/// <param name="Unit">etcd's unit.</param>
/// <param name="Config">How etcd is started.</param>
internal sealed record MemberToRejoin(INode Node, string Unit, EtcdMemberConfig Config, string Run)
{
    // etcd preallocates the next WAL segment (wal.go, SegmentSizeBytes: 64 MB), which needs space beside the copy.
    private const long WalSegment = 64L * 1000 * 1000;

    /// <summary>The data.</summary>
    public string MemberPath => $"{Config.DataDirectory}/member";

    /// <summary>The old data, after it was copied or moved.</summary>
    public string AsidePath => $"{Config.DataDirectory}/member.before-{Run}";

    /// <summary>The file that says that the old data, if there was any, was moved aside.</summary>
    public string AsideMark => $"{RunJournals.NodeFolder}/{Run}.aside";

    /// <summary>The run's drop-in for the unit. A reboot deletes it.</summary>
    public string DropIn => $"/run/systemd/system/{Unit}.d/zabbixdr-{Run}.conf";

    /// <summary>The environment file that the drop-in names. A reboot deletes it.</summary>
    public string Variables => $"/run/zabbixdr-{Run}.env";

    /// <summary>The member's part of ETCD_INITIAL_CLUSTER.</summary>
    public string InitialCluster => Config.OwnEntry;

    /// <summary>Its WAL directory; null if the WAL is with the data.</summary>
    public SeparateWal? Wal => SeparateWal.Of(Config, Run);

    /// <summary>Reads a member's settings, and refuses those that a repair cannot work with.</summary>
    /// <exception cref="DrException">Those of <see cref="EtcdMemberConfig"/> and <see cref="SeparateWal"/>.</exception>
    public static async Task<MemberToRejoin> ReadAsync(
        INode node, string unit, string run, CancellationToken cancellation)
    {
        var config = await EtcdMemberConfig.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
        await SeparateWal.RequireMovableAsync(node, config, cancellation).ConfigureAwait(false);
        return new MemberToRejoin(node, unit, config, run);
    }

    /// <summary>Plans to move its data aside, and its WAL, by which etcd would know itself as the old member.</summary>
    public IEnumerable<DrPlanStep> MoveAside(string why)
    {
        yield return MoveDataAside.Plan(Node, Unit, Config.User, MemberPath, AsidePath, AsideMark, why);
        if (Wal is { } wal)
        {
            var step = MoveDataAside.Plan(Node, Unit, wal.User, wal.Path, wal.Aside, $"{AsideMark}-wal", why);
            yield return step with { Id = $"move-wal-aside-{Node.Name}" };
        }
    }

    /// <summary>The size of its data in bytes; 0 if it has none.</summary>
    public async Task<long> ReadSizeAsync(CancellationToken cancellation)
    {
        string[] arguments = ["-sb", "--", MemberPath];
        var du = new ObservingCommand("du", arguments) { User = "root", AcceptedExitCodes = [0, 1] };
        var used = await Node.RunAsync(du, cancellation).ConfigureAwait(false);
        _ = long.TryParse(used.Output.Split('\t')[0], CultureInfo.InvariantCulture, out var size);
        return used.ExitCode == 0 ? size : 0;
    }

    /// <summary>Throws if the member has no data, or no space for a copy of it.</summary>
    /// <returns>The size of the data, in bytes.</returns>
    /// <exception cref="DrException"><c>EtcdSurvivorHasNoData</c>, <c>EtcdRoomMissing</c>.</exception>
    public async Task<long> RequireRoomAsync(CancellationToken cancellation)
    {
        var size = await ReadSizeAsync(cancellation).ConfigureAwait(false);
        if (size == 0 || !await Config.HasWalAsync(Node, cancellation).ConfigureAwait(false))
        {
            throw EtcdRepairErrors.EtcdSurvivorHasNoData(Node.Name, MemberPath);
        }

        var df = new ObservingCommand("df", "--block-size=1", "--output=avail", "--", MemberPath) { User = "root" };
        var available = await Node.RunAsync(df, cancellation).ConfigureAwait(false);
        var free = long.Parse(available.Lines[^1].Trim(), CultureInfo.InvariantCulture);
        var needed = size + WalSegment;
        return free >= needed
            ? size
            : throw EtcdRestoreErrors.EtcdRoomMissing(
                Node.Name, Config.DataDirectory, needed, free, "a copy of the survivor's data");
    }
}
