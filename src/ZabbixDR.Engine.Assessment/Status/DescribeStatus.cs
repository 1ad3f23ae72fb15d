using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Status.SingleServer;

namespace ZabbixDR.Engine.Status;

/// <summary>The state of the deployment as the user gets it.</summary>
internal static class DescribeStatus
{
    private static readonly NodeRole[] s_services = [NodeRole.Postgres, NodeRole.Etcd, NodeRole.ZabbixServer];

    public static DrStatus Of(DeploymentState state)
    {
        var losses = Losses(state);
        var archiver = state.Primary?.Facts.Value?.Archiver;
        var sets = state.Backups.Value?.UsableBackupsOf(state.Primary?.Facts.Value?.Status.SystemIdentifier) ?? [];
        var backup = ClockSkew.NewestFirst(sets, set => set.StoppedAt, state.PrimaryTime).FirstOrDefault();
        var order = state.Topology.Nodes.Select(node => node.Name).ToList();
        var isKnown = state.Primary is not null || state.Keys is not null;

        // Arrays: PowerShell cannot index the lists that the compiler makes for an interface.
        return new DrStatus
        {
            Deployment = state.Topology.Name,
            ObservedAt = state.At,
            Elapsed = default,
            Nodes = order.Select(name => Describe(state, state.Node(name))).ToArray(),
            HasQuorum = state.Etcd.HasQuorum,
            EtcdVoters = state.Etcd.Voters,
            SecondEtcdCluster = state.Etcd.SecondCluster.Select(member => member.Name).ToArray(),
            Etcd = state.Readings.Etcd.Select(one => one.Endpoint).OrderBy(one => order.IndexOf(one.Name)).ToArray(),
            Patroni = state.Patroni,
            Primary = state.Primary?.Name,
            IsPrimaryUnknown = state.Writers.Count == 0 && state.UnknownServers.Any(),
            SyncStandbys = isKnown && losses.TrueForAll(one => one.Loss.IsPossible is not null)
                ? losses.Where(one => one.Loss.IsPossible is false).Select(one => one.Name).ToArray()
                : null,
            ZabbixNodes = state.Zabbix.Reports.ToArray(),
            IsZabbixUnknown = state.Zabbix.Source is null,
            Proxies = (state.Zabbix.Source?.Proxies.Value ?? []).ToArray(),
            IsSingleServer = !state.Topology.Layout().HasPatroni,
            LossWithHost = ServerSituation.LossWithHost(state),
            LossBytes = losses.Min(one => one.Loss.Bytes),
            ArchiveAge = archiver?.ObservedAt - archiver?.LastArchivedTime,
            Backup = backup,
            IsBackupUnknown = backup is null && BackupFailure(state) is { Kind: not DrErrorKind.NotFound },
            Lock = state.Nodes.Select(node => node.Lock.Value).FirstOrDefault(held => held?.Run is not null),
            Unread = Unread(state).ToArray(),
        };
    }

    /// <summary>What the services of a node do; null if nothing is known.</summary>
    public static string? ServicesOf(DeploymentState state, string node)
    {
        var server = state.Servers.FirstOrDefault(one => one.Name == node);
        var isForeign = UnsupportedLayout.OfServer(server) is not null;
        var member = server is null || isForeign ? null : state.MemberOf(server);
        var isSafe = Losses(state).Exists(one => one.Name == node && one.Loss.IsPossible is false);
        var etcd = state.Readings.Etcd.FirstOrDefault(one => one.Name == node);
        string?[] services =
        [
            etcd is null ? null : Named("etcd", ServiceText.Of(state, etcd)),
            member is null ? null : ServiceText.Of(member, isSafe, state.IsFollowing(server!)),
            server is null || state.Topology.Layout().HasPatroni ? null : ServiceText.Of(server),
            isForeign ? "member of another Patroni cluster" : null,
            state.Zabbix.ReportOf(node) is { } report ? Named("Zabbix", ServiceText.Of(report)) : null,
            DescribeBare(state, node),
        ];
        return string.Join("; ", services.OfType<string>()) is { Length: > 0 } text ? text : null;

        // "leader" or "standby" alone would be read as the state of the host's other service.
        string Named(string service, string words) =>
            state.Node(node).Node.Roles.Count(role => s_services.Contains(role)) < 2
            || words.Contains(service, StringComparison.Ordinal)
                ? words
                : $"{service} {words}";
    }

    /// <summary>Why a repository could not be read; null if all could.</summary>
    public static DrException? BackupFailure(DeploymentState state) =>
        state.Backups.Unknown ?? (state.Backups.Value?.Failures is [var first, ..] ? first : null);

    /// <summary>The services of a node without data or configuration; null if that is none, or all of them.</summary>
    public static string? BareServices(DeploymentState state, string node)
    {
        var reading = state.Node(node);
        var all = reading.Node.Roles.Intersect(s_services).ToList();
        var bare = all.FindAll(
            role => reading.IsBareFor(role) || (role == NodeRole.ZabbixServer && state.Zabbix.IsUnconfigured(node)));
        var isAll = all.Count > 0 && bare.Count == all.Count;
        var names = string.Join(" and ", bare.Select(NameOf).Concat(reading.LostCompanions));
        return isAll || names.Length == 0 ? null : names;

        static string NameOf(NodeRole role) => role switch
        {
            NodeRole.Postgres => "PostgreSQL",
            NodeRole.Etcd => "etcd",
            _ => "Zabbix",
        };
    }

    private static string? DescribeBare(DeploymentState state, string node)
    {
        if (BareServices(state, node) is { } services)
        {
            return $"no data or no configuration of {services}";
        }

        return state.Node(node).IsBare || state.Zabbix.IsUnconfigured(node) ? "a new host, or an emptied one" : null;
    }

    // Without a quorum, Patroni stops the servers: they still have the data.
    private static List<(string Name, CommitLoss Loss)> Losses(DeploymentState state)
    {
        var standbys = state.Servers.Except(state.Writers)
            .Where(server => state.MemberOf(server) is { IsAnswering: true } member
                && (state.Etcd.HasQuorum is false || PromotionRules.IsRunning(member)))
            .ToList();
        return [.. standbys.Select(server => (server.Name, CommitLoss.Of(state, server, standbys)))];
    }

    private static DrNodeStatus Describe(DeploymentState state, NodeReading reading) => new()
    {
        Name = reading.Name,
        Site = state.Topology.ShownSite(reading.Site),
        Address = reading.Node.Address,
        Roles = reading.Node.Roles,
        State = reading.State,
        Reason = reading.Reason,
        Uptime = reading.Uptime,
        IsAnswering = state.Answers(reading.Name),
        AcceptsWrites = state.Servers.FirstOrDefault(one => one.Name == reading.Name)?.AcceptsWrites,
        Service = ServicesOf(state, reading.Name),
    };

    // The failures of a node that does not answer are in the list of nodes.
    private static IEnumerable<string> Unread(DeploymentState state)
    {
        var servers = state.Servers.Where(server => state.Node(server.Name).State == NodeState.Reachable).ToList();
        IEnumerable<DrException?> failures =
        [
            .. servers.Where(_ => state.Patroni is null).Select(server => server.Patroni.Failure),
            BackupFailure(state),
            .. servers.Where(server => server.AcceptsWrites is null).Select(server => server.Facts.Unknown),
            .. servers.Where(server => server.Facts.Value is not null)
                .Select(server => server.HaNodes.Unknown ?? server.Proxies.Unknown),
        ];
        return failures.OfType<DrException>().Select(failure => failure.Message).Concat(LostJumpHost.Describe(state));
    }
}
