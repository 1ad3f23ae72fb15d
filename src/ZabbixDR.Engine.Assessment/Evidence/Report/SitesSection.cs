namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>The deployment as a picture: a column for each site, and a row for each service that spans them.</summary>
internal static class SitesSection
{
    private static readonly NodeRole[] s_services = [NodeRole.ZabbixServer, NodeRole.Postgres, NodeRole.Etcd];

    public static Html Of(ReportFacts facts)
    {
        if (facts.Status.Value is not { } status)
        {
            return Tone.Unread([facts.Status.Unknown?.Message]);
        }

        var sites = facts.Topology.Sites.Select(site => facts.Topology.ShownSite(site.Name)).ToList();
        (string Name, (string Kind, string Text) State, Func<DrNodeStatus, bool> Has)[] all =
        [
            ("Zabbix", Zabbix(status), node => node.Roles.Contains(NodeRole.ZabbixServer)),
            ("PostgreSQL", Postgres(status), node => node.Roles.Contains(NodeRole.Postgres)),
            ("etcd", Etcd(status), node => node.Roles.Contains(NodeRole.Etcd)),
            ("Other nodes", ("plain", ""), node => !node.Roles.Intersect(s_services).Any()),
        ];
        var rows = all.Where(row => status.Nodes.Any(row.Has)).ToList();
        var height = 1 + (2 * rows.Count);
        var frames = sites.Select((site, at) => Html.Of(
            $"<div class=\"site\" style=\"grid-area:1/{at + 1}/span {height}\"><b>{Caption(site)}</b></div>"));
        var links = rows.Select((row, at) => Html.Of($"""
            <div class="link {row.State.Kind}" style="grid-row:{2 + (2 * at)}">
            <span><b>{row.Name}</b> {row.State.Text}</span></div>
            """));
        var cells = rows.SelectMany((row, at) => sites.Select((site, column) => Html.Of($"""
            <div class="nodes" style="grid-area:{3 + (2 * at)}/{column + 1}">
            {status.Nodes.Where(node => node.Site == site && row.Has(node)).Select(node => Node(status, node))}</div>
            """)));
        var repositories = facts.Topology.PgBackRest?.Repositories.Select(one => Repository(facts, one)) ?? [];
        return $"""
            <figure><div class="sites" style="--sites:{sites.Count}">{frames}{links}{cells}</div>
            <div class="nodes outside">{repositories}{status.Frontends.Select(Frontend)}</div></figure>
            {Tone.Unread(status.Unread)}
            """;
    }

    public static string Heading(DrTopology topology) => topology.Layout().HasSites ? "Sites" : "Hosts";

    private static string Caption(string site) => site is "" ? "Single server" : $"Site {site}";

    private static (string Kind, string Text) Zabbix(DrStatus status)
    {
        var active = status.ZabbixNodes.Where(one => one.Status == ZabbixHaStatus.Active && !ZabbixRules.IsDown(one));
        return string.Join(", ", active) switch
        {
            _ when status.IsZabbixUnknown => ("unknown", "state not known"),
            "" => ("bad", "no active server"),
            var names => ("main", $"active on {names}"),
        };
    }

    private static (string Kind, string Text) Postgres(DrStatus status) => status switch
    {
        _ when status.Nodes.Count(node => node.AcceptsWrites is true) > 1 => ("bad", "split brain"),
        { Primary: null, IsPrimaryUnknown: true } => ("unknown", "primary not known"),
        { Primary: null } => ("bad", "no primary"),
        { IsSingleServer: true } => ("main", $"lost with its host: {status.LossWithHost ?? "not known"}"),
        { SyncStandbys: null } => ("unknown", "replication not known"),
        { SyncStandbys: [] } => ("warn", "no synchronous standby"),
        { SyncStandbys: { } standbys } => ("main", $"synchronous to {string.Join(", ", standbys)}"),
    };

    private static (string Kind, string Text) Etcd(DrStatus status) => status.HasQuorum switch
    {
        _ when status.SecondEtcdCluster.Count > 0 => ("bad", "split brain"),
        true => ("main", "has a quorum"),
        false => ("bad", "no quorum"),
        null => ("unknown", "quorum not known"),
    };

    // A node that answers is not called good: the checks say that.
    private static Html Node(DrStatus status, DrNodeStatus node)
    {
        var service = node.Service ?? string.Join(", ", node.Roles);
        return node switch
        {
            { IsAnswering: false } => Box("bad", node.Name, node.Address, "does not answer"),
            { State: not NodeState.Reachable } => Box("warn", node.Name, node.Address, $"{service}; no SSH login"),
            _ => Box(node.Name == status.Primary ? "main" : "plain", node.Name, node.Address, service),
        };
    }

    private static Html Repository(ReportFacts facts, RepositorySettings repository)
    {
        var place = repository switch
        {
            { Type: RepositoryType.S3 } => $"S3 bucket {repository.Bucket}",
            _ when !repository.Type.IsFileSystem() => $"{repository.Type.OptionValue()} {repository.Path}",
            { Host: { } host } => $"{host}:{repository.Path}",
            { Server: { } server } => $"NFS {server}:{repository.Export}",
            _ => repository.Path,
        };
        var newest = ClockSkew.NewestFirst(facts.Backups, set => set.StoppedAt, facts.At)
            .FirstOrDefault(set => set.Repository == repository.Number && !set.IsOutsideHistory);
        var (kind, text) = newest switch
        {
            _ when ClockSkew.IsInFuture(newest?.StoppedAt, facts.At) => ("bad", "backup dated in the future"),
            { IsPastRetention: true } => ("bad", "only backups past the retention"),
            not null => ("plain", $"newest backup {Ages.Text(facts.At - newest.StoppedAt)} ago"),
            _ when facts.RepositoriesUnread.Count > 0 => ("unknown", "backups not known"),
            _ => ("bad", "no backup"),
        };
        return Box(kind, $"Repository {repository.Number}", place, text);
    }

    // A URL can have a login in it.
    private static Html Frontend(ZabbixFrontend frontend) => Box(
        frontend.Works ? "plain" : "bad",
        $"Frontend {frontend.Site}",
        frontend.Uri.Authority,
        frontend.Works ? "reaches its database" : "does not work");

    private static Html Box(string kind, string name, string place, string text) =>
        $"<div class=\"node {kind}\"><b>{name}</b> <small>{place}</small><div>{text}</div></div>";
}
