using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Starts etcd without data on a node, with the settings to join the existing cluster or to found a new one. The
/// settings are files under /run, which a reboot deletes. Once etcd has data, it ignores them.
/// </summary>
internal sealed record JoinMember : NodeStep, ILiftsBlock, IChangesEtcdMembers
{
    private const string Script =
        """
        set -eu
        unit=$1 dropin=$2 file=$3 mark=$4 variables=$5 fence=$6 settings=$7
        [ -e "$mark" ] || { echo "the old data is not aside" >&2; exit 1; }
        mkdir -p -- "${dropin%/*}"
        printf '%s\n' "$variables" >"$file"
        printf '%s\n' "$settings" >"$dropin"
        rm -f -- "$fence"
        systemctl daemon-reload
        systemctl reset-failed "$unit" || :
        systemctl start --no-block "$unit"
        """;

    public required string Unit { get; init; }
    public required string Dropin { get; init; }
    public required string File { get; init; }
    public required string Mark { get; init; }
    public required string Cluster { get; init; }
    public required string Fence { get; init; }
    public required string State { get; init; }
    public required TemporarySettings Settings { get; init; }

    /// <summary>Plans the start of a member that joins an existing cluster.</summary>
    public static JoinMember Plan(MemberToRejoin member, string cluster) => Plan(member, cluster, "existing");

    /// <summary>Plans the start of a member that founds a new cluster together with all others.</summary>
    public static JoinMember Found(MemberToRejoin member, string cluster) => Plan(member, cluster, "new") with
    {
        What = $"Start {member.Unit} without data, as a member of a new cluster",
        Why = "Nothing of the old cluster is left. The new one forms once a majority of its members are running.",
    };

    private static JoinMember Plan(MemberToRejoin member, string cluster, string state) => new()
    {
        Id = $"join-{member.Node.Name}",
        Node = member.Node.Name,
        What = $"Start {member.Unit} without data, as a member of the new cluster",
        Why = "It copies its data from the other members.",
        Commands =
        [
            .. SettingsOf(member, cluster, state).Describe(member.DropIn),
            $"rm -f {ServiceBlock.PathFor(member.Unit)}",
            "systemctl daemon-reload",
            $"systemctl start --no-block {member.Unit}",
        ],
        Idempotent = true,
        Proof = "systemd reports the unit as active or activating.",
        Undo = $"systemctl stop {member.Unit}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = member.Unit,
        Dropin = member.DropIn,
        File = member.Variables,
        Mark = member.AsideMark,
        Cluster = cluster,
        Fence = ServiceBlock.PathFor(member.Unit),
        State = state,
        Settings = SettingsOf(member, cluster, state),
    };

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override bool StartsFromCopy() => Settings.ConfigFile is not null;

    // A reboot deletes the settings. Without them, a member that has no data yet could found a cluster of its own.
    public override Task StartAgainAsync(string unit, CancellationToken cancellation) => DoAsync(null, cancellation);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        var (cause, _) = report.ActiveState == "failed"
            ? await DrException.TryAsync(QuoteLogAsync).ConfigureAwait(false)
            : default;
        return new StepState(report.IsUp, $"{Unit} is {report.ActiveState}{cause}");

        async Task<string> QuoteLogAsync()
        {
            var log = await ServiceLog.FindAsync(Deployment.Topology, Seen, NodeRole.Etcd, cancellation)
                .ConfigureAwait(false);
            var error = await log.ReadErrorAsync(Seen, TimeLimit, isRestarting: true, cancellation)
                .ConfigureAwait(false);
            return error is null ? "" : $", last error: {error.Line}";
        }
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await Settings.WriteCopyAsync(Changed, cancellation).ConfigureAwait(false);
        string[] arguments = [Unit, Dropin, File, Mark, Settings.VariablesText(), Fence, Settings.DropInText()];
        var command = AsRoot("sh", ["-c", Script, "zabbixdr", .. arguments]) with { Title = What };
        await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
    }

    private static TemporarySettings SettingsOf(MemberToRejoin member, string cluster, string state) =>
        TemporarySettings.For(
            member,
            [
                $"initial-cluster-state={state}", $"initial-cluster={cluster}",
                .. member.Config.Discovery.Select(flag => $"{flag}="),
            ]);
}
