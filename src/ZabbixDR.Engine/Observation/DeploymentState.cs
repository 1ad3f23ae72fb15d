using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// The deployment at one moment. Every verdict, prediction, piece of advice and plan is a function of this value and of
/// its own further facts. Nodes are ordered by name, so that the order of the topology file decides nothing. The use of
/// a part that was not read is a programming error: it must not pass for an empty one.
/// </summary>
public sealed class DeploymentState
{
    internal DeploymentState(Readings readings)
    {
        Readings = readings = readings with
        {
            Nodes = [.. readings.Nodes.OrderBy(one => one.Name, StringComparer.Ordinal)],
            Etcd = [.. readings.Etcd.OrderBy(one => one.Name, StringComparer.Ordinal)],
            Servers = [.. readings.Servers.OrderBy(one => one.Name, StringComparer.Ordinal)],
            Zabbix = [.. readings.Zabbix.OrderBy(one => one.Name, StringComparer.Ordinal)],
        };
        var etcd = Etcd = new EtcdClusters(readings.Etcd, IsEtcdDown);
        var keys = etcd.Authoritative.Select(member => member.Keys.Value).FirstOrDefault(found => found is not null);
        var patroni = Patroni = WasRead(StateParts.PatroniCluster) ? ReadPatroni(keys?.Leader) : null;
        Keys = keys ?? (etcd.HasQuorum is false ? null : DcsKeys.ShownBy(patroni));
        Writers = [.. readings.Servers.Where(server => server.IsWriter is true)];
    }

    internal Readings Readings { get; }

    internal DrTopology Topology => Readings.Topology;

    internal DateTimeOffset At => Readings.At;

    /// <summary><see cref="At"/> by the primary's clock, which dates the backups, if its details were read.</summary>
    internal DateTimeOffset PrimaryTime => At + (Primary?.Facts.Value?.Skew ?? TimeSpan.Zero);

    internal IReadOnlyList<NodeReading> Nodes => Part(StateParts.Nodes, Readings.Nodes);

    internal IReadOnlyList<ServerReading> Servers => Part(StateParts.ServerRoles, Readings.Servers);

    internal Fact<StanzaContent> Backups => Part(StateParts.Backups, Readings.Backups);

    internal EtcdClusters Etcd => Part(StateParts.Etcd, field);

    /// <summary>The Patroni cluster; null if no member answers.</summary>
    internal PatroniCluster? Patroni => Part(StateParts.PatroniCluster, field);

    internal IReadOnlyList<PatroniMember> Members => Patroni?.Members ?? [];

    /// <summary>Patroni's keys in the deployment's etcd; null if they cannot be read.</summary>
    internal DcsKeys? Keys => Part(StateParts.Etcd, field);

    internal ZabbixRules Zabbix => field ??= new ZabbixRules(Part(StateParts.Zabbix, this));

    internal Descriptions Descriptions => Readings.Descriptions;

    /// <summary>The locks, blocked units and unfinished data of runs.</summary>
    internal RunLeftovers Leftovers => Readings.Leftovers;

    /// <summary>Where the topology, the running cluster and the backups differ, as far as they were read.</summary>
    internal DeploymentDrift Drift => field ??= new DeploymentDrift(this);

    /// <summary>The servers that accept writes.</summary>
    internal IReadOnlyList<ServerReading> Writers => Part(StateParts.ServerRoles, field);

    /// <summary>The only server that accepts writes; null if there is none, or more than one.</summary>
    internal ServerReading? Primary => Writers is [var only] ? only : null;

    /// <summary>The servers whose hosts are on, and of which nobody knows whether they accept writes.</summary>
    internal IEnumerable<ServerReading> UnknownServers =>
        Servers.Where(server => server.IsWriter is null && Answers(server.Name));

    internal DeploymentState With(Descriptions descriptions) => new(Readings with { Descriptions = descriptions });

    internal bool WasRead(StateParts parts) => Readings.Parts.HasFlag(parts);

    internal NodeReading Node(string name) => Nodes.First(node => node.Name == name);

    internal ServerReading Server(string name) => Servers.First(server => server.Name == name);

    /// <summary>Whether a node answered in any way: over SSH, or one of its services did.</summary>
    internal bool Answers(string node) => Node(node).IsOn
        || Readings.Etcd.Any(one => one.Name == node && one.Endpoint.State != EtcdEndpointState.Unreachable)
        || Readings.Servers.Any(one => one.Name == node && one.Patroni.Status is not null);

    /// <summary>Whether a node answers, and is not known to lack the data or the configuration of a role.</summary>
    internal bool Has(string node, NodeRole role) => Answers(node) && !Node(node).IsBareFor(role);

    /// <summary>A server's member of Patroni; null if no member of the cluster answers.</summary>
    internal PatroniMember? MemberOf(ServerReading server) =>
        Members.FirstOrDefault(member => PatroniReading.IsOf(server.Patroni, member.Name, member.Host));

    /// <summary>How far a node's clock is at least ahead of this machine's; null if it was not read.</summary>
    internal TimeSpan? SkewOf(string node) =>
        Readings.Servers.FirstOrDefault(one => one.Name == node)?.Facts.Value?.Skew
        ?? Readings.Nodes.FirstOrDefault(one => one.Name == node)?.Skew;

    /// <summary>A server's name in Patroni.</summary>
    internal string MemberName(ServerReading server) => MemberOf(server)?.Name ?? server.Name;

    /// <summary>Whether a standby streams, or reads the archive as its tag nostream demands.</summary>
    internal bool IsFollowing(ServerReading server) => MemberOf(server) switch
    {
        { State: PatroniState.InArchiveRecovery } member => PromotionRules.MustNotStream(member),

        // Before 3.0.4, Patroni calls a standby running whether it streams or not.
        var member => server.Facts.Value?.IsStreaming ?? member is { IsAnswering: true, State: PatroniState.Streaming },
    };

    /// <summary>Whether Patroni tries to start a server, and it does not come up.</summary>
    internal bool DoesNotStart(ServerReading server) =>
        MemberOf(server) is { IsAnswering: true, State: PatroniState.Starting or PatroniState.StartFailed };

    private T Part<T>(StateParts part, T value) =>
        WasRead(part) ? value : throw new InvalidOperationException($"The state was read without {part}.");

    private bool IsEtcdDown(string node) => WasRead(StateParts.Nodes)
        && (!Answers(node) || Node(node).Service(NodeRole.Etcd) is { IsDown: true } or { IsConfigured: false });

    // With two etcd clusters, the members of Patroni disagree. The view of the deployment's own cluster counts.
    private PatroniCluster? ReadPatroni(string? leader)
    {
        var views = Servers.Select(one => one.Patroni).OrderByDescending(view => LeaderIn(view) == leader).ToList();
        return views.Exists(view => view.Status is not null || view.Cluster is not null)
            ? PatroniReading.Cluster(Topology.Patroni!.Scope, views, At)
            : null;

        static string? LeaderIn(PatroniView view) => view.Cluster?.Members
            ?.FirstOrDefault(one => PatroniWords.ListedRole(one.Role) == PatroniRole.Leader)?.Name;
    }
}
