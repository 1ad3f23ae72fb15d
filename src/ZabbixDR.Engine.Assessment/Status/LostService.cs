using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>A service does not work although its host answers.</summary>
internal static class LostService
{
    // After a start, a service finds the others, and PostgreSQL recovers and rewinds.
    private static readonly TimeSpan s_joining = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_starting = TimeSpan.FromSeconds(20);

    /// <summary>Whether a service or its host has just started.</summary>
    public static bool IsNew(DeploymentState state, string node, NodeRole role) =>
        IsNew(state.Node(node), state.Node(node).Service(role));

    /// <summary>A process is suspended. Its unit is active, and every request to it waits.</summary>
    public static ScenarioDraft? Suspended(Situation now)
    {
        var state = now.State;
        var (node, service) = AllServices(state).FirstOrDefault(one => one.Service.Suspended is not null);
        if (service is null)
        {
            return null;
        }

        // A former primary that goes on would accept writes beside the new one, until its Patroni notices.
        var leader = state.Primary ?? state.Servers.FirstOrDefault(one => state.MemberName(one) == state.Keys?.Leader);
        var isReplaced = service == node.Service(NodeRole.Postgres) && leader is not null && leader.Name != node.Name;
        var signal = isReplaced ? "--signal=KILL" : "--signal=CONT";
        var loses = (isReplaced, state.Primary) switch
        {
            (true, _) => $"nothing that {leader} has",
            (_, null) => now.LossWhileHanging,
            _ => now.LossNow(),
        };
        var scenario = now.Scenario($"{NameOf(now, node, service)} on {node} hangs", IfYouWait.NoRecovery, loses) with
        {
            Cause = Causes.Of(node.Name, service),
            Decision = "Make sure that nobody has suspended it on purpose.",
            Next = NextCommand.Systemctl(state, node.Name, service.Unit, "kill", signal),
            Note = isReplaced ? $"{leader} is the leader, so this server must not resume where it left off." : null,
        };
        return state.Primary is null
            ? scenario with { Title = $"The database has no known primary: {scenario.Title}" }
            : LostZabbix.NameOutageFirst(now, scenario);
    }

    /// <summary>A service answers at this moment, but systemd has had to restart it again and again.</summary>
    public static ScenarioDraft? Looping(Situation now)
    {
        // Zabbix exits by design until its old report has expired, so LostZabbix judges a running one by its log.
        var (node, service) = AllServices(now.State).FirstOrDefault(one =>
            one.Service is { IsLooping: true } and not { Role: NodeRole.ZabbixServer, ActiveState: "active" });
        var alone = $"{IfYouWait.Unknown} yet: systemd has just restarted the service, "
            + "which counts as up once it keeps running";
        if (service is null)
        {
            return null;
        }

        return now.Scenario($"{NameOf(now, node, service)} on {node} keeps restarting", alone, now.LossNow()) with
        {
            Cause = Causes.Of(node.Name, service),
            Decision = $"If it fails again, find the cause on {node}: journalctl -u {service.Unit}",
            Next = NextCommand.Watch,
        };
    }

    /// <summary>etcd or Patroni has not answered in time; null if its unit or its log shows a fault.</summary>
    public static ScenarioDraft? Late(Situation now, string node, NodeRole role)
    {
        var state = now.State;
        if (Causes.RequestFailure(state, node, role) is not { IsLate: true } late
            || state.Node(node).Service(role) is not (null or { ActiveState: "active", IsLooping: false })
            || state.Node(node).Service(role)?.Error.Value is { IsSpecific: true }
            || Causes.RemedyOf(state, node, role) is not null)
        {
            return null;
        }

        var scenario = now.Late($"{(role == NodeRole.Etcd ? "etcd" : "Patroni")} on {node}", late);
        return Of(now, node, role, scenario) with { Title = scenario.Title };
    }

    /// <summary>Completes a scenario with the cause, and with the way to get the service of a role back.</summary>
    public static ScenarioDraft Of(Situation now, string node, NodeRole role, ScenarioDraft scenario)
    {
        var state = now.State;
        if (role == NodeRole.Postgres && UnsupportedLayout.OfServer(state.Server(node)) is { } layout)
        {
            return scenario with { Cause = layout.Reason, Decision = layout.Remedy, Next = NextCommand.TestTopology };
        }

        scenario = scenario with { Cause = Causes.Of(state, node, role) ?? scenario.Cause };
        if (state.Primary is { } primary && primary.Name != node
            && state.Node(node).Service(role) is { Error.Value.IsOfOtherDatabase: true })
        {
            return scenario with
            {
                Loses = $"what was written only to the other database on {node}; its data is moved aside",
                Decision = $"{node} has another database than the cluster, as after initdb. Make sure that {primary} "
                    + "has the right one.",
                Next = NextCommand.Rebuild(state, [state.Node(node)]),
            };
        }

        if (state.Node(node).Service(role) is { } service)
        {
            var failure = Causes.RequestFailure(state, node, role);
            return Of(now, node, service, Causes.RemedyOf(state, node, role), failure, scenario);
        }

        return IsNew(state, node, role) ? Joining(node, scenario) : scenario with
        {
            Decision = $"Get access to {node}, and find out why its service does not answer.",
            Next = NextCommand.TestNode(node),
        };
    }

    /// <param name="now">The situation.</param>
    /// <param name="node">The service's node.</param>
    /// <param name="remedy">What cures its cause; null if that is not known.</param>
    /// <param name="failure">Why this machine's request to it failed; null if there was none.</param>
    /// <param name="scenario">The scenario so far.</param>
    public static ScenarioDraft Of(
        Situation now, string node, ServiceReading service, string? remedy, DrException? failure,
        ScenarioDraft scenario)
    {
        var state = now.State;
        string[] options = service.Role == NodeRole.Etcd && WaitsForQuorum(state, node) ? ["--no-block"] : [];
        ProgramCall Systemctl(string verb) => NextCommand.Systemctl(state, node, service.Unit, [verb, .. options]);

        // A restart of Patroni would stop its PostgreSQL. One that answers retries by itself, and a reload reads its
        // configuration and certificates.
        var isServing = service == state.Node(node).Service(NodeRole.Postgres) && service.ActiveState == "active"
            && state.Servers.Any(
                one => one.Name == node && (one.Facts.Value is not null || one.Patroni.Status is not null));
        var again = Systemctl(isServing ? "reload" : "restart");
        return service switch
        {
            { ActiveState: "inactive" } => scenario with { Decision = remedy, Next = Systemctl("start") },
            { ActiveState: "deactivating", IsLooping: false } when remedy is null => scenario with
            {
                Alone = $"{service.Unit} stops, at the latest when its TimeoutStopSec expires",
                Next = NextCommand.Watch,
            },
            { ActiveState: "failed" } => scenario with
            {
                Decision = remedy ?? $"If it fails again, find the cause on {node}: journalctl -u {service.Unit}",
                Next = Systemctl("start"),
            },

            // Its log may still have the errors of its start, which another restart would only repeat.
            { Restarts: 0, Error.Value: not { Kind: FaultKind.ZabbixStart } }
                when remedy is not null && service.Age < s_starting => Joining(node, scenario) with
                {
                    Alone = $"{IfYouWait.NoRecovery}, unless the cause is already fixed: {node} has just started",
                    Decision = $"If it does not recover: {remedy}",
                },
            _ when remedy is not null => scenario with { Decision = remedy, Next = again },
            _ when failure?.Kind is DrErrorKind.Authentication or DrErrorKind.Permission =>
                scenario with { Decision = failure.Remedy, Next = isServing ? again : NextCommand.TestTopology },
            { Error.Value: not ({ IsPermanent: true } or { NeedsNewData: true }) }
                when IsNew(state.Node(node), service) => Joining(node, scenario),
            { ActiveState: "active" } when failure is { IsLate: true } => scenario with
            {
                Title = $"{scenario.Title}: its answer is late",
                Decision = $"{service.Unit} on {node} is running. Check the load on the host, and "
                    + "whether a firewall has closed its port.",
                Next = NextCommand.AskAgain,
            },
            _ => scenario with
            {
                Decision = scenario.Cause is null
                    ? $"{service.Unit} on {node} is {service.ActiveState}, but it does not work. Find the cause."
                    : "Correct the cause. If it is a connection, check the port, and the service at its other end.",
                Next = NextCommand.Log(state, node, service),
            },
        };
    }

    private static IEnumerable<(NodeReading Node, ServiceReading Service)> AllServices(DeploymentState state) =>
        state.Nodes.SelectMany(
            node => node.Services.Append(node.Pooler.Value).OfType<ServiceReading>(), (node, one) => (node, one));

    // etcd tells systemd that it has started only once it has a quorum. Until then, systemctl would not return.
    private static bool WaitsForQuorum(DeploymentState state, string node)
    {
        var members = state.Readings.Etcd;
        var others = members.Count(
            one => one.Name != node && state.Node(one.Name).Service(NodeRole.Etcd) is { IsDown: false });
        return state.Etcd.HasQuorum is false && (others + 1) * 2 <= (state.Etcd.Voters ?? members.Count);
    }

    private static bool IsNew(NodeReading node, ServiceReading? service) => node.Uptime < s_joining
        || (service is { IsStopped: false, Restarts: <= ServiceReading.UsualRestarts } && service.Age < s_joining);

    /// <summary>A start is no evidence that it will succeed. So this promises nothing, and sets a limit.</summary>
    public static ScenarioDraft Joining(string node, ScenarioDraft scenario) => scenario with
    {
        Alone = $"{IfYouWait.Unknown} yet: {node} has just started, and should join within about a minute",
        Decision = scenario.Cause is null ? scenario.Decision : "If it does not, correct the cause.",
        Next = NextCommand.Watch,
    };

    private static string NameOf(Situation now, NodeReading node, ServiceReading service) => service.Role switch
    {
        _ when service == node.Pooler.Value => "PgBouncer",
        NodeRole.Etcd => "etcd",
        NodeRole.ZabbixServer => "The Zabbix server",
        _ => service.Suspended switch
        {
            "postgres" or "postmaster" => "PostgreSQL",
            "pgbackrest" => "pgBackRest",
            _ => now.State.Topology.Layout().Service,
        },
    };
}
