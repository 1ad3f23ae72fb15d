namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Checks settings that depend on each other, and layouts that do not survive the failures that they are meant for.
/// </summary>
internal static class TopologyRules
{
    public static void Check(DrTopology topology, YamlSection root)
    {
        Needs(root, "postgres", topology.Postgres is null, topology, NodeRole.Postgres);
        var check = topology.Layout().Choose<Action<DrTopology, YamlSection>>(CheckCluster, SingleServerRules.Check);
        check(topology, root);
        CheckEtcdPlacement(topology, root);
        CheckEtcdCredentials(topology.Etcd, root);
        CheckCopies(topology, root, "etcd", "etcd.snapshots.copies", topology.Etcd?.SnapshotCopies);
        CheckConfiguration(topology, root);
        CheckRest(topology.Patroni, root);
        CheckRepositories(topology.PgBackRest, root);
        CheckRepositoryHosts(topology, root);
        CheckRepositorySites(topology, root);
        CheckNames(topology, root);
        CheckAddresses(topology, root);
    }

    private static void CheckCluster(DrTopology topology, YamlSection root)
    {
        Needs(root, "patroni", topology.Patroni is null, topology, NodeRole.Postgres);
        Needs(root, "etcd", topology.Etcd is null, topology, NodeRole.Etcd);
        if (topology.Postgres?.ConfigDirectory is not null)
        {
            root.Error("postgres", "postgres.configDirectory is for a single server. Patroni has its own config_dir.");
        }
    }

    private static void Needs(YamlSection root, string section, bool absent, DrTopology topology, NodeRole role)
    {
        if (absent && topology.NodesWith(role).FirstOrDefault() is { } node)
        {
            var name = role.ToString().ToLowerInvariant();
            root.Error("nodes", $"{section} is missing, but {node.Name} has the role {name}.");
        }
    }

    // If one site has the majority, its loss also stops the other site.
    private static void CheckEtcdPlacement(DrTopology topology, YamlSection root)
    {
        var members = topology.NodesWith(NodeRole.Etcd).ToList();
        var largest = members.GroupBy(member => member.Site).MaxBy(site => site.Count());
        var quorum = (members.Count / 2) + 1;
        if (members.Count > 0 && members.Count % 2 == 0)
        {
            root.Warning(
                "nodes",
                $"{members.Count} etcd members tolerate no more failures than {members.Count - 1}. Use an odd number.");
        }

        // A deployment at one site has no other site to fail over to.
        var sites = topology.Nodes.Select(node => node.Site).Distinct().Count();
        if (sites > 1 && largest is not null && members.Count > 1 && members.Count - largest.Count() < quorum)
        {
            var remedy = sites < 3 ? "a third site" : "a majority of the members outside of each site";
            root.Warning(
                "nodes",
                $"Site {largest.Key} has {largest.Count()} of {members.Count} etcd members. If that site is lost,"
                    + $" there is no automatic failover. Automatic failover needs {remedy}.",
                isUnavoidable: topology.Sites.Count < 3);
        }
    }

    private static void CheckEtcdCredentials(EtcdSettings? etcd, YamlSection root)
    {
        if (etcd is null)
        {
            return;
        }

        if ((etcd.CertFile is null) != (etcd.KeyFile is null))
        {
            root.Error("etcd", "Set both etcd.certFile and etcd.keyFile, or neither.");
        }

        if ((etcd.User is null) != (etcd.Password is null))
        {
            root.Error(
                "etcd",
                "Set both etcd.user and etcd.password, or neither. Set neither if the certificate's CN is the user.");
        }

        if (etcd is { Password: not null, CaFile: null, Via: AccessRoute.Direct })
        {
            root.Warning("etcd", "etcd.password is not sent without TLS. Set etcd.caFile.");
        }
    }

    private static void CheckCopies(
        DrTopology topology, YamlSection root, string section, string key, IReadOnlyList<string>? copies)
    {
        foreach (var unknown in (copies ?? []).Where(name => !topology.Nodes.Any(node => node.Name == name)))
        {
            root.Error(section, $"{key} contains {unknown}, but there is no such node.");
        }
    }

    private static void CheckConfiguration(DrTopology topology, YamlSection root)
    {
        const string Section = "configuration";
        var settings = topology.Configuration;
        CheckCopies(topology, root, Section, "configuration.copies", settings?.Copies);
        if (settings is { Key: null, AllowUnencrypted: false, Copies.Count: > 0 } && topology.Nodes.Count > 1)
        {
            root.Warning(Section, "The nodes in configuration.copies get no copies, because those would have the "
                + "private keys of all nodes in plain text. Set configuration.key to encrypt them.");
        }

        var places = topology.Nodes.Select(node => node.Name).Append(PlacedPath.ThisMachine)
            .Concat(Enum.GetNames<NodeRole>().Select(YamlSection.Dashed)).ToList();
        foreach (var text in (settings?.Include ?? []).Concat(settings?.Exclude ?? []))
        {
            var path = PlacedPath.Of(text);
            if (path.Place is { } place && !places.Contains(place))
            {
                root.Error(Section, $"{text}: there is no node or role {place}.{Nearest.Hint(place, places)}");
            }

            if (!path.Path.StartsWith('/') || path.Path.Length == 1 || path.Path.EndsWith('/'))
            {
                root.Error(Section, $"{text} must be an absolute path without a trailing slash:"
                    + " /path, NODE:/path or ROLE:/path.");
            }
        }
    }

    private static void CheckRest(PatroniSettings? patroni, YamlSection root)
    {
        if (patroni is not null && (patroni.RestCertFile is null) != (patroni.RestKeyFile is null))
        {
            root.Error("patroni", "Set both patroni.rest.certFile and patroni.rest.keyFile, or neither.");
        }

        if (patroni is { RestPinned: true, RestCaFile: null })
        {
            root.Error("patroni", "patroni.rest.pinned needs patroni.rest.caFile, which holds the certificates.");
        }

        if (patroni is { RestPassword: not null, RestVia: AccessRoute.Direct, RestCaFile: null })
        {
            root.Warning(
                "patroni",
                "patroni.rest.password is not sent without TLS. Set patroni.rest.via to ssh, or patroni.rest.caFile.");
        }

        if (patroni is not null && (patroni.RestUser is null) != (patroni.RestPassword is null))
        {
            root.Error("patroni", "Set both patroni.rest.user and patroni.rest.password, or neither.");
        }
    }

    private static void CheckRepositories(PgBackRestSettings? settings, YamlSection root)
    {
        var byNumber = (settings?.Repositories ?? []).GroupBy(repository => repository.Number);
        foreach (var same in byNumber.Where(same => same.Count() > 1))
        {
            root.Error("pgbackrest", $"pgbackrest.repositories contains the number {same.Key} twice.");
        }

        foreach (var repository in settings?.Repositories.Where(NeedsKeys) ?? [])
        {
            var key = settings!.OtherRepositories.Count == 0
                ? "pgbackrest.repository"
                : $"pgbackrest.repositories.{repository.Number}";
            root.Error("pgbackrest", $"{key}.key and .keySecret are missing. The default keyType, shared, needs both.");
        }

        // Otherwise pgBackRest runs no command at all (src/config/load.c).
        if (settings?.Options is { ArchiveTimeout: { } archive, ProtocolTimeout: { } protocol }
            && protocol <= archive)
        {
            root.Error("pgbackrest", "pgbackrest.protocolTimeout must be longer than pgbackrest.archiveTimeout.");
        }
    }

    private static void CheckRepositorySites(DrTopology topology, YamlSection root)
    {
        List<string> sites = [.. topology.Sites.Select(site => site.Name), RepositorySettings.External];
        foreach (var one in topology.PgBackRest?.Repositories ?? [])
        {
            if (one.Site is { } site && !sites.Contains(site))
            {
                var known = topology.Layout().Choose(
                    cluster: $"one of {string.Join(", ", sites)}",
                    singleServer: $"{RepositorySettings.External}, or be left out");
                root.Error("pgbackrest", $"The site of repository {one.Number} is {site}. It must be {known}.");
            }
        }
    }

    // A PostgreSQL node and a repository host need each other's address in pgbackrest.conf.
    private static void CheckRepositoryHosts(DrTopology topology, YamlSection root)
    {
        var hosts = (topology.PgBackRest?.Repositories ?? [])
            .Select(repository => repository.Host).OfType<string>().ToHashSet(StringComparer.Ordinal);
        if (hosts.Count == 0)
        {
            return;
        }

        foreach (var node in topology.Nodes.Where(node => node.IsLocal))
        {
            if (node.Roles.Contains(NodeRole.Postgres) || hosts.Contains(node.Name))
            {
                root.Error("nodes", $"nodes.{node.Name}.address is local. Since there is a repository host,"
                    + " pgBackRest needs an address that other nodes can reach.");
            }
        }
    }

    private static bool NeedsKeys(RepositorySettings repository) =>
        repository is { Type: RepositoryType.S3, KeyType: null or RepositorySettings.SharedKeys }
        && (repository.Key is null || repository.KeySecret is null);

    // Commands ignore upper and lower case in the names that a user types.
    private static void CheckNames(DrTopology topology, YamlSection root)
    {
        if (topology.Name.Length > 0 && !SafeName.IsUnitPart(topology.Name))
        {
            root.Warning("name", "name cannot be a part of a systemd unit's name, so Install-DrSchedule and the checks"
                + $" schedule.* fail. Use at most {SafeName.LongestUnitPart} letters, digits, '.', '_' and '-', and"
                + " begin with a letter or digit.");
        }

        var byName = topology.Nodes.GroupBy(node => node.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var same in byName.Where(same => same.Count() > 1))
        {
            var names = string.Join(" and ", same.Select(node => node.Name));
            root.Error("nodes", $"{names} differ only in upper and lower case. Rename one of them.");
        }

        foreach (var node in topology.Nodes.Where(node => node.Roles.Distinct().Count() < node.Roles.Count))
        {
            root.Warning("nodes", $"nodes.{node.Name}.roles contains a role twice.");
        }
    }

    // Two nodes on one host are only a warning: earlier releases wrote them where its members have different names.
    private static void CheckAddresses(DrTopology topology, YamlSection root)
    {
        var byAddress = topology.Nodes.Where(node => node.Address.Length > 0)
            .GroupBy(node => (node.Address, node.SshPort));
        foreach (var same in byAddress.Where(same => same.Count() > 1))
        {
            var names = YamlSection.Listed(same.Select(node => node.Name));
            root.Warning("nodes", $"{names} have the same address, {same.Key.Address}. They fail together.");
            if (same.Select(node => node.Site).Distinct().Count() > 1)
            {
                root.Error("nodes", $"{names} have the same address, {same.Key.Address}, but different sites.");
            }
        }
    }
}
