namespace ZabbixDR.Engine.Observation;

/// <summary>
/// The proof that a change needs about <see cref="DeploymentState.Primary"/>. A verdict may rest on Patroni's word, and
/// may leave a silent server aside. A change may not: that server could be a second primary.
/// </summary>
internal static class PrimaryRules
{
    /// <summary>The id of the error where no node is known to be a primary.</summary>
    public const string NoneId = nameof(NoPrimary);
    public const string SplitBrainId = nameof(SeveralPrimaries);

    /// <summary>The primary, if both its PostgreSQL and its Patroni confirm it. Other servers may be silent.</summary>
    /// <exception cref="DrException">
    /// <c>SeveralPrimaries</c>. <c>NoPrimary</c>, with each node's reason; it has the kind of a server's failure, since
    /// that server may be a primary. PostgreSQL's failure, where Patroni reports a primary that cannot confirm it.
    /// </exception>
    public static ServerReading RequireProvenPrimary(this DeploymentState state)
    {
        var confirmed = state.Writers.Where(server => server.AcceptsWrites is true).ToList();
        if (confirmed.Count > 1)
        {
            throw SeveralPrimaries(confirmed);
        }

        if (state.Primary is { IsProvenPrimary: true } primary)
        {
            return primary;
        }

        RequireNoObjection(state.Writers);
        var unproven = state.Servers.Where(server => server.IsPrimaryByPatroni is true);
        throw unproven.Select(server => server.Postgres.Failure).OfType<DrException>().FirstOrDefault()
            ?? NoPrimary(state.Servers);
    }

    /// <summary>For a write to Zabbix's data, which a second primary would lack. A host may be off, not late.</summary>
    /// <exception cref="DrException"><c>SeveralPrimaries</c>; the failure of the late server.</exception>
    public static void RequireNoLateWriter(this DeploymentState state)
    {
        if (state.Writers.Count > 1)
        {
            throw SeveralPrimaries(state.Writers);
        }

        if (state.Servers.FirstOrDefault(server => server.MayWriteUnseen) is { } late)
        {
            throw late.Postgres.Unknown!.With($"{late} may be a second primary: repair it, or power it off.");
        }
    }

    /// <summary>
    /// The primary, or null if there is none, for a plan that stops or replaces servers. Patroni may be down, but each
    /// server's PostgreSQL must have answered or be stopped.
    /// </summary>
    /// <param name="fenced">The nodes that are proven to be off.</param>
    /// <exception cref="DrException"><c>SeveralServersWrite</c>; the failure of a server that may write.</exception>
    public static ServerReading? RequireAtMostOnePrimary(this DeploymentState state, params IEnumerable<string> fenced)
    {
        var unknown = state.Servers.ExceptBy(fenced, server => server.Name).Select(server => server.Postgres.Unknown);
        if (unknown.OfType<DrException>().FirstOrDefault() is { } failure)
        {
            throw failure;
        }

        RequireNoObjection(state.Servers);
        return state.Writers.Count > 1
            ? throw SeveralServersWrite(state.Writers.Select(server => server.Name))
            : state.Primary;
    }

    private static void RequireNoObjection(IEnumerable<ServerReading> servers)
    {
        var objections = servers.Select(server => server.Instance.Unknown ?? server.Instance.Value?.Objection);
        if (objections.OfType<DrException>().FirstOrDefault() is { } objection)
        {
            throw objection;
        }
    }

    /// <error>Split brain: more than one server accepts writes, so the recovery does not start.</error>
    private static DrException SeveralServersWrite(IEnumerable<string> servers) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Finding the primary",
        $"more than one server accepts writes: {string.Join(", ", servers)}",
        "This is a split brain. Fence all but the correct primary immediately: their data diverges with every write.");

    /// <error>No node is a running primary.</error>
    private static DrException NoPrimary(IReadOnlyList<ServerReading> servers)
    {
        var failures = new NodeFailures(servers.SelectMany(
            server => new[] { server.Patroni.Failure, server.Postgres.Failure }.OfType<DrException>().Distinct(),
            (server, failure) => (server.Name, failure)));
        var unknown = servers.Select(server => server.Postgres.Unknown).OfType<DrException>().FirstOrDefault();
        var question = servers.Count > 1 ? "whether a failover is in progress" : "why";
        var remedy = $"{failures.Remedies} Get-DrScenario shows {question}, and what to do.";
        return DrException.Of(
            unknown?.Kind ?? DrErrorKind.Precondition,
            null,
            "Finding the primary",
            $"no node is a running primary ({string.Join("; ", servers.Select(Describe))})",
            remedy.TrimStart());
    }

    /// <error>Split brain: more than one server accepts writes.</error>
    private static DrException SeveralPrimaries(IEnumerable<ServerReading> servers) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Finding the primary",
        $"more than one server accepts writes ({string.Join("; ", servers.Select(Describe))})",
        "This is a split brain. Fence all but the correct primary immediately: their data diverges with every write.");

    private static string Describe(ServerReading server)
    {
        var byPatroni = server.Patroni.Status is { } status
            ? $"Patroni says {status.Role ?? "unknown"}, {status.State ?? "unknown"}"
            : server.Patroni.Failure?.Finding;
        var role = server.AcceptsWrites is true ? "PostgreSQL is not in recovery" : "PostgreSQL is in recovery";
        string?[] findings = [byPatroni, server.Postgres.Failure?.Finding ?? role];
        return $"{server.Name}: {string.Join("; ", findings.OfType<string>().Distinct())}";
    }
}
