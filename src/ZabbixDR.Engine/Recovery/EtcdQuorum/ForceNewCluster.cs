using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>Starts the survivor once with force-new-cluster. It keeps its data, without the other members.</summary>
internal sealed record ForceNewCluster : NodeStep
{
    // The script restarts etcd instead of starting it: after a reboot it may run, and wait for a quorum forever.
    private const string Script =
        """
        set -eu
        unit=$1 file=$2 fence=$3
        mkdir -p -- "${file%/*}"
        printf '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n' >"$file"
        rm -f -- "$fence"
        systemctl daemon-reload
        systemctl reset-failed "$unit" || :
        systemctl restart "$unit"
        """;

    public required string Unit { get; init; }
    public required string File { get; init; }
    public required string Fence { get; init; }

    public static ForceNewCluster Plan(MemberToRejoin member, TimeSpan limit)
    {
        var (unit, file, fence) = (member.Unit, member.DropIn, UnitFence.PathFor(member.Unit));
        var (data, copy) = (member.MemberPath, member.AsidePath);
        return new ForceNewCluster
        {
            Id = $"force-new-cluster-{member.Node.Name}",
            Node = member.Node.Name,
            What = "Start etcd once as a cluster of one member, with its data",
            Why = "A majority of the old members is lost for good. "
                + "etcd keeps the keys, users and revision, and removes the other members.",
            Commands =
            [
                $"(write) {file}: Environment=ETCD_FORCE_NEW_CLUSTER=true",
                $"rm -f {fence}",
                "systemctl daemon-reload",
                $"systemctl restart {unit}",
            ],
            Destructive = true,
            Proof = "It answers, and lists one member.",
            Undo = $"With {unit} stopped and {file} deleted: rm -r {data} && cp -a {copy} {data}",
            TimeLimit = limit,
            Unit = unit,
            File = file,
            Fence = fence,
        };
    }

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
        FreshState.RequireKnown([found]);
        if (QuorumRules.IsProvenBy(found))
        {
            throw EtcdRepairErrors.EtcdHasQuorum([Node!]);
        }

        var command = AsRoot("sh", "-c", Script, "zabbixdr", Unit, File, Fence) with
        {
            Title = What,
            TimeLimit = TimeLimit,
        };
        await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
    }
}
