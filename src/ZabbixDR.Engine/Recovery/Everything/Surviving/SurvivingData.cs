using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Everything.Surviving;

/// <summary>What a host has in the data directory and on the WAL volume of the lost server.</summary>
/// <param name="Data">The data directory, without links.</param>
/// <param name="Found">The output of inspect-data.sh, by its first word.</param>
internal sealed record SurvivingData(string Data, ILookup<string, string> Found)
{
    public ControlFile? Control { get; init; }

    /// <summary>Whether it is a primary's data, with unbroken WAL from its last checkpoint on.</summary>
    public bool CanStart { get; init; }

    /// <summary>The mount points that the old host had for these folders, and this one lacks.</summary>
    public IReadOnlyList<string> MissingMounts { get; init; } = [];

    /// <summary>Whether the database is older than the archive, so that no package of a new host created it.</summary>
    public bool IsOfOldHost { get; init; }

    public bool IsMountPoint => Found.Contains("mount-point");

    /// <summary>The data's own link pg_wal, if it has one.</summary>
    public IEnumerable<LayoutEntry> Link => Found["link"].Select(target => LayoutEntry.Link($"{Data}/pg_wal", target));

    /// <summary>The folder on the WAL volume, if it has WAL.</summary>
    public string? OccupiedVolume => Found.Contains("occupied") ? Found["volume"].First() : null;

    /// <summary>Reads a host. Until its links are restored, the data is looked for where they will lead.</summary>
    /// <exception cref="DrException"><c>DataVolumeNotMounted</c>, <c>DataOwnerDiffers</c>.</exception>
    public static async Task<SurvivingData> ReadAsync(
        DeploymentSession deployment, NewHost host, CancellationToken cancellation, string? data = null)
    {
        var (node, user, archived) = (host.Node, deployment.Topology.Postgres!.User, host.Layout.Archived);
        var bin = host.Layout.Links.Resolve(host.Paths.PostgresBinDirectory!);
        data ??= host.Layout.Links.Resolve(host.Paths.PostgresDataDirectory!);
        var target = archived?.Layout?.DataLinks.FirstOrDefault(link => link.Path == $"{data}/pg_wal")?.Target();
        var look = new ObservingCommand("sh", "-c", WalVolume.Script("inspect-data.sh"), "zabbixdr", data, target ?? "")
        {
            User = user,
            Title = $"a script that examines {data}",
        };
        var found = (await node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines
            .Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1]);
        if (found["unmounted"].FirstOrDefault() is { } unmounted)
        {
            throw DataVolumeNotMounted(node, unmounted);
        }

        if (found["foreign"].Distinct().Select(line => line.Split(' ', 2)).GroupBy(words => words[0], words => words[1])
            .FirstOrDefault() is { } foreign)
        {
            throw DataOwnerDiffers(node, user, foreign.Key, [.. foreign]);
        }

        var control = await ControlFile.ReadAsync(node, bin, data, user, cancellation).ConfigureAwait(false);
        var mounted = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
        return new(data, found)
        {
            Control = control,
            CanStart = control is { IsOfPrimary: true } && found.Contains("whole")
                && await MeasureAsync(control).ConfigureAwait(false) is { WasPrimary: true, Wal: { } end }
                && end.Timeline == control.Timeline,
            MissingMounts = [.. MountsOf(archived, found["volume"].Append(data)).Except(mounted.Select(m => m.Path))],
        };

        async Task<ServerData> MeasureAsync(ControlFile file)
        {
            var dump = ReadWalEnd.Command(bin, data, file) with { User = user, AcceptedExitCodes = [0, 1] };
            var printed = await node.RunAsync(dump, cancellation).ConfigureAwait(false);
            return ReadWalEnd.Add(new(node.Name, null, new(file)), printed.Lines);
        }
    }

    /// <summary>What to add to a loss that a missing volume may prevent.</summary>
    public string MountAdvice => MissingMounts is []
        ? ""
        : $". The old host had a volume at {string.Join(" and ", MissingMounts)}, and this one has none: if it has "
            + "survived, mount it first";

    /// <summary>What may lessen the loss, as far as is known before the repository can be read.</summary>
    public string? Outlook => SafeText.Of(this switch
    {
        { CanStart: true, IsOfOldHost: true } =>
            $"{Data} has data that has survived. If it continues the archive, its commits are kept",
        { OccupiedVolume: { } wal } => $"{wal} has WAL. If it continues the archive, its commits are kept",
        _ => MountAdvice.TrimStart('.', ' '),
    }) is [_, ..] text ? text : null;

    /// <summary>Whether it has all that a recovery along this path would reach, and nothing else.</summary>
    public bool Continues(RecoveryPath path) => CanStart && path.Conflict is null
        && (Control!.Timeline, Control.SystemIdentifier) == (path.Timeline, path.Set.SystemIdentifier);

    /// <summary>Throws if a recovery of this data would delete rows. After a crash, they are lost already.</summary>
    /// <param name="node">The host.</param>
    /// <param name="accepting">The command that accepts it.</param>
    /// <exception cref="DrException"><c>SurvivingDataUnlogged</c>.</exception>
    public void RequireLogged(INode node, AdvisedCommand accepting)
    {
        if (Control is { IsOfStoppedPrimary: true } && Found.Contains("unlogged"))
        {
            throw SurvivingDataUnlogged(node, accepting);
        }
    }

    /// <summary>The folder whose WAL may go beyond the archive; null if there is none.</summary>
    /// <param name="path">The recovery's path.</param>
    /// <param name="isOnlyServer">Whether the WAL cannot be a standby's, whose open segment may be short.</param>
    public string? FindWal(RecoveryPath path, bool isOnlyServer)
    {
        // The data of a rebuild that has failed is on a later timeline, or still in recovery. And the control file may
        // be the very damage.
        var own = string.Create(CultureInfo.InvariantCulture, $"{path.Timeline} {path.Set.SystemIdentifier}");

        // The WAL of a newer PostgreSQL may be ours. It counts, so that SaveWal refuses the plan instead of losing it.
        var unknown = string.Create(CultureInfo.InvariantCulture, $"{path.Timeline} unknown");
        var mayBeOwn = Control is null || Control.SystemIdentifier == path.Set.SystemIdentifier;
        return this switch
        {
            _ when path.Conflict is not null || !(Control?.IsOfPrimary ?? isOnlyServer) => null,
            _ when Found["own-wal"].Any(wal => wal == own || (wal == unknown && mayBeOwn)) => $"{Data}/pg_wal",
            _ => Found["volume-wal"].Any(wal => wal == own || wal == unknown) ? OccupiedVolume : null,
        };
    }

    /// <summary>Throws if the old files cannot be kept, or leave no room for the restored data.</summary>
    /// <returns>Whether the data directory has more than restored configuration files.</returns>
    /// <exception cref="DrException"><c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>.</exception>
    public async Task<bool> RequireRoomAsync(
        ServerToRecover server, long needed, bool hasSettings, CancellationToken cancellation)
    {
        var hasData = await server.HasDataAsync(hasSettings, cancellation).ConfigureAwait(false);
        var advice = $"The rebuild keeps the files in {Data} beside it, and restores the backup there.";
        if (hasData && Found.Contains("spread"))
        {
            const string Why = "it has tablespaces, or pg_wal is a mount point";
            throw PointInTimeErrors.DataDirectoryUnfit(server, Why).WithOnly(
                $"{advice} That is impossible here. Move all of its files, also those on the other volumes, to a safe "
                + "place. Then repeat the command.");
        }

        var beside = await DataFreeSpace.ReadAsync(server, AsOwner.FolderOf(Data), cancellation).ConfigureAwait(false);
        var wal = long.Parse(Found["occupied"].FirstOrDefault("0"), CultureInfo.InvariantCulture);
        if (IsMountPoint)
        {
            var within = await DataFreeSpace.ReadAsync(server, Data, cancellation).ConfigureAwait(false);
            Require(needed, within.Free + within.Used);
            Require(wal + within.Used, beside.Free);
        }
        else
        {
            Require(needed + wal, beside.Free);
        }

        return hasData;

        void Require(long bytes, long free)
        {
            if (free < bytes)
            {
                throw PointInTimeErrors.DataRoomMissing(server, bytes, free).WithOnly(
                    $"{advice} Add disk space, or move the old files to a safe place, and repeat the command.");
            }
        }
    }

    private static IEnumerable<string> MountsOf(ManifestNode? archived, IEnumerable<string> folders) =>
        from need in HostNeed.Of(archived)
        where need.Kind == HostNeed.Mount && folders.Any(folder => UnixPath.IsIn(folder, need.Name))
        select SafeText.Of(need.Name);

    /// <error>Data that has survived has rows in unlogged tables, which its recovery would delete.</error>
    private DrException SurvivingDataUnlogged(INode node, AdvisedCommand accepting) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        "Looking for data that has survived",
        $"the rebuild would empty the unlogged tables in {Data}, and no backup has their rows. Their files are "
            + NameList.Of(Found["unlogged"], most: 3),
        "To keep the rows, copy the data directory with its WAL and tablespaces first: you can dump them from that "
            + $"copy. To continue with empty tables: {accepting}.");

    /// <error>/etc/fstab has a file system for the data or the WAL, which is not mounted.</error>
    private static DrException DataVolumeNotMounted(INode node, string folder) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        "Looking for data that has survived",
        $"/etc/fstab has a file system for {folder}, which is not mounted",
        $"It may have commits that the archive lacks. Run this there: sudo {ShellQuoting.Quote(["mount", folder])}. "
            + "If the volume is lost, remove its line instead.")
        .CausedBy(new RootCommandNeeded(["mount", folder]));

    /// <error>Data that has survived belongs to a user ID other than that of PostgreSQL's owner on this host.</error>
    private static DrException DataOwnerDiffers(INode node, string user, string owner, string[] folders)
    {
        // Root does not do this itself: the other account may own more than PostgreSQL's files, and could plant links.
        string[] chown = ["chown", "-hR", $"--from={owner}", $"{user}:", .. folders];
        return DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            "Looking for data that has survived",
            $"{string.Join(" and ", folders)}: the owner has the user ID {owner}, which is not that of {user} here",
            "If these are the files of the lost server, run this there:\n"
                + $"  sudo {ShellQuoting.Quote(chown)}").CausedBy(new RootCommandNeeded(chown));
    }
}

/// <summary>A command of root's on the error's node removes the obstacle.</summary>
internal sealed record RootCommandNeeded(string[] Words) : ErrorCause;
