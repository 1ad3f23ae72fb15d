using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Health;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// What a change requires of <see cref="DeploymentState.Etcd"/>. Members come in the order of the topology, as saved
/// plans list them.
/// </summary>
internal static class EtcdRules
{
    /// <summary>All members of the topology.</summary>
    public static EtcdEndpoint[] EtcdEndpoints(this DeploymentState state) => InOrder(state, state.Etcd.All);

    /// <summary>The voters of the deployment's cluster that prove its quorum. They may have an alarm.</summary>
    public static EtcdEndpoint[] EtcdVoters(this DeploymentState state) =>
        Array.FindAll(InOrder(state, state.Etcd.Own), member => member.IsLearner is not true);

    /// <summary>The first of those voters without an alarm; null if there is none.</summary>
    public static string? HealthyEtcdMember(this DeploymentState state) =>
        Array.Find(state.EtcdVoters(), member => member.State == EtcdEndpointState.Healthy)?.Name;

    /// <summary>The voters, of which at least one is healthy.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdHasNoHealthyMember</c>; the failure, where all members refuse access for the same reason; those of
    /// <see cref="RequireEtcdCredentials"/>.
    /// </exception>
    public static EtcdEndpoint[] RequireEtcdVoters(this DeploymentState state, string tried)
    {
        if (state.HealthyEtcdMember() is not null)
        {
            return state.EtcdVoters();
        }

        state.RequireEtcdCredentials();
        throw EtcdSurvey.NoMember(
            tried,
            [.. state.Etcd.All.Select(member => new EndpointFinding(member.Endpoint, member.Members.Unknown))],
            "Check each member with Test-EtcdEndpoint, and start the missing ones. If a majority is permanently lost, "
            + "run Repair-EtcdQuorum.");
    }

    /// <summary>The list of members of the deployment's cluster, which has a quorum.</summary>
    /// <exception cref="DrException">Why none of its members has shown the list.</exception>
    public static IReadOnlyList<EtcdMember> RequireEtcdMembers(this DeploymentState state) =>
        state.Etcd.Members ?? throw state.Etcd.Own[0].Members.Unknown!;

    /// <summary>The system identifier in Patroni's keys; null if they have none. etcd has a quorum.</summary>
    /// <exception cref="DrException">Why none of its members has shown the keys.</exception>
    public static string? RequireDatabaseInEtcd(this DeploymentState state) =>
        (state.Etcd.Own.Select(member => member.Keys.Value).FirstOrDefault(keys => keys is not null)
            ?? throw state.Etcd.Own[0].Keys.Unknown!).SystemIdentifier;

    /// <summary>
    /// Refuses a second cluster. Each of the two has its own leader key and configuration, so a plan cannot know which
    /// one a Patroni obeys.
    /// </summary>
    /// <exception cref="DrException"><c>EtcdSplit</c>.</exception>
    public static void RequireOneEtcdCluster(this DeploymentState state, string tried)
    {
        if (state.Etcd.SecondCluster is [_, ..] second)
        {
            throw EtcdErrors.EtcdSplit(tried, second.Select(member => member.Name));
        }
    }

    /// <summary>
    /// The same for a plan that replaces the data of all members. On new hosts, each package may have started a cluster
    /// of its own, which Patroni has never used.
    /// </summary>
    /// <exception cref="DrException"><c>EtcdSplit</c>.</exception>
    public static void RequireOneUsedEtcdCluster(this DeploymentState state, string tried)
    {
        if (!state.Etcd.IsUnused)
        {
            state.RequireOneEtcdCluster(tried);
        }
    }

    /// <exception cref="DrException">A certificate or a secret for a member could not be read.</exception>
    public static void RequireEtcdCredentials(this DeploymentState state)
    {
        var failures = state.Etcd.All.Where(member => member.Endpoint.State == EtcdEndpointState.Refused)
            .Select(member => member.Members.Unknown)
            .Where(failure => failure?.Kind is DrErrorKind.Precondition or DrErrorKind.InvalidInput);
        if (failures.FirstOrDefault() is { } unread)
        {
            throw unread;
        }
    }

    private static EtcdEndpoint[] InOrder(DeploymentState state, IEnumerable<EtcdReading> members) =>
        [.. state.Topology.Nodes.Join(members, node => node.Name, one => one.Name, (_, one) => one.Endpoint)];
}
