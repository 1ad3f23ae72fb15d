using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>A point-in-time recovery that can succeed, and the rules that refuse any other.</summary>
/// <param name="Request">The user's request.</param>
/// <param name="Path">The backup set and the timeline that lead to the target.</param>
/// <param name="Servers">All servers that are not fenced.</param>
/// <param name="Primary">The server that accepts writes; null if there is none.</param>
/// <param name="Target">The server to recover.</param>
/// <param name="EtcdMember">A voter of the deployment's etcd cluster; null for a single server.</param>
/// <param name="Configuration">Patroni's dynamic configuration.</param>
/// <param name="Zabbix">The nodes and units of the Zabbix servers.</param>
internal sealed record PointInTimeRecovery(
    PointInTimeRequest Request,
    RecoveryPath Path,
    ServerToRecover[] Servers,
    ServerToRecover? Primary,
    ServerToRecover Target,
    string? EtcdMember,
    ConfigurationToKeep Configuration,
    IReadOnlyList<(INode Node, string Unit)> Zabbix)
{
    /// <summary>Where PostgreSQL stops. At a WAL gap, for example, that is not the request's target.</summary>
    public RecoveryTarget Goal => Path.TargetFor(Request.Target);

    /// <summary>The nodes that the operator has fenced. The recovery leaves them out.</summary>
    public IReadOnlyList<INode> Off { get; init; } = [];

    /// <summary>
    /// Whether the service stops before the restore. Without a primary it is down anyway, and the latest state is known
    /// only when nothing is written any more.
    /// </summary>
    public bool StopsFirst =>
        Request.StopFirst || Request.InPlace || Primary is null || Goal.Kind == RecoveryTargetKind.Latest;

    /// <summary>Whether the recovered data may lack commits, because they are undone or behind a gap.</summary>
    public bool GoesBack => Undoes || Path.Gap is not null;

    /// <summary>Whether the user has chosen to undo commits.</summary>
    public bool Undoes =>
        Goal.Kind != RecoveryTargetKind.Latest || (Primary is not null && Request.Timeline is not null);

    /// <summary>Whether it carries the history over. Old data that needs a recovery to its end is damaged.</summary>
    public bool KeepsHistory => Request.KeepHistory
        || (Request is { InPlace: false, SkipHistory: false } && UnknownSchema is null && Target.HasData
            && (Primary is null ? Undoes : GoesBack));

    /// <inheritdoc cref="RecoveryFacts.UnknownSchema"/>
    public string? UnknownSchema { get; init; }

    /// <inheritdoc cref="RecoveryFacts.LacksTables"/>
    public bool LacksTables { get; init; }

    /// <summary>The step that looks for members of Patroni that the recovery does not stop.</summary>
    public VerifyNoOtherLeader? NoOtherLeader { get; init; } = EtcdMember is null
        ? null
        : VerifyNoOtherLeader.Plan([EtcdMember], Servers.Select(server => server.Node.Name));

    /// <summary>What shows a standby of a single server. The operator has agreed to rebuild it.</summary>
    public IReadOnlyList<string> ForeignStandbys { get; init; } = [];

    /// <summary>The disk space that the recovery must leave to the running service; null if it stops first.</summary>
    public FreeSpace? Leaves { get; init; }

    /// <inheritdoc cref="RecoveryFacts.OtherDatabases"/>
    public OtherDatabases OtherDatabases { get; init; } = OtherDatabases.None;

    /// <summary>Whether the primary fails to archive its WAL, so that no backup can complete.</summary>
    public bool IsArchivingBroken { get; init; }

    /// <summary>The links of the backup set, for a restore in place.</summary>
    public SetLinks Links { get; init; } = new(null, []);

    /// <exception cref="DrException">Those of <see cref="PointInTimePlan"/>.</exception>
    public static PointInTimeRecovery Of(DeploymentState state, RecoveryFacts facts, PointInTimeRequest request)
    {
        var (primary, target, member) = ChooseNodes(state, facts.Off, request);
        var configuration = facts.Configuration ?? LastConfiguration.OfBackup;
        if (configuration.IsPaused)
        {
            throw PointInTimeErrors.ClusterPaused();
        }

        // Without a server, only etcd knows the cluster's database. So its keys must have been read.
        if (member is not null && Array.TrueForAll(facts.Servers, server => server.Status is null))
        {
            state.RequireDatabaseInEtcd();
        }

        if (facts.ForeignStandbys.Count > 0 && !request.AcceptStandbyRebuild)
        {
            throw VerifyNoStandby.StandbyAttached(target, facts.ForeignStandbys);
        }

        state.With(state.Descriptions with { Set = facts.Path.Set }).Drift
            .Require(new(Agreement.None, Backup: Agreement.SystemIdentifier | Agreement.Version));
        var leaves = facts.DiskSpace.Unknown is { } lack ? throw lack : facts.DiskSpace.Value;
        var recovery = new PointInTimeRecovery(
            request,
            facts.Path,
            facts.Servers,
            Array.Find(facts.Servers, server => server.Node.Name == primary),
            facts.Servers.First(server => server.Node.Name == target),
            member,
            configuration,
            facts.Zabbix);
        if (recovery.Target.Wal?.Obstacle is { } obstacle)
        {
            throw obstacle;
        }

        if (facts.LacksTables && request.KeepHistory)
        {
            throw HistoryErrors.HistoryTablesMissing(target);
        }

        facts.OtherDatabases.RequireConsent(recovery.Undoes, request);
        return recovery with
        {
            UnknownSchema = facts.UnknownSchema,
            LacksTables = facts.LacksTables,
            Links = facts.Links ?? recovery.Links,
            Off = facts.Off,
            OtherDatabases = facts.OtherDatabases,
            ForeignStandbys = facts.ForeignStandbys,
            NoOtherLeader = member is null ? null : NoOtherLeaderIn(state, target),
            Leaves = recovery.StopsFirst ? null : leaves,
            IsArchivingBroken = facts.Archiver is { IsFailing: true } or { OldestWaiting.TotalMinutes: > 1 },
        };
    }

    /// <summary>The primary, the server to recover and the etcd member to ask: what the state alone decides.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdSplit</c>, <c>ServerNotFenced</c>, <c>SeveralServersWrite</c>, <c>NotAServer</c>, <c>PrimaryUnknown</c>,
    /// <c>EtcdHasNoHealthyMember</c>.
    /// </exception>
    public static (string? Primary, string Target, string? EtcdMember) ChooseNodes(
        DeploymentState state, IReadOnlyList<INode> off, PointInTimeRequest request) =>
        state.Topology.Layout().Choose<Func<(string?, string, string?)>>(
            () => ChooseInCluster(state, off, request), () => ChooseSingleServer(state, request))();

    private static (string? Primary, string Target, string? EtcdMember) ChooseSingleServer(
        DeploymentState state, PointInTimeRequest request)
    {
        var server = state.Servers[0];
        if (server.Postgres.Unknown is { IsAway: true } failure)
        {
            throw failure.With("If the host is lost, Get-DrScenario shows how to rebuild it.");
        }

        var primary = state.RequireAtMostOnePrimary()?.Name;
        RequireAgreements(state, server.Name, hasPrimary: primary is not null);
        return (request.Node ?? server.Name) == server.Name
            ? (primary, server.Name, null)
            : throw PointInTimeErrors.NotAServer(request.Node!);
    }

    private static (string? Primary, string Target, string? EtcdMember) ChooseInCluster(
        DeploymentState state, IReadOnlyList<INode> off, PointInTimeRequest request)
    {
        state.RequireOneEtcdCluster("Planning the point-in-time recovery");
        var fenced = off.Select(node => node.Name).ToList();
        var servers = state.Servers.ExceptBy(fenced, server => server.Name).ToList();
        var silent = servers.Select(server => server.Postgres.Unknown)
            .FirstOrDefault(failure => failure?.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout);
        var primary = silent is null
            ? state.RequireAtMostOnePrimary(fenced)?.Name
            : throw PointInTimeErrors.ServerNotFenced(silent);
        var chosen = request.Node ?? primary ?? (servers is [var only] ? only.Name : null);
        RequireAgreements(state, chosen, hasPrimary: primary is not null);
        var target = chosen ?? throw PointInTimeErrors.PrimaryUnknown(
            servers.Select(server => $"{server.Name}: {PatroniToReplace.Describe(server.Postgres)}"));
        if (!servers.Exists(server => server.Name == target))
        {
            throw PointInTimeErrors.NotAServer(target);
        }

        const string Tried = "Looking for a healthy etcd member, which Patroni needs to promote a server";
        return (primary, target, state.RequireEtcdVoters(Tried)[0].Name);
    }

    private static VerifyNoOtherLeader NoOtherLeaderIn(DeploymentState state, string target) =>
        VerifyNoOtherLeader.Plan(state.EtcdVoters().Select(voter => voter.Name), state.Drift.Members.KnownNames) with
        {
            Timeline = state.Keys?.Timeline ?? 0,
            Recovered = target,
        };

    private static void RequireAgreements(DeploymentState state, string? target, bool hasPrimary)
    {
        // A running primary shows which repositories are in use. Without one, the hosts' files may have come from an
        // old archive, and name a repository that was retired since.
        var isRepositoryCertain = hasPrimary && state.Drift.Settings.HostsShareRepositories;
        var repositories = isRepositoryCertain ? Agreement.None : Agreement.Repositories;

        // The run restores only into the data directory of the target. Another server may have it elsewhere.
        var hosts = state.Descriptions.Hosts.Select(host => host with
        {
            Settings = [.. host.Settings.Where(one => one.Subject != Agreement.Paths || host.Name == target)],
        });
        const Agreement Always = Agreement.PatroniMembers | Agreement.Scope | Agreement.Version | Agreement.Paths;
        state.With(new() { Hosts = [.. hosts] }).Drift.Require(new(Always | repositories));
    }
}
