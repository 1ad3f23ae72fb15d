namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Compares the settings on the hosts and in the archive with the topology, and with each other.</summary>
internal sealed class SettingDrift(DeploymentState state)
{
    private const string InTopology = "in the topology file";
    private const string InArchive = "in the archive";
    private const Agreement OfPgBackRest = Agreement.Repositories | Agreement.RepositoryKeys;

    // These have the same value on each node. The others may differ, for example between two operating systems.
    private const Agreement Shared = OfPgBackRest | Agreement.Logins | Agreement.Other;

    private readonly Descriptions _all = state.Descriptions;

    public IEnumerable<Difference> Differences =>
    [
        .. _all.Hosts.SelectMany(FromTopology),
        .. _all.Archived.SelectMany(node => node.Settings.Select(one => FromCluster(node, one))).OfType<Difference>(),
        .. _all.Archived.SelectMany(FromTopology),
    ];

    /// <summary>Whether all hosts that were read use the same repositories, whatever the topology says.</summary>
    public bool HostsShareRepositories => _all.Hosts.All(host => host.Settings
        .Where(setting => setting.Subject == Agreement.Repositories)
        .All(setting => InUse(host, setting).TrueForAll(other => other.Setting.Value == setting.Value)));

    // Where SSH has a network of its own, no service has the address of the topology, and that is no difference.
    private bool ServicesUseStatedAddresses => _all.Hosts.Concat(_all.Archived).SelectMany(node => node.Settings)
        .Any(setting => setting is { Subject: Agreement.Addresses, Stated: not null, IsAsStated: true });

    private IEnumerable<Difference> FromTopology(NodeSettings node) =>
        from setting in node.Settings
        where setting is { IsAsStated: false, Subject: not Agreement.None }
        where setting.Subject != Agreement.Addresses || ServicesUseStatedAddresses
        let sides = node.Archive is null ? Sides.TopologyAndCluster : Sides.TopologyAndArchive
        select Of(sides, node, setting, setting.Stated, InTopology) with
        {
            Subject = setting.IsTolerated ? Agreement.Other : setting.Subject,
            Remedy = "If the topology file is out of date, correct it and run Connect-DrDeployment again. "
                + $"If the host is out of date, {setting.Cure ?? UsualCure(setting)}.",
        };

    private static string UsualCure(Setting setting) => (setting.Subject & OfPgBackRest) != 0 && !setting.IsTolerated
        ? "run Install-PgBackRestConfiguration -Merge"
        : $"correct {string.Concat(setting.Files.Take(1))} there";

    private Difference? FromCluster(NodeSettings node, Setting setting)
    {
        var inUse = InUse(node, setting);
        if (setting.Subject == Agreement.None || inUse.Exists(other => other.Setting.Value == setting.Value))
        {
            return null;
        }

        // The file of another host may be the wrong one, so the database decides where it can.
        if (setting.Role is { } role && _all.RoleHashes.TryGetValue(role, out var hash))
        {
            var found = Of(Sides.ClusterAndArchive, node, setting, null, $"of the database role {role}");
            return hash.Reveal() == setting.Value || PgBouncerUsers.Matches(hash.Reveal(), role, setting.Value!)
                ? null
                : found with { Subject = SubjectOf(setting) };
        }

        if (setting is { Name: ReadNodeSettings.EtcdAddress, IsAsStated: false }
            && IsListedAt(node.Name, setting.Stated))
        {
            return Of(Sides.ClusterAndArchive, node, setting, setting.Stated, "in etcd's list of members");
        }

        if (inUse is not [var (host, used), ..])
        {
            return null;
        }

        // Each site may have a key or a gateway of its own: the other host then had its value in the archive too.
        // And PgBouncer's administrators need not be roles of the database.
        var earlier = _all.HostsInArchive.FirstOrDefault(one => one.Name == host)?.Find(setting.Name);
        var mayWork = (earlier is not null && earlier.Value == used.Value)
            || (setting.Role is not null && _all.RoleHashes.Count > 0);
        return Of(Sides.ClusterAndArchive, node, setting, used.Value, $"on {host}") with
        {
            Subject = mayWork ? Agreement.Other : SubjectOf(setting),
        };
    }

    private Agreement SubjectOf(Setting setting)
    {
        var zabbix = _all.Hosts.Concat(_all.Archived).Select(node => node.Find(ReadNodeSettings.ZabbixPassword)?.Role)
            .OfType<string>().ToList();
        return setting.IsOfClient && zabbix.Count > 0 && !zabbix.Contains(setting.Role!)
            ? Agreement.Other
            : setting.Subject;
    }

    private bool IsListedAt(string node, string? address) => state.WasRead(StateParts.Etcd)
        && (state.Etcd.Members ?? []).Where(member => member.Node == node).SelectMany(member => member.PeerUrls)
            .All(url => url.IsAbsoluteUri && url.IdnHost == address)
        && state.Etcd.Members?.Any(member => member.Node == node) is true;

    // The same setting on the hosts that must have the same value.
    private List<(string Host, Setting Setting)> InUse(NodeSettings node, Setting setting)
    {
        return
        [
            .. from host in _all.Hosts
               where host.Name == node.Name || ((setting.Subject & Shared) != 0 && IsAlike(host) && IsAlike(node))
               let other = host.Find(setting.Name)
               where other is not null && other.Role == setting.Role
               select (host.Name, other),
        ];

        bool IsAlike(NodeSettings one) =>
            (setting.Subject & OfPgBackRest) == 0 || !RepositoryHost.IsHost(state.Topology, one.Node);
    }

    private static Difference Of(Sides sides, NodeSettings node, Setting setting, string? value, string where)
    {
        var (name, own) = (SafeText.Of(setting.Name), node.Archive is null ? "on the host" : InArchive);
        var (expected, actual) = setting.IsSecret
            ? ($"the one {where}", "another one")
            : (SafeText.Of(value ?? "absent"), SafeText.Of(setting.Value ?? "absent"));
        return new(sides, setting.Subject, node.Name, name, expected, actual)
        {
            Finding = setting.IsSecret
                ? $"{name} {own} is not {expected}"
                : $"{name} is {expected} {where}, but {actual} {own}",
            Files = setting.Files,
        };
    }
}
