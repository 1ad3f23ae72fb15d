using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Readiness.Services;

/// <summary>
/// The programs of the next start exist, and suit the data and each other. A running process outlives the removal or
/// the upgrade of its package.
/// </summary>
internal sealed class ServicePrograms : Check<NodeFact<InstalledService>[]>
{
    // The first release of pgBackRest that reads each version of PostgreSQL, by its release notes.
    private static readonly Dictionary<int, Version> s_firstPgBackRest = new()
    {
        [13] = new(2, 30, 0),
        [14] = new(2, 34, 0),
        [15] = new(2, 39, 0),
        [16] = new(2, 46, 0),
        [17] = new(2, 53, 1),
        [18] = new(2, 55, 0),

        // 2.59.0 and 2.59.1 know only betas of it, with another version of pg_control.
        [19] = new(2, 59, 2),
    };

    public override string Id => "service.programs";

    public override string Title =>
        "The programs for each service's next start exist, and their versions are compatible";

    public override string Tries => "Starts Patroni, PostgreSQL's programs, etcd, PgBouncer, pgBackRest and the Zabbix "
        + "server under each service's account to get their versions. Compares PostgreSQL with its data "
        + "directory, etcd with the running members, pgBackRest with PostgreSQL, Zabbix with its schema, Zabbix and "
        + "PostgreSQL with the versions that ZabbixDR knows, and the nodes with each other. Compares PostgreSQL and "
        + "TimescaleDB with the limits that Zabbix recorded at its last start.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<InstalledService>[] facts, CheckThresholds limits) => facts
        .SelectMany(one => one.Evaluate(_ => [EvaluateService(state, facts, one)]))
        .DefaultIfEmpty(Verdict.Skipped(null, "the topology file has no service"));

    protected override Task<NodeFact<InstalledService>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        InstalledService.ReadAllAsync(context.Deployment, state, cancellation);

    private static DrCheck EvaluateService(
        DeploymentState state, NodeFact<InstalledService>[] all, NodeFact<InstalledService> one)
    {
        var (node, name, service) = (one.Node, one.Service, one.Fact.Value!);
        if (service.Programs.FirstOrDefault(program => program.ExitCode != 0) is { } broken)
        {
            var effect = broken == service.Programs[0] ? "cannot start again" : "is incomplete";
            var finding = $"{name} {effect}: its program {broken.Path} is missing or broken ({broken.Text})";
            var remedy = $"Reinstall {name} on {node}.";

            // Patroni promotes with PostgreSQL's programs. The other services only have to keep running.
            Capability? needed = name == InstalledService.Postgres ? new(CapabilityKind.Promotion) : null;
            return Verdict.Fail(node, "the program starts", "it does not", finding, remedy) with { Verifies = needed };
        }

        if (service.Programs is not [var main, ..])
        {
            return Unexamined.ByDesign(node, $"{name} is started through another program, so its version is unknown");
        }

        if (main.Version is not { } version)
        {
            return Verdict.Unknown(node, $"{name}'s program {main.Path} prints no version", $"Check {main.Path}.");
        }

        var fault = name switch
        {
            InstalledService.Postgres => AgainstDataDirectory(state, node, service) ?? AgainstReaders(node, version),
            InstalledService.Etcd => AgainstRunningEtcd(state, node, version),
            InstalledService.Zabbix => AgainstDatabase(state, node, service),
            InstalledService.PgBackRest =>
                AgainstPostgres(state, node, version) ?? AgainstOthers(state, all, one, version),
            _ => AgainstOthers(state, all, one, version),
        };
        return fault ?? Verdict.Pass(node, "a compatible version", main.Text);
    }

    private static DrCheck? AgainstDataDirectory(DeploymentState state, string? node, InstalledService service)
    {
        var data = service.DataVersion.Value?.Major;
        return data is null || service.Programs.FirstOrDefault(one => one.Version?.Major != data) is not { } other
            ? null
            : Verdict.Fail(
                node,
                $"version {data}",
                other.Text,
                $"PostgreSQL's program {other.Path} has version {other.Version?.Major}, and the data "
                + $"directory has {data}",
                $"Install PostgreSQL {data} on {node}, or correct {LayoutAdvice.Of(state.Topology).BinDirectory}.");
    }

    private static DrCheck? AgainstReaders(string? node, Version postgres) =>
        postgres.Major <= WalFormat.NewestKnown
            ? null
            : Verdict.Fail(
                node,
                $"PostgreSQL {WalFormat.NewestKnown} or older",
                $"{postgres.Major}",
                $"ZabbixDR does not know the WAL format of PostgreSQL {postgres.Major}, so it cannot check the archive "
                    + "or find a recovery target in it",
                "Upgrade ZabbixDR.");

    // The cluster has the minor version of its oldest member. etcd refuses to go below it, or to skip one.
    private static DrCheck? AgainstRunningEtcd(DeploymentState state, string? node, Version version)
    {
        var running = state.Etcd.Authoritative.Min(member => ProgramReading.Parse(member.Endpoint.Version));
        if (running is null)
        {
            const string Unknown = "etcd's version cannot be compared with the cluster's: no member answers";
            return Verdict.Unknown(node, Unknown, "See Test-EtcdEndpoint.");
        }

        var cluster = running.ToString(2);
        var finding = $"etcd would next start with version {version}, but the running cluster has {cluster}";
        return (version.Major == running.Major ? version.Minor - running.Minor : -1) switch
        {
            0 => null,
            1 => Verdict.Warn(node, cluster, $"{version}", finding, "Finish the upgrade, one member at a time."),
            _ => Verdict.Fail(node, cluster, $"{version}", finding, $"Install etcd {cluster} on {node}."),
        };
    }

    private static DrCheck? AgainstDatabase(DeploymentState state, string? node, InstalledService service)
    {
        var (schema, text) = (service.DataVersion.Value, service.Programs[0].Text);
        if (schema is not null && SchemaFit.Of(text, schema) is { Fits: false } fit)
        {
            var remedy = fit.RemedyOn(node, state.Topology.NodesWith(NodeRole.ZabbixServer).Count() > 1);
            return Verdict.Fail(node, $"{fit.Schema}", fit.Release, fit.Finding, remedy);
        }

        if (schema is null || service.Limits.Unknown is not null)
        {
            var why = (service.DataVersion.Unknown ?? service.Limits.Unknown)?.Finding
                ?? "no server that answers has Zabbix's tables";
            var finding = $"the Zabbix server's version cannot be compared with the database's: {why}";
            return Verdict.Unknown(node, finding, "See Get-DrScenario.");
        }

        return service.Limits.Value switch
        {
            { Refused: { } refused } => Verdict.Fail(
                node, refused.Limit, refused.Version, $"at its next start, {refused.Finding}", refused.Remedy),
            { RefusedAfterUpdate: { } next } => Verdict.Warn(
                node, next.Limit, next.Version, $"after ALTER EXTENSION UPDATE, {next.Finding}", next.Remedy),
            { IsRecorded: false } => AgainstModule(node, schema) ?? Verdict.Pass(
                node, "a compatible version", $"{text}; it has not recorded which versions of PostgreSQL it accepts"),
            _ => AgainstModule(node, schema),
        };
    }

    private static DrCheck? AgainstModule(string? node, Version schema) => ZabbixVersion.IsKnown(schema)
        ? null
        : Verdict.Warn(
            node,
            ZabbixVersion.Known,
            $"{schema}",
            $"ZabbixDR does not know the tables of Zabbix {schema}, so it cannot restore hosts or history, or undo a "
                + "change",
            "Upgrade ZabbixDR. Backups and the other recoveries do not depend on it.");

    private static DrCheck? AgainstPostgres(DeploymentState state, string? node, Version version)
    {
        var postgres = state.Members.Max(member => member.ServerVersion / 10_000) ?? state.Topology.Postgres?.Version;
        return s_firstPgBackRest.GetValueOrDefault(postgres ?? 0) is { } first && version < first
            ? Verdict.Fail(
                node,
                $"{Short(first)} or later",
                Short(version),
                $"pgBackRest version {Short(version)} does not support PostgreSQL {postgres}, so it cannot archive, "
                + "back up or restore",
                $"Upgrade pgBackRest on {node} to {Short(first)} or later, the same version on all nodes.")
            : null;
    }

    // pgBackRest talks only to its own version on another host. The other programs merely ought to agree.
    private static DrCheck? AgainstOthers(
        DeploymentState state, NodeFact<InstalledService>[] all, NodeFact<InstalledService> one, Version version)
    {
        var (name, isExact) = (one.Service, one.Service == InstalledService.PgBackRest);
        var hosts = state.Topology.PgBackRest?.Repositories.Select(repository => repository.Host).ToList() ?? [];
        var others =
            from other in all
            where other.Service == name && other.Fact.Value is { Programs: [{ ExitCode: 0, Version: not null }, ..] }
            let theirs = other.Fact.Value!.Programs[0].Version!
            where isExact ? theirs != version : theirs.ToString(2) != version.ToString(2)
            let mustAgree = isExact && (hosts.Contains(other.Node) || hosts.Contains(one.Node))
            orderby mustAgree descending
            select Verdict.Fail(
                one.Node,
                "the same version on all nodes",
                Short(version),
                $"{name} has version {Short(version)} on {one.Node}, and {Short(theirs)} on {other.Node}",
                $"Install the same version of {name} on both.") with
            {
                Status = mustAgree ? CheckStatus.Fail : CheckStatus.Warn,
            };
        return others.FirstOrDefault();
    }

    private static string Short(Version version) => version.ToString(version.Build > 0 ? 3 : 2);
}
