using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>The answers of all members of the topology, from which the client chooses the one to ask.</summary>
internal sealed class EtcdSurvey(IReadOnlyList<EtcdView> views)
{
    private readonly EtcdClusterChoice _choice = new(views.Select(
        view => new MemberReport(view.Endpoint, view.Members.Value, IsUnused(view.Keys.Value))));

    /// <summary>The members' states.</summary>
    public IEnumerable<EtcdEndpoint> Endpoints => views.Select(view => view.Endpoint);

    /// <summary>The members of the deployment's cluster that prove its quorum.</summary>
    public IEnumerable<EtcdEndpoint> Own => Endpoints.Where(endpoint => _choice.Own.Contains(endpoint.Name));

    /// <summary>Its healthy voter with the newest data; null where there is none.</summary>
    public EtcdEndpoint? Best => SnapshotSourceChoice.Best(Own);

    /// <summary>
    /// Its member with the most of the raft log, or without a quorum that of all; null where none answers.
    /// </summary>
    public EtcdEndpoint? Freshest => (Own.Any() ? Own : Endpoints)
        .Where(endpoint => endpoint.RaftIndex is not null).MaxBy(endpoint => endpoint.RaftIndex);

    /// <summary>
    /// The error where no member can do the work. A wrong password or an expired certificate is reported once, not for
    /// each member.
    /// </summary>
    /// <param name="tried">The work, as a noun phrase.</param>
    /// <param name="members">Each member, and why it did not answer.</param>
    /// <param name="remedy">What to do.</param>
    public static DrException NoMember(string tried, IReadOnlyList<EndpointFinding> members, string remedy) =>
        members is [{ Failure: { Kind: DrErrorKind.Authentication } first }, ..]
        && members.All(member => member.Failure?.Id == first.Id)
            ? first
            : EtcdErrors.EtcdHasNoHealthyMember(tried, members.Select(member => member.Endpoint), remedy);

    public DrException NoMember(string tried, string remedy) =>
        NoMember(tried, [.. views.Select(view => new EndpointFinding(view.Endpoint, view.Members.Unknown))], remedy);

    /// <exception cref="DrException"><c>EtcdSplit</c>: it is not known which cluster is the deployment's.</exception>
    public void RequireUndisputed(string tried)
    {
        if (_choice.IsDisputed)
        {
            throw EtcdErrors.EtcdSplit(tried, _choice.Second);
        }
    }

    private static bool IsUnused(IReadOnlyDictionary<string, string>? keys) =>
        keys is not null && string.IsNullOrEmpty(keys.GetValueOrDefault("initialize"));
}
