namespace ZabbixDR.Engine.Checks;

/// <summary>The Error rows for subjects of which the state has no answer. No check asks them a second time.</summary>
internal static class Unexamined
{
    /// <summary>The row of a check that needs the primary's facts, where the state does not have them.</summary>
    public static DrCheck Primary(DeploymentState state, string? expected)
    {
        var finding = state.Servers is [var only]
            ? $"PostgreSQL on {only} {only.Postgres.Evidence}"
            : $"none of {string.Join(", ", state.Servers)} answers as the only primary";
        return state.Primary?.Postgres.Failure is { } failure
            ? Verdict.Unknown(failure, expected)
            : Verdict.Unknown(null, finding, "Get-DrScenario shows what has happened.") with { Expected = expected };
    }

    /// <summary>The row of a subject that cannot be tried in a deployment that is set up like this one.</summary>
    public static DrCheck ByDesign(string? node, string finding) => Verdict.Unknown(
        node,
        finding,
        "Try it by hand after each change. Then accept this result in readiness.accepted, with the status error.");

    /// <summary>A row for each server whose PostgreSQL did not answer.</summary>
    public static IEnumerable<DrCheck> Servers(IEnumerable<ServerReading> servers, string? expected) =>
        from server in servers
        where server.Facts.Unknown is not null
        select Verdict.Unknown(server.Facts.Unknown!, expected) with { Node = server.Name };

    /// <summary>A row for each server whose host does not answer at all.</summary>
    public static IEnumerable<DrCheck> Hosts(DeploymentState state, string expected) =>
        Servers(state.Servers.Where(server => !state.Answers(server.Name)), expected);

    /// <summary>The row of a check that needs Patroni's dynamic configuration, where no member returned it.</summary>
    public static DrCheck Patroni(DeploymentState state, string expected)
    {
        const string Remedy =
            "Get-PatroniCluster shows which members answer, and Test-EtcdEndpoint shows the state of etcd.";
        var failures = state.Servers.Where(server => server.Patroni.Failure is not null)
            .Select(server => $"{server}: {server.Patroni.Failure!.Finding}");
        var finding = state.Patroni is { } cluster
            ? cluster.Reason ?? "no member returned Patroni's dynamic configuration"
            : $"no Patroni member answers ({string.Join("; ", failures)})";
        return Verdict.Unknown(null, finding, Remedy) with { Expected = expected };
    }

    /// <summary>A row for each member of etcd that did not report its status.</summary>
    public static IEnumerable<DrCheck> EtcdMembers(DeploymentState state, string expected) =>
        from member in state.Readings.Etcd
        where member.Endpoint.Version is null
        let finding = member.Endpoint.Reason ?? "no answer"
        select Verdict.Unknown(member.Name, finding, "See Test-EtcdEndpoint.").Because(member.Members.Unknown) with
        {
            Expected = expected,
        };

    /// <summary>A row for each repository that could not be read. One that lacks the stanza has been read.</summary>
    public static IEnumerable<DrCheck> Repositories(DeploymentState state, string expected) =>
        from failure in state.Backups.Value?.Failures ?? [state.Backups.Unknown!]
        where state.Backups.Value is null || failure.Kind != DrErrorKind.NotFound
        select Verdict.Unknown(failure, expected);

    /// <summary>The same for a check of kept backups, which only some deployments have.</summary>
    public static IEnumerable<DrCheck> KeepingRepositories(DeploymentState state, string expected) =>
        state.Topology.PgBackRest!.Repositories.Any(one => one.KeepsBackups) ? Repositories(state, expected) : [];
}
