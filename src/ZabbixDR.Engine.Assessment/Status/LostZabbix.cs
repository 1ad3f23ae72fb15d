using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>The database has a primary, but a Zabbix server or the pooler before it does not work.</summary>
internal static class LostZabbix
{
    private const string Outage = "Nothing is monitored";

    // Five values of an item that is measured every minute.
    private static readonly TimeSpan s_missing = TimeSpan.FromMinutes(5);

    // One such value. It is enough where the server logs that it cannot write its history.
    private static readonly TimeSpan s_refused = TimeSpan.FromSeconds(70);

    /// <summary>
    /// No server reports, so none will take over. That is repaired before any host that only gave redundancy. Without
    /// a quorum the primary is about to stop, and hosts without data or configuration need a rebuild instead.
    /// </summary>
    public static ScenarioDraft? StopsMonitoring(Situation now)
    {
        var state = now.State;
        if (!IsOutage(state) || state.Etcd.HasQuorum is false || !state.Zabbix.Reports.All(ZabbixRules.IsDown))
        {
            return null;
        }

        // After a failover, a server that runs reconnects by itself.
        var isReconnecting = now.FailoverDue + state.Zabbix.FailoverDelay > state.At;
        var server = Missing(state).FirstOrDefault(one =>
            state.Node(one.Name).Service(NodeRole.ZabbixServer) is { } unit
            && !state.Zabbix.IsUnconfigured(one.Name)
            && (now.Silent.Count == 0 || !isReconnecting || unit.IsStopped));
        var scenario = OfPooler(now, state.Primary!, isUsed: true) ?? RefusedWork.Judge(now, lacksValues: true)
            ?? (server is null ? null : OfServer(now, server));
        return scenario is null ? null : scenario with
        {
            Scenario = now.LostSites.Count > 0 ? FailureScenario.SiteLoss : FailureScenario.ServerFailure,
            Since = now.LastWrite,
        };
    }

    /// <summary>
    /// Puts an outage of the monitoring at the head of a title. A standby that reports reaches the database, and only
    /// waits for the failover delay. A host that is off must then not look like the cause.
    /// </summary>
    public static ScenarioDraft NameOutageFirst(Situation now, ScenarioDraft scenario)
    {
        if (!IsOutage(now.State))
        {
            return scenario;
        }

        var zabbix = now.State.Zabbix;
        var isWaiting = !zabbix.Reports.All(ZabbixRules.IsDown) && CrashLoop(now) is null;
        return !isWaiting ? scenario with { Title = $"{Outage}. {scenario.Title}" } : scenario with
        {
            Title = $"{Outage} until a standby Zabbix server takes over. Also: {scenario.Title}",
            Note = ($"The standby reaches the database, and waits up to {Ages.Text(zabbix.FailoverDelay)}, the "
                + $"failover delay. {scenario.Note}").TrimEnd(),
        };
    }

    public static ScenarioDraft? Evaluate(Situation now)
    {
        var state = now.State;
        if (state.Primary is not { } primary)
        {
            return null;
        }

        var pooler = state.Servers.OrderByDescending(one => one == primary)
            .Select(one => OfPooler(now, one, isUsed: false)).FirstOrDefault(found => found is not null);
        if (pooler is not null || state.Readings.Zabbix.Count == 0)
        {
            return pooler;
        }

        var lacksValues = state.Readings.Collection.Unknown is not null
            || (state.Readings.Collection.Value?.NewestAge > s_refused && !StoresNumbersElsewhere(state));
        if (RefusedWork.Judge(now, lacksValues) is { } refused)
        {
            return refused;
        }

        if (primary.HaNodes.Unknown is { Kind: DrErrorKind.Timeout } late)
        {
            return now.Late($"PostgreSQL on {primary}", late, "Zabbix is running");
        }

        if (primary.HaNodes.Value is null)
        {
            return Of(now, $"Zabbix's database on {primary} cannot be read") with
            {
                Cause = Causes.Join(
                    Causes.Of(state, primary.Name, NodeRole.Postgres), primary.HaNodes.Unknown?.Finding),
                Decision = primary.HaNodes.Unknown?.Remedy,
                Next = new CmdletCall("Get-ZabbixHaNode"),
            };
        }

        if (CrashLoop(now) is { } crashes)
        {
            return crashes;
        }

        if (Missing(state).FirstOrDefault() is { } server)
        {
            return OfServer(now, server) with { Scenario = FailureScenario.ServerFailure };
        }

        if (state.Zabbix.Active is { } active)
        {
            return (StoresNumbersElsewhere(state) ? null : NotCollecting(now, active)) ?? PortClosed(now);
        }

        return Of(now, "No Zabbix server is active") with
        {
            Scenario = FailureScenario.ServerFailure,
            Alone = "a standby Zabbix server takes over after the failover delay",
            Next = NextCommand.Watch,
        };
    }

    public static string? NoteOnHistory(DeploymentState state) => StoresNumbersElsewhere(state)
        ? "Zabbix's history is outside PostgreSQL, so it was not checked whether values arrive. "
        : null;

    // The history tables keep the rows from before such a store was set up. Their age would look like an outage.
    private static bool StoresNumbersElsewhere(DeploymentState state)
    {
        var active = state.Zabbix.Active is { } report ? state.Zabbix.NodeOf(report) : null;
        return state.Readings.Zabbix.Where(server => active is null || server.Name == active)
            .SelectMany(server => server.Settings.Value?.HistoryStores ?? []).Any(store => store.HasNumbers);
    }

    private static bool IsOutage(DeploymentState state) =>
        state is { Primary.HaNodes.Value: not null, Readings.Zabbix.Count: > 0, Zabbix.Active: null };

    // A server that only has to be started comes first, and then one that names its cause.
    private static IEnumerable<ZabbixReading> Missing(DeploymentState state) => state.Zabbix.Unreported
        .OrderBy(one => state.Node(one.Name).Service(NodeRole.ZabbixServer)?.Fit.Value is { Fits: false })
        .ThenByDescending(one => state.Node(one.Name).Service(NodeRole.ZabbixServer)?.ActiveState == "inactive")
        .ThenByDescending(one => Causes.RemedyOf(state, one.Name, NodeRole.ZabbixServer) is not null);

    private static ScenarioDraft OfServer(Situation now, ZabbixReading server)
    {
        var (state, primary) = (now.State, now.State.Primary!.Name);
        if (ZabbixUpgrade.OfServer(now, state.Node(server.Name)) is { } differs)
        {
            return differs;
        }

        var title = IsOutage(state) && state.Zabbix.Unreported.Count == state.Readings.Zabbix.Count
            && state.Readings.Zabbix.Count > 1
            ? $"No Zabbix server reports; repair the one on {server.Name} first"
            : $"The Zabbix server on {server.Name} does not report";
        var scenario = LostService.Of(now, server.Name, NodeRole.ZabbixServer, Of(now, title));
        if (state.Node(server.Name).Service(NodeRole.ZabbixServer) is { IsStopped: true }
            && StartRefusal(state, server.Name) is { } refusal)
        {
            scenario = scenario with { Note = refusal, Next = NextCommand.AskAgain };
        }

        // The server's log has only what the pooler, or a load balancer before it, has answered.
        var kind = state.Node(server.Name).Service(NodeRole.ZabbixServer)?.Error.Value?.Kind;
        var behind = state.Node(primary).Pooler.Value switch
        {
            { ClosedPort: { } why } when kind == FaultKind.Connection =>
                $"the port of PgBouncer on {primary} is closed: {why}",
            { Error.Value.IsSpecific: true } pooler
                when kind is not (null or (>= FaultKind.Program and <= FaultKind.Configuration)) =>
                Causes.Of(primary, pooler),
            _ => null,
        };
        var closed = state.Node(primary).Service(NodeRole.Postgres)?.ClosedPort;
        var rest = (closed, state.Topology.Layout().HasPatroni) switch
        {
            ({ } shut, true) when kind == FaultKind.Connection =>
                $"no load balancer can ask Patroni on {primary} whether it is the leader: {shut}",
            ({ } shut, false) when kind >= FaultKind.Connection =>
                $"the port of PostgreSQL on {primary} is closed: {shut}",
            _ => null,
        };
        return OfReadOnly(state, server, scenario with { Cause = Causes.Join(scenario.Cause, rest ?? behind) });
    }

    // PgBouncer greets each client with the state of a pool's first connection. If that was made before the promotion,
    // libpq takes the primary for a standby until PgBouncer is restarted.
    private static ScenarioDraft OfReadOnly(DeploymentState state, ZabbixReading server, ScenarioDraft scenario)
    {
        if (state.Node(server.Name).Service(NodeRole.ZabbixServer) is not { IsStopped: false, Error.Value: { } error })
        {
            return scenario;
        }

        var primary = state.Primary!.Name;
        if (state.Topology.Pooler is { } pooler && ZabbixServerLog.ReadOnlyAddresses(error).Any(MayBePrimarysPooler))
        {
            return scenario with
            {
                Alone = IfYouWait.NoRecovery,
                Decision = $"{primary} accepts writes. Unless a load balancer routes to a standby, PgBouncer on "
                    + $"{primary} still reports the state from before the promotion. A restart closes its connections.",
                Next = NextCommand.Systemctl(state, primary, pooler.Unit, "restart"),
            };
        }

        return error.Kind == FaultKind.ReadOnly
            ? scenario with { Decision = ZabbixServerLog.ReadOnlyRemedy }
            : scenario;

        bool MayBePrimarysPooler(DatabaseAddress at) =>
            state.Servers.FirstOrDefault(one => state.Node(one.Name).IsCalled(at.Address)) is not { } host
            || (at.Port != state.Topology.Postgres!.Port
                && (host.Name == primary || at.Port != state.Topology.Pooler?.Port));
    }

    // A server whose cache is too small reports at each start, and crashes as soon as it is active.
    private static ScenarioDraft? CrashLoop(Situation now)
    {
        var node = now.State.Nodes.FirstOrDefault(one =>
            one.Service(NodeRole.ZabbixServer) is { HasJustRestarted: true } unit
            && ZabbixServerLog.IsCrash(unit.Error.Value));
        if (node is null)
        {
            return null;
        }

        var scenario = LostService.Of(
            now,
            node.Name,
            NodeRole.ZabbixServer,
            Of(now, $"The Zabbix server on {node} crashes") with { Scenario = FailureScenario.ServerFailure });
        return StartRefusal(now.State, node.Name) is { } refusal
            ? scenario with { Alone = "systemd restarts the Zabbix server", Note = refusal, Next = NextCommand.Watch }
            : scenario;
    }

    // A server that has not shut down cleanly leaves its row in ha_node. Until that is older than the failover delay,
    // the next start takes it for a duplicate node and fails (ha_manager.c). So no start is advised until then.
    public static string? StartRefusal(DeploymentState state, string node) =>
        state.Zabbix.ReportOf(node) is { Status: not ZabbixHaStatus.Stopped, Age.Ticks: >= 0 } report
        && state.Zabbix.FailoverDelay - report.Age is { Ticks: > 0 } left
            ? $"Zabbix refuses to start on {node} for another {Math.Ceiling(left.TotalSeconds):0} s, until its last "
                + "report is older than the failover delay."
            : null;

    private static ScenarioDraft? PortClosed(Situation now) =>
        now.State.Nodes.FirstOrDefault(one => one.Service(NodeRole.ZabbixServer)?.ClosedPort is not null) is { } node
            ? Of(now, $"No other host reaches the port of the active Zabbix server on {node}") with
            {
                Cause = node.Service(NodeRole.ZabbixServer)!.ClosedPort,
                Decision = "Open the port, or correct ListenIP: active agents, proxies and frontends need it.",
                Next = NextCommand.Watch,
            }
            : null;

    private static ScenarioDraft? OfPooler(Situation now, ServerReading server, bool isUsed)
    {
        if (now.State.Node(server.Name).Pooler.Value is not { Silence: { } silence } pooler
            || (isUsed && !now.State.Zabbix.UsesPooler))
        {
            return null;
        }

        var scenario = Of(now, $"PgBouncer on {server} does not answer") with
        {
            Cause = Causes.Join(
                Causes.OfDisk(now.State, server.Name),
                Causes.Of(server.Name, pooler),
                pooler.IsStopped ? null : silence),
        };
        var remedy = Causes.RemedyOf(pooler.Error.Value?.Kind, server.Name);
        return LostService.Of(now, server.Name, pooler, remedy, failure: null, scenario);
    }

    private static ScenarioDraft? NotCollecting(Situation now, ZabbixHaNode active)
    {
        var (state, node) = (now.State, now.State.Zabbix.NodeOf(active));
        var service = node is null ? null : state.Node(node).Service(NodeRole.ZabbixServer);
        var limit = service?.Error.Value is { IsOfHistory: true } ? s_refused : s_missing;
        if (state.Readings.Collection.Value?.NewestAge is not { } age || age <= limit || service?.Age <= limit
            || WrongClock.Explains(state, node, age, limit))
        {
            return null;
        }

        // A server that runs also logs errors that have nothing to do with its history.
        var isLogged = service?.Error.Value is { } error && ZabbixServerLog.IsOfDatabase(error);
        return Of(now, $"{Outage}. The active Zabbix server has stored no value for {Ages.Text(age)}") with
        {
            Scenario = FailureScenario.ServerFailure,
            Since = state.At - age,
            Cause = node is null
                ? null
                : Causes.Join(Causes.OfDisk(state, node), isLogged ? Causes.Of(node, service!) : null),
            Decision = "If it has been active for more than a minute, a history syncer may hang on a dead database "
                + "connection. Close that connection first: a restart of Zabbix would hang too.",
            Next = service is null ? new CmdletCall("Get-ZabbixHaNode") : NextCommand.Log(state, node!, service),
        };
    }

    private static ScenarioDraft Of(Situation now, string title) =>
        now.Scenario(title, IfYouWait.NoRecovery, now.LossNow());
}
