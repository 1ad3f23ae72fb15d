using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Postgres;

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
        let place = setting.Files is [var file, ..] ? file : "its data directory"
        select Of(sides, node, setting, setting.Stated, InTopology) with
        {
            Subject = setting.IsTolerated ? Agreement.Other : setting.Subject,
            Remedy = "If the topology file is out of date, correct it and run Connect-DrDeployment again. "
                + ((setting.Subject & OfPgBackRest) != 0 && !setting.IsTolerated
                    ? "If the host is, run Install-PgBackRestConfiguration -Merge."
                    : $"If the host is, correct {place} there."),
        };

    private Difference? FromCluster(NodeSettings node, Setting setting)
    {
        var inUse = InUse(node, setting);
        var isStatedKey = setting is { Subject: Agreement.RepositoryKeys, Stated: not null, IsAsStated: true };
        if (setting.Subject == Agreement.None || inUse.Exists(other => other.Setting.Value == setting.Value))
        {
            return null;
        }

        // The file of another host may be the wrong one, so the database decides where it can.
        if (setting.Role is { } role && _all.RoleHashes.TryGetValue(role, out var hash))
        {
            return PgBouncerUsers.Matches(hash.Reveal(), role, setting.Value!)
                ? null
                : Of(Sides.ClusterAndArchive, node, setting, null, $"of the database role {role}");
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

        // Each node may have a key of its own, and PgBouncer's administrators need not be roles of the database.
        var mayWork = (isStatedKey && !setting.Name.EndsWith("cipher-pass", StringComparison.Ordinal))
            || (setting.Role is not null && _all.RoleHashes.Count > 0);
        return Of(Sides.ClusterAndArchive, node, setting, used.Value, $"on {host}") with
        {
            Subject = mayWork ? Agreement.Other : setting.Subject,
        };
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
