namespace ZabbixDR.Engine.Topology;

/// <summary>
/// How PostgreSQL is run: as a cluster under Patroni, or as a single server under systemd. Only this interface tells
/// the two apart. A branch elsewhere would be forgotten by the next feature, which then fails for one of them.
/// </summary>
public interface IServerLayout
{
    /// <summary>The program that <see cref="Unit"/> runs, for messages: Patroni or PostgreSQL.</summary>
    string Service { get; }

    /// <summary>Whether Patroni runs the servers. It keeps its state in etcd, and manages standbys.</summary>
    bool HasPatroni { get; }

    /// <summary>Whether the user names sites, in the topology and in commands.</summary>
    bool HasSites { get; }

    /// <summary>The unit of a single server, for advice that is given without asking the node.</summary>
    string? ServerUnit { get; }

    /// <summary>The systemd unit that starts and stops PostgreSQL on a node.</summary>
    string Unit(PlatformLayout platform);

    /// <summary>The directory of postgresql.conf; null if only Patroni's configuration tells.</summary>
    string? ConfigDirectory(PlatformLayout platform);

    /// <summary>
    /// Selects this layout's implementation of a task that lies above the topology, such as the steps that stop the
    /// server. Each task selects once, in a type that <c>LayoutTests</c> lists.
    /// </summary>
    T Choose<T>(T cluster, T singleServer);
}
