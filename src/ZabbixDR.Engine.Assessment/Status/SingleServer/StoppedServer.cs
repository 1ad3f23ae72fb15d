using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status.SingleServer;

/// <summary>A single server's host answers, but PostgreSQL accepts no writes.</summary>
internal static class StoppedServer
{
    private const string NothingIfItStarts = "nothing if it starts";
    private const string CheckStorage = "Check the storage first. If files were only moved, put them back instead.";

    private static readonly CmdletCall s_recover = new CmdletCall("Restore-PgPointInTime").With("Latest");

    public static ScenarioDraft? Evaluate(Situation now)
    {
        var (state, server) = (now.State, now.State.Servers[0]);
        if (state.Primary is not null || state.Node(server.Name).Service(NodeRole.Postgres) is not { } service)
        {
            return null;
        }

        var scenario = now.Scenario(
            $"PostgreSQL on {server} is not running", IfYouWait.NoRecovery, NothingIfItStarts) with
        {
            Cause = Causes.Join(Causes.OfDisk(state, server.Name), Causes.Of(server.Name, service)),
        };
        var damaged = scenario with
        {
            Title = $"PostgreSQL on {server} cannot start: its data is damaged",
            Decision = CheckStorage,
        };
        var full = NodeDisks.FindFull(state, server.Name);
        return service switch
        {
            _ when server.Facts.Value is not null => InRecovery(now, service),
            _ when full is not null && NodeDisks.HoldsData(state, server.Name, full) =>
                FullDisk.Of(now, server.Name, $"{scenario.Title}: its disk is full") with { Loses = NothingIfItStarts },
            { HasData: false } => WithoutData(now, service, scenario),
            { IsConfigured: false } => scenario with
            {
                Title = $"{scenario.Title}: its postgresql.conf is missing",
                Next = NextCommand.RestoreConfiguration([server.Name]),
            },
            { Error.Value.NeedsNewData: true } => Recover(now, damaged),
            _ when LacksWalFolder(service) => Recover(now, scenario with
            {
                Title = $"{scenario.Title}: its last start found no WAL",
                Decision = "If you have mounted the volume of its WAL since, start it instead: "
                    + NextCommand.Systemctl(state, server.Name, service.Unit, "start"),
            }),
            _ when server.Postgres.IsStarting => Starting(now, service, scenario),

            // The log may be in any language, and blames the program if the file's version is damaged (xlog.c).
            _ when state.Leftovers.Servers is [{ IsControlDamaged: true }] => Recover(now, damaged with
            {
                Cause = Causes.Join("pg_controldata finds no valid control file", scenario.Cause),
                Decision = "Check the storage. Make sure that this is not a failed upgrade: PG_VERSION in the data "
                    + $"directory must say {state.Topology.Postgres!.Version}.",
            }),
            _ when state.Readings.RecentWal.Value?.Conflict is { } conflict =>
                Outdated(now, service, scenario with { Cause = $"{conflict}" }) with
                {
                    Loses = $"{conflict.OwnLoss}, and what was never archived",
                },
            _ when WhyOutdated(state) is { } why => Outdated(now, service, scenario with { Cause = why }),
            _ => Start(now, service, scenario),
        };
    }

    /// <summary>
    /// Without a file of its catalog, the server runs, but each login fails. A recovery cannot verify the state of such
    /// a server, so it is stopped first.
    /// </summary>
    public static ScenarioDraft? RefusesLogins(Situation now)
    {
        var (state, server) = (now.State, now.State.Servers[0]);
        return server.Postgres.Unknown is not { Kind: DrErrorKind.Remote }
            || state.Node(server.Name).Service(NodeRole.Postgres) is not { Error.Value.NeedsNewData: true } service
            ? null
            : now.Scenario(
                $"PostgreSQL on {server} accepts no logins: its data is damaged", IfYouWait.NoRecovery, "nothing") with
            {
                Scenario = FailureScenario.DatabaseCorruption,
                Cause = Causes.Of(server.Name, service),
                Decision = CheckStorage,
                Next = NextCommand.Systemctl(state, server.Name, service.Unit, "stop"),
                Note = "Get-DrScenario then advises the recovery.",
            };
    }

    /// <summary>Commits wait for a synchronous standby that is gone. No program lifts that here.</summary>
    public static ScenarioDraft? WaitsForStandby(Situation now)
    {
        if (now.State.Primary is not { Facts.Value: { SynchronousStandbyNames: [_, ..] names } facts } server
            || facts.Senders.Count(one => one.State is PgSyncState.Sync or PgSyncState.Quorum)
                >= StandbyNames.Parse(names).Needed
            || CommitLoss.OfSettings(now.State, server).IsPossible is true)
        {
            return null;
        }

        var title = $"{server} cannot commit transactions: there is no synchronous standby";
        string[] statements = ["ALTER SYSTEM SET synchronous_standby_names = ''", "SELECT pg_reload_conf()"];
        return now.Scenario(title, "commits resume when the standby is back", "nothing: nothing is committed") with
        {
            Cause = $"synchronous_standby_names is {names}",
            Decision = "Bring the standby back, or accept commits without one.",
            Next = RefusedWork.Sql(now, Psql.MaintenanceDatabase, statements),
        };
    }

    // The messages of ValidateXLOGDirectoryStructure in xlog.c, as for a link to a volume that is gone.
    private static bool LacksWalFolder(ServiceReading service) =>
        service is { IsDown: true, Error.Value.Line: var line }
        && (line.Contains("required WAL directory", StringComparison.Ordinal)
            || line.Contains("missing directory \"pg_wal/", StringComparison.Ordinal));

    // An archive that ends on an earlier timeline only lacks the newest WAL.
    private static string? WhyOutdated(DeploymentState state) => state.Leftovers switch
    {
        { Servers: [{ IsRestored: true }] } => "its data is a restored backup that has not finished its recovery",
        { Servers: [{ Wal: { } own }], Archive.Value: { } end } when end.Timeline >= own.Timeline && !own.Covers(end) =>
            $"its WAL ends at {own}, but the archive has WAL up to {end}",
        _ => null,
    };

    // Somebody has replaced the data. The commits that were not archived are then not in this pg_wal.
    private static ScenarioDraft Outdated(Situation now, ServiceReading service, ScenarioDraft scenario) =>
        scenario with
        {
            Title = $"{scenario.Title}, and its data is not the newest",
            Loses = LostHost.LossAfterArchive(now.State),
            Decision = "If the previous data directory still exists, put it back first: its pg_wal may have commits "
                + "that are not archived.",
            Next = s_recover,
            Note = "If you have restored this data on purpose, start it instead: "
                + NextCommand.Systemctl(now.State, now.State.Servers[0].Name, service.Unit, "start"),
        };

    // Debian's unit ignores a failed start. So the cause is only in the server's log, and the advice asks again.
    private static ScenarioDraft Start(Situation now, ServiceReading service, ScenarioDraft scenario)
    {
        var node = now.State.Servers[0].Name;
        var remedy = service.Error.Value?.Kind == FaultKind.Program
            ? $"Install the program or library that the error names on {node}, in the version that the data needs."
            : Causes.RemedyOf(now.State, node, NodeRole.Postgres);
        var hasFailed = service is { ActiveState: not "inactive", Error.Value: not null };
        var search = $"Unless it was only killed, correct the cause. On {node}, see journalctl -u {service.Unit}";
        var verb = service.ActiveState == "active" ? "restart" : "start";
        return scenario with
        {
            Alone = service.IsLooping ? "systemd keeps restarting PostgreSQL" : scenario.Alone,
            Decision = remedy ?? (hasFailed ? search : null),
            Next = NextCommand.Systemctl(now.State, node, service.Unit, verb),
            Note = "Then run Get-DrScenario again: systemctl may report success although the start has failed."
                + (remedy is null && hasFailed ? $" Only if the data is damaged, run {s_recover}." : ""),
        };
    }

    private static ScenarioDraft Starting(Situation now, ServiceReading service, ScenarioDraft scenario)
    {
        var server = now.State.Servers[0];
        return scenario with
        {
            Title = $"PostgreSQL on {server} accepts no connections yet",
            Cause = Causes.Join(server.Postgres.Failure!.Finding, scenario.Cause),
            Alone = $"{IfYouWait.Unknown}: PostgreSQL is starting or stopping. After a crash, it first replays its WAL",
            Next = NextCommand.Watch,
            Note = $"Its log shows the progress: {NextCommand.Log(now.State, server.Name, service)}",
        };
    }

    private static ScenarioDraft InRecovery(Situation now, ServiceReading service)
    {
        var server = now.State.Servers[0];
        var isStandby = server.Facts.Value!.IsStreaming;
        var title = $"PostgreSQL on {server} {(isStandby ? "is a standby" : "is in recovery")}, and accepts no writes";
        var alone = isStandby ? IfYouWait.NoRecovery : $"{IfYouWait.Unknown}: PostgreSQL may still be replaying WAL";
        return now.Scenario(title, alone, "not known") with
        {
            Decision = isStandby
                ? "Give the postgres role in the topology file to the server that it follows, and connect again."
                : "Read its log. If no other server has taken over, and it has replayed all that you want, run "
                    + "SELECT pg_promote() in psql.",
            Next = NextCommand.Log(now.State, server.Name, service),
        };
    }

    // Where postgresql.conf is in the data directory, the backup brings it back.
    private static ScenarioDraft WithoutData(Situation now, ServiceReading service, ScenarioDraft scenario)
    {
        const string Mount = "If the data is on a disk of its own, mount that instead.";
        var (state, paths) = (now.State, service.Paths);
        var left = state.Leftovers.BlockOn(state.Servers[0].Name, NodeRole.Postgres)?.Data;
        scenario = scenario with
        {
            Title = $"The data of PostgreSQL on {state.Servers[0]} is {(left is null ? "gone" : "incomplete")}",
            Cause = left?.ToString() ?? $"{paths?.PostgresDataDirectory} has no global/pg_control",
            Decision = left is null ? Mount : null,
        };
        var unread = DescribeStatus.BackupFailure(state);
        var isSetUp = state.Backups.Value?.Backups.Count > 0
            ? service.IsConfigured is true || paths?.PostgresConfigDirectory == paths?.PostgresDataDirectory
            : service.IsConfigured is true && unread is { Kind: not DrErrorKind.NotFound };
        return isSetUp ? Recover(now, scenario) : LostHost.Rebuild(now, scenario.Title) with
        {
            Cause = Causes.Join(scenario.Cause, unread?.Finding),
            Decision = $"{Mount} Otherwise make sure that the repository's storage is available.",
        };
    }

    private static ScenarioDraft Recover(Situation now, ScenarioDraft scenario) => scenario with
    {
        Scenario = FailureScenario.DatabaseCorruption,
        Loses = $"at most {LostHost.LossAfterArchive(now.State)}",
        Next = s_recover,
        Note = "Do not run pg_resetwal: it can leave the data inconsistent.",
    };
}
