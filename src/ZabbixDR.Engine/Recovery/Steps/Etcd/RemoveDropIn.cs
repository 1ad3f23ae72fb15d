using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Removes the run's drop-in from etcd's unit. If it has set the flag force-new-cluster, etcd is restarted without it.
/// </summary>
internal sealed record RemoveDropIn : NodeStep
{
    private const string Flag = "ETCD_FORCE_NEW_CLUSTER";

    public required string Unit { get; init; }
    public required IReadOnlyList<string> Files { get; init; }
    public required bool Restarts { get; init; }

    /// <summary>Plans the removal after the start with the flag.</summary>
    public static DrPlanStep Unflag(MemberToRejoin member, TimeSpan limit) => Plan(member, restart: true, limit) with
    {
        Id = $"remove-drop-in-{member.Node.Name}",
        What = $"Remove the flag force-new-cluster and restart {member.Unit}",
        Why = "With the flag, each start would remove all other members again.",
        Proof = $"The file is gone, and the environment of the running process has no {Flag} (/proc/PID/environ).",
        Undo = "Nothing to undo.",
    };

    /// <summary>Plans the removal after the first start of a member that has joined.</summary>
    public static DrPlanStep Tidy(MemberToRejoin member) => Plan(member, restart: false, TimeSpan.FromMinutes(1)) with
    {
        Id = $"clean-up-{member.Node.Name}",
        What = "Delete the temporary settings for the first start",
        Why = "etcd ignores the initial cluster once it has data. Its own configuration was not changed.",
        Proof = "The files are gone, and systemd has reloaded its units since.",
        Undo = "Nothing to undo.",
    };

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        foreach (var path in Files)
        {
            if (await NodeFiles.StatAsync(Seen, path, cancellation).ConfigureAwait(false) is not null)
            {
                return StepState.NotDone($"{path} exists");
            }
        }

        var shown = await UnitProperties.ReadAsync(Seen, Unit, "NeedDaemonReload,DropInPaths", cancellation)
            .ConfigureAwait(false);
        if (shown["NeedDaemonReload"] == "yes" || shown["DropInPaths"].Contains(Files[0], StringComparison.Ordinal))
        {
            return StepState.NotDone("systemd has not reloaded its units since");
        }

        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        if (!Restarts || report is not { ActiveState: "active", MainPid: > 0 })
        {
            return new StepState(!Restarts, $"{Unit} is {report.ActiveState}");
        }

        var environment = $"/proc/{report.MainPid.ToString(CultureInfo.InvariantCulture)}/environ";
        string[] arguments = ["-z", "-q", $"^{Flag}=", environment];
        var grep = new ObservingCommand("grep", arguments) { User = "root", AcceptedExitCodes = [0, 1] };
        var isGone = (await Seen.RunAsync(grep, cancellation).ConfigureAwait(false)).ExitCode == 1;
        return new StepState(isGone, $"{environment} has {(isGone ? "no " : "")}{Flag}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await Changed.RunAsync(AsOwner.Remove([.. Files]), cancellation).ConfigureAwait(false);
        await Changed.RunAsync(AsRoot("systemctl", "daemon-reload"), cancellation).ConfigureAwait(false);
        if (Restarts)
        {
            await Changed.RunAsync(Restart(Unit) with { TimeLimit = TimeLimit }, cancellation).ConfigureAwait(false);
        }
    }

    private static RemoveDropIn Plan(MemberToRejoin member, bool restart, TimeSpan limit) => new()
    {
        Id = "",
        Node = member.Node.Name,
        What = "",
        Why = "",
        Commands =
        [
            AsOwner.Remove(FilesOf(member)).Title!,
            "systemctl daemon-reload",
            .. restart ? [Restart(member.Unit).ToString()] : Array.Empty<string>(),
        ],
        Idempotent = true,
        Proof = "",
        Undo = "",
        TimeLimit = limit,
        Unit = member.Unit,
        Files = FilesOf(member),
        Restarts = restart,
    };

    private static string[] FilesOf(MemberToRejoin member) => member.Config.ConfigFile is null
        ? [member.DropIn, member.Variables]
        : [member.DropIn, member.Variables, TemporarySettings.CopyBeside(member.Variables)];

    private static ChangingCommand Restart(string unit) => AsRoot("systemctl", "restart", unit);
}
