using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>Starts the survivor once with force-new-cluster. It keeps its data, without the other members.</summary>
internal sealed record ForceNewCluster : NodeStep, ILiftsBlock, IChangesEtcdMembers
{
    private const string Flag = "force-new-cluster=true";

    // A killed etcd may not have saved its last commit index. Before 3.5.22 and 3.6.1, the flag then drops writes from
    // the log that the database has. After a snapshot, a member that joins gets the database, and not the log.
    private const string Snapshot = "snapshot-count=1";

    private static readonly string s_script = NodeScript.Read("force-new-cluster.sh");
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);

    public required string Unit { get; init; }
    public required string File { get; init; }
    public required string Fence { get; init; }
    public required TemporarySettings Settings { get; init; }

    public static ForceNewCluster Plan(MemberToRejoin member, TimeSpan limit)
    {
        var (unit, file, fence) = (member.Unit, member.DropIn, ServiceBlock.PathFor(member.Unit));
        var (data, copy) = (member.MemberPath, member.AsidePath);
        var wal = member.Wal is { } own ? $" && rm -r {own.Path} && cp -a {own.Aside} {own.Path}" : "";
        var settings = TemporarySettings.For(member, Flag, Snapshot);
        return new ForceNewCluster
        {
            Id = $"force-new-cluster-{member.Node.Name}",
            Node = member.Node.Name,
            What = "Start etcd once as a single-member cluster, with its data",
            Why = "A majority of the old members is permanently lost. "
                + "etcd keeps the keys, users and revision, and removes the other members.",
            Commands =
            [
                .. settings.Describe(file),
                $"rm -f {fence}",
                "systemctl daemon-reload",
                $"systemctl restart {unit}",
                $"rm -f {file}",
                "systemctl daemon-reload",
            ],
            Destructive = true,
            Proof = "It answers, and lists one member.",
            Undo = $"With {unit} stopped and {file} deleted: rm -r {data} && cp -a {copy} {data}{wal}",
            TimeLimit = limit,
            Unit = unit,
            File = file,
            Fence = fence,
            Settings = settings,
        };
    }

    public bool DropsOthers() => true;

    public override IEnumerable<Prerequisite> Needs() => [new EtcdLoginNeeded(Node!), new UnitNeeded(Node!, Unit)];

    public override IEnumerable<AwaitedService> Awaits() => [new(Node!, NodeRole.Etcd)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var listing = () => Deployment.Etcd.ListMembersAsync(Node!, cancellation);
        var (members, failure) = await DrException.TryAsync(listing).ConfigureAwait(false);
        return members is null
            ? StepState.NotDone(failure!.Message)
            : new StepState(members.Count == 1, $"it lists {string.Join(", ", members.Select(member => member.Name))}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // If the cluster has a majority again, for whatever reason, it must not lose its members.
        var found = await Deployment.Etcd.LookAsync(Node!, cancellation).ConfigureAwait(false);
        EtcdAccess.RequireKnown(found);
        if (QuorumRules.IsProvenBy(found))
        {
            throw EtcdRepairErrors.EtcdHasQuorum([Node!]);
        }

        await Settings.WriteCopyAsync(Changed, cancellation).ConfigureAwait(false);
        string[] arguments = [Unit, File, Fence, Settings.File, Settings.VariablesText(), Settings.DropInText()];
        var command = AsRoot("sh", ["-c", s_script, "zabbixdr", .. arguments]) with
        {
            Title = What,
            TimeLimit = TimeLimit,
        };
        await Changed.RunAsync(command, cancellation).ConfigureAwait(false);

        // Only with Type=notify does systemd wait until etcd answers.
        await this.UntilDoneAsync(s_pause, cancellation).ConfigureAwait(false);
    }
}
