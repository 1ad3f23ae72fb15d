using System.Diagnostics.CodeAnalysis;

namespace ZabbixDR.Engine.Topology;

/// <summary>The two implementations of <see cref="IServerLayout"/>, and the one rule that picks between them.</summary>
public static class ServerLayouts
{
    /// <summary>The name of the one site of a single server, whose topology file has no sites.</summary>
    public const string OnlySite = "main";

    /// <summary>The layout that the topology declares. Only postgres.unit makes it a single server.</summary>
    public static IServerLayout Layout(this DrTopology topology) => topology.Postgres is { Unit: { } unit } postgres
        ? new SingleServer(postgres, unit)
        : new PatroniCluster(topology.Patroni);

    /// <summary>A site as results show it. That of a single server is empty: its user has never named one.</summary>
    [return: NotNullIfNotNull(nameof(site))]
    public static string? ShownSite(this DrTopology topology, string? site) => topology.Layout().HasSites ? site : "";

    /// <summary>The entries of a list that apply to a layout, in the list's order.</summary>
    internal static IEnumerable<T> For<T>(this IEnumerable<(Layouts Layouts, T Entry)> list, IServerLayout layout)
    {
        var other = layout.Choose(cluster: Layouts.SingleServer, singleServer: Layouts.Cluster);
        return list.Where(one => one.Layouts != other).Select(one => one.Entry);
    }

    private sealed class PatroniCluster(PatroniSettings? patroni) : IServerLayout
    {
        public string Service => "Patroni";

        public bool HasPatroni => true;

        public bool HasSites => true;

        public string? ServerUnit => null;

        public string Unit(PlatformLayout platform) => patroni?.Unit ?? platform.PatroniUnit;

        public string? ConfigDirectory(PlatformLayout platform) => null;

        public T Choose<T>(T cluster, T singleServer) => cluster;
    }

    private sealed class SingleServer(PostgresSettings postgres, string unit) : IServerLayout
    {
        public string Service => "PostgreSQL";

        public bool HasPatroni => false;

        public bool HasSites => false;

        public string ServerUnit => unit;

        public string Unit(PlatformLayout platform) => unit;

        public string ConfigDirectory(PlatformLayout platform) => postgres.ConfigDirectory
            ?? DebianCluster.OfUnit(unit)?.ConfigDirectory
            ?? postgres.DataDirectory
            ?? platform.PostgresDataDirectory(postgres.Version);

        public T Choose<T>(T cluster, T singleServer) => singleServer;
    }
}
