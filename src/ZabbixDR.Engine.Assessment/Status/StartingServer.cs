using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>Whether waiting helps a server that neither leads nor follows.</summary>
internal static class StartingServer
{
    // A standby that cannot stream would follow a busy primary through the archive forever. Without PostgreSQL's
    // programs, Patroni may copy the data again and again.
    public static bool IsMoving(DeploymentState state, ServerReading server) => ServiceOf(state, server) is
    {
        Progress.IsMoving: true,
        Error.Value: not ({ IsOfStream: true } or { IsOfServerProgram: true }),
    };

    /// <summary>Why its own data will never let it start; null if that is not known.</summary>
    public static string? WhyNever(DeploymentState state, ServerReading server)
    {
        var isListed = state.Readings.Archives.Value is not null && !RepositoryRules.Unread(state).Any();
        return ServiceOf(state, server) switch
        {
            _ when !state.DoesNotStart(server) => null,
            { Progress.MissingSegment: { } segment } when isListed =>
                $"{server} needs the WAL segment {segment}, which neither its pg_wal nor the archive has",
            { Progress: { MissingSegment: { } segment, IsMoving: false } } =>
                $"{server} needs the WAL segment {segment}: its pg_wal lacks it, and the archive could not be listed",
            { Error.Value.Kind: FaultKind.DataDamaged, Progress.IsMoving: false } => $"the data of {server} is damaged",
            _ => null,
        };
    }

    /// <summary>Advises a wait for a server that gets further or has just started, and otherwise its log.</summary>
    public static ScenarioDraft Advise(DeploymentState state, ServerReading server, ScenarioDraft scenario)
    {
        if (IsMoving(state, server))
        {
            var alone = $"{server} is copying data or replaying WAL, and joins when that is done";
            return scenario with { Alone = alone, Next = NextCommand.Watch };
        }

        if (LostService.IsNew(state, server.Name, NodeRole.Postgres))
        {
            return LostService.Joining(server.Name, scenario);
        }

        var service = ServiceOf(state, server);
        var idle = $"{server} has neither copied data nor replayed WAL in {ServerProgress.WatchedSeconds} s";
        return scenario with
        {
            Alone = service switch
            {
                not { Progress: not null } => $"{IfYouWait.Unknown}: the progress of {server} could not be read",
                { Error.Value: null } when state.MemberOf(server)?.State == PatroniState.CreatingReplica =>
                    $"{IfYouWait.Unknown}: {idle}, but pg_basebackup first waits for a checkpoint on the primary",
                _ => $"probably no recovery: {idle}",
            },
            Decision = scenario.Cause is null
                ? $"Read the logs of Patroni and PostgreSQL on {server}: no cause is known."
                : "Correct the cause. If it is a connection, check the port, and the service at its other end.",
            Next = service is null
                ? NextCommand.TestNode(server.Name)
                : NextCommand.Log(state, server.Name, service),
        };
    }

    private static ServiceReading? ServiceOf(DeploymentState state, ServerReading server) =>
        state.Node(server.Name).Service(NodeRole.Postgres);
}
