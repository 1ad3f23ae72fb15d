using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>One host of a lab.</summary>
/// <param name="Name">Its key in the topology file.</param>
/// <param name="Site">A, B or C.</param>
/// <param name="Address">Its only address.</param>
/// <param name="Roles">etcd, postgres or zabbix-server: the folders of hosts/ that describe it.</param>
public sealed record LabHost(string Name, string Site, string Address, params string[] Roles)
{
    public bool Has(string role) => Roles.Contains(role);
}

/// <summary>What a lab is to look like: which hosts, where, of which generation.</summary>
public sealed partial record LabPlan
{
    public const string EtcdRole = "etcd";
    public const string PostgresRole = "postgres";
    public const string ZabbixRole = "zabbix-server";

    public const int FewestServers = 2;
    public const int MostServers = 3;

    public LabPlan(
        string name, Generation generation, string etcd3Site, int servers = FewestServers, LabAddresses? moved = null)
    {
        if (!ValidName().IsMatch(name))
            throw new LabException($"'{name}' cannot name a lab: up to 12 small letters and digits");
        if (servers is < FewestServers or > MostServers)
            throw new LabException($"a lab has {FewestServers} or {MostServers} PostgreSQL hosts, not {servers}");
        (Name, Generation, Etcd3Site, Addresses) = (name, generation, etcd3Site, moved ?? LabAddresses.Usual);
        var hosts = generation switch
        {
            { IsSplit: true } =>
                [new LabHost("db", "A", "10.77.1.21", PostgresRole), new("zabbix", "A", "10.77.1.31", ZabbixRole)],
            { IsSingle: true } => [new LabHost("zabbix", "A", "10.77.1.21", PostgresRole, ZabbixRole)],
            { IsColocated: true } => ColocatedHosts(etcd3Site),
            _ => SeparateHosts(etcd3Site, servers),
        };
        Hosts = [.. hosts.Select(Addresses.Place)];
    }

    public string Name { get; }

    public Generation Generation { get; }

    /// <summary>The site of the third etcd member, which decides who survives alone.</summary>
    public string Etcd3Site { get; }

    /// <summary>How many PostgreSQL hosts there are.</summary>
    public int Servers => WithRole(PostgresRole).Count();

    public IReadOnlyList<LabHost> Hosts { get; }

    public LabAddresses Addresses { get; }

    public bool HasMoved => Addresses != LabAddresses.Usual;

    /// <summary>The primary of the saved state.</summary>
    public LabHost FirstServer => WithRole(PostgresRole).First();

    /// <summary>The host on which the lab runs etcdctl.</summary>
    public LabHost FirstMember => WithRole(EtcdRole).First();

    /// <summary>What tells the labs of one generation apart, as part of a file's name.</summary>
    public string Layout =>
        Generation.IsSingle ? "alone" : $"etcd3{Etcd3Site}{(Servers == FewestServers ? "" : $"-pg{Servers}")}";

    public IReadOnlyList<string> Sites => [.. Hosts.Select(host => host.Site).Distinct().Order()];

    public LabPlan At(LabAddresses addresses) =>
        new(Name, Generation, Etcd3Site, Math.Max(Servers, FewestServers), addresses);

    public IEnumerable<LabHost> WithRole(string role) => Hosts.Where(host => host.Has(role));

    public LabHost Host(string name) => Hosts.FirstOrDefault(host => host.Name == name)
        ?? throw new LabException(
            $"no host '{name}' in this lab; it has {string.Join(", ", Hosts.Select(host => host.Name))}");

    /// <summary>The host of that name, or every host of the site of that name.</summary>
    public IReadOnlyList<LabHost> HostOrSite(string name) =>
        Sites.Contains(name) ? [.. Hosts.Where(host => host.Site == name)] : [Host(name)];

    /// <summary>The HANodeName of a Zabbix host.</summary>
    public string HaNodeName(string host) => Generation switch
    {
        { IsSingle: true } => "",
        { IsReference: true } => host.Replace("zbx-", "zabbix-node-", StringComparison.Ordinal),
        _ => host,
    };

    /// <summary>What a host calls itself.</summary>
    public string HostName(string host) => Generation.IsReference ? HaNodeName(host) + ".lab.test" : host;

    /// <summary>Whether the settings and the topology have host names in the place of IP addresses.</summary>
    public bool UsesHostNames => Generation.IsColocated && Etcd3Site != "B";

    /// <summary>What the others call a host in their configuration.</summary>
    public string ConnectAddress(LabHost host) => UsesHostNames ? host.Name : host.Address;

    /// <summary>The first field of a host's line in known_hosts.</summary>
    public string KnownAs(LabHost host) => UsesHostNames ? $"{host.Name},{host.Address}" : host.Address;

    /// <summary>The name of a host's etcd member. One colocated layout numbers them, as many people do.</summary>
    public string EtcdName(LabHost host) => Generation.IsColocated && Etcd3Site == "A"
        ? $"etcd-{WithRole(EtcdRole).ToList().IndexOf(host) + 1}"
        : host.Name;

    /// <summary>The lines of /etc/hosts.</summary>
    public IEnumerable<string> HostsFile() =>
    [
        .. Hosts.Select(host => string.Join(' ', new[] { host.Address, HostName(host.Name), host.Name }.Distinct())),
        .. WithRole(ZabbixRole).Where(_ => UsesHostNames)
            .Select(host => $"{Addresses.Virtual(host.Site)} {VirtualName(host.Site)}"),
    ];

    /// <summary>Where the Zabbix server of a site connects to a load balancer; null if there is none.</summary>
    public (string Host, int Port)? DatabaseAt(string site) => Generation switch
    {
        _ when site == "C" => null,
        { IsReference: true } => (Addresses.Virtual(site), 6432),
        { IsColocated: true } => (UsesHostNames ? VirtualName(site) : Addresses.Virtual(site), 5000),
        _ => null,
    };

    /// <summary>The router's address at the site, in a lab that has not moved to another network.</summary>
    public static string Gateway(string site) => LabAddresses.Usual.Gateway(site);

    private static LabHost[] SeparateHosts(string etcd3Site, int servers) =>
    [
        new("etcd-1", "A", "10.77.1.11", EtcdRole),
        new("etcd-2", "B", "10.77.2.12", EtcdRole),
        new("etcd-3", etcd3Site, $"10.77.{SiteNumber(etcd3Site)}.13", EtcdRole),
        new("pg-siteA", "A", "10.77.1.21", PostgresRole),
        new("pg-siteB", "B", "10.77.2.22", PostgresRole),
        .. servers == MostServers
            ? [new LabHost("pg-siteB2", "B", "10.77.2.23", PostgresRole)]
            : Array.Empty<LabHost>(),
        new("zbx-siteA", "A", "10.77.1.31", ZabbixRole),
        new("zbx-siteB", "B", "10.77.2.32", ZabbixRole),
    ];

    // The third member of etcd runs on the second database host at B, on the Zabbix host at A, or alone at C.
    private static LabHost[] ColocatedHosts(string etcd3Site)
    {
        return
        [
            new("pgnode01", "B", "10.77.2.21", PostgresRole, EtcdRole),
            new("pgnode02", "B", "10.77.2.22", [PostgresRole, .. EtcdAt("B")]),
            new("pgnode03", "A", "10.77.1.23", PostgresRole, EtcdRole),
            new("zabbix01", "B", "10.77.2.31", ZabbixRole),
            new("zabbix02", "A", "10.77.1.32", [ZabbixRole, .. EtcdAt("A")]),
            .. EtcdAt("C").Select(role => new LabHost("witness", "C", "10.77.3.13", role)),
        ];

        string[] EtcdAt(string site) => site == etcd3Site ? [EtcdRole] : [];
    }

    private static string VirtualName(string site) => $"database{SiteNumber(site)}";

    internal static int SiteNumber(string site) => site switch
    {
        "A" => 1,
        "B" => 2,
        "C" => 3,
        _ => throw new LabException($"no site '{site}'; a lab has A and B, and C where etcd-3 is placed there"),
    };

    // No hyphen: the namespaces of a host, zdr-NAME-HOST, must not be mistaken for another lab's router.
    [GeneratedRegex("^[a-z0-9]{1,12}$")]
    private static partial Regex ValidName();
}
