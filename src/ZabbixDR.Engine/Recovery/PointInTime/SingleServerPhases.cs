using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// How a point-in-time recovery stops and starts a single server. No standby has its last commits, and nothing rewrites
/// its settings. So the recovery carries both over from the old data.
/// </summary>
internal sealed class SingleServerPhases(DeploymentSession deployment, PointInTimeRecovery recovery)
    : PointInTimePhases(deployment, recovery)
{
    private const string NoSynchronousStandby = $"{VerifyNoStandby.Synchronous} = ''";

    // The units of Debian and of PGDG allow an hour for the checkpoint of the stop.
    private static readonly TimeSpan s_stopLimit = TimeSpan.FromHours(1);

    public override IEnumerable<DrObservation> Observed =>
        Recovery.ForeignStandbys.Select(standby => new DrObservation("standby", standby));

    public override IEnumerable<string> ToDo => new[]
    {
        Recovery.ForeignStandbys.Count == 0
            ? null
            : "Stop the standby, and rebuild it with pg_basebackup. Do not promote it: it has the data from before "
                + "this recovery. If it uses a replication slot, re-create the slot.",
        HasSynchronousStandby
            ? "Commits no longer wait for a standby. When yours is streaming again, set synchronous_standby_names with "
                + "ALTER SYSTEM, and reload PostgreSQL."
            : null,
    }.OfType<string>();

    protected override string? WalToReach => ReplaysAll ? Saved : null;

    // It is not named after the run. If a run is abandoned after it has overwritten the data, the next one needs it.
    private string Saved => $"{Target.DataDirectory}.zabbixdr-saved";

    // While the service runs, nothing is saved: the data in use stays as it is until the cutover.
    private string CurrentFiles => Recovery.StopsFirst ? Saved : Target.DataDirectory;

    private bool ReplaysAll => Goal.Kind == RecoveryTargetKind.Latest && Recovery.Path.Gap is null;

    private IReadOnlyList<string> Push => Deployment.PgBackRest.On(Target.Node).PushOffline();

    private bool HasSynchronousStandby =>
        Recovery.ForeignStandbys.Any(one => one.StartsWith(VerifyNoStandby.Synchronous, StringComparison.Ordinal));

    public override string Loses(RecoveryLoss loss) =>
        ReplaysAll && Primary is null && loss.Since is null && Recovery.Path.Conflict is null
            ? $"{loss.Text}, unless it can still be read in pg_wal: that WAL is saved first, and replayed too"
            : loss.Text;

    public override IEnumerable<DrPlanStep?> StopBeforeRestore() =>
    [
        .. base.StopBeforeRestore(),
        SaveWal.Plan(Target, Saved, Postgres.User, Push, Recovery.Path.Set) with
        {
            Timeline = Request.Timeline,
            GivenUpFrom = Recovery.Path.Conflict?.Segment,
        },
        CarrySettings.Plan(Target, Target.DataDirectory, Saved, Postgres.User).Saving(Run, Request.InPlace),
    ];

    public override IEnumerable<DrPlanStep?> Recover() =>
    [
        ReplaysAll || Request.InPlace
            ? AddSavedWal.Plan(Target, Saved, Copy.DataDirectory, Postgres.User, Request.InPlace ? Push : [])
            : null,
        .. base.Recover(),
    ];

    public override IEnumerable<DrPlanStep?> SwapData() => [KeepSettings(), .. base.SwapData()];

    public override IEnumerable<DrPlanStep?> Complete() =>
    [
        .. base.Complete().Select(step => step is EndUnits last && last.Node == Target.Node.Name && Recovery.StopsFirst
            ? last with { Data = Saved, Commands = [.. last.Commands, $"rm -rf -- {Saved}"] }
            : step),
    ];

    protected override IEnumerable<DrPlanStep?> Stop(IEnumerable<DrPlanStep?> readLast) =>
    [
        Request.AcceptStandbyRebuild ? null : VerifyNoStandby.Plan(Target),
        .. PlanSteps.InParallel(FenceZabbix()),
        .. readLast,
        Primary is null ? null : NotePosition(),
        FenceServer() with { TimeLimit = s_stopLimit },
        StopLeftover(Target, "systemd does not stop a server that was started with pg_ctl."),
    ];

    protected override IEnumerable<DrPlanStep?> BeforeStart() => [Request.InPlace ? KeepSettings() : null];

    // A server that crashes again and again can hang in its shutdown, and systemd would wait for an hour. It accepts no
    // commits, and its WAL survives a kill.
    private FenceUnit FenceServer()
    {
        var fence = Fence(Target.Node, Target.Unit, "PostgreSQL must not be started on the old data.");
        return Primary is null ? fence.OrKill() : fence;
    }

    // With the name of a standby that cannot follow, every commit would wait forever.
    private CarrySettings KeepSettings() =>
        CarrySettings.Plan(Target, CurrentFiles, Copy.DataDirectory, Postgres.User) with
        {
            Line = HasSynchronousStandby ? NoSynchronousStandby : "",
        };

    private VerifyPrimaryUnchanged NotePosition() =>
        VerifyPrimaryUnchanged.Plan("verify-primary-last", Target.ToReplace(), [Target.ToReplace()]) with
        {
            Why = "The result reports the data loss up to that position.",
            Commands = ["(PostgreSQL) SELECT pg_current_wal_lsn()"],
            What = "Record PostgreSQL's current WAL position",
            Proof = "PostgreSQL reports its position, or is down.",
        };
}
