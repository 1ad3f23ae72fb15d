using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>A probe of all members of the topology at once: it takes as long as the slowest one.</summary>
internal sealed class EtcdSurvey
{
    private readonly IReadOnlyList<EndpointFinding> _findings;

    private EtcdSurvey(IReadOnlyList<EndpointFinding> findings) => _findings = findings;

    /// <summary>The members' states.</summary>
    public IEnumerable<EtcdEndpoint> Endpoints => _findings.Select(finding => finding.Endpoint);

    /// <summary>The healthy voter with the newest data; null where there is none.</summary>
    public EtcdEndpoint? Best => SnapshotSourceChoice.Best(Endpoints);

    /// <summary>The answering member with the most of the raft log; null where none answers.</summary>
    public EtcdEndpoint? Freshest =>
        Endpoints.Where(endpoint => endpoint.RaftIndex is not null).MaxBy(endpoint => endpoint.RaftIndex);

    /// <summary>Probes all members.</summary>
    public static async Task<EtcdSurvey> OfAsync(IEnumerable<EtcdTarget> targets, CancellationToken cancellation) =>
        new(await Task.WhenAll(targets.Select(target => EndpointProbe.LookAsync(target, cancellation)))
            .ConfigureAwait(false));

    /// <summary>
    /// Probes the members until one is healthy. The result does not have the members that were slower.
    /// </summary>
    public static async Task<EtcdSurvey> UntilHealthyAsync(
        IEnumerable<EtcdTarget> targets, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<EndpointFinding>> probes =
            [.. targets.Select(target => EndpointProbe.LookAsync(target, enough.Token))];
        var survey = new EtcdSurvey([]);
        try
        {
            for (var left = probes.ToList(); left.Count > 0 && survey.Best is null;)
            {
                var ended = await Task.WhenAny(left).ConfigureAwait(false);
                left.Remove(ended);
                survey = new EtcdSurvey([.. survey._findings, await ended.ConfigureAwait(false)]);
            }

            return survey;
        }
        finally
        {
            await enough.CancelAsync().ConfigureAwait(false);
            Task ended = Task.WhenAll(probes);
            await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// The error where no member can do the work. A wrong password or an expired certificate is reported once, not for
    /// each member.
    /// </summary>
    /// <param name="tried">The work, as a noun phrase.</param>
    /// <param name="remedy">What to do.</param>
    public DrException NoMember(string tried, string remedy) =>
        _findings is [{ Failure: { Kind: DrErrorKind.Authentication } first }, ..]
        && _findings.All(finding => finding.Failure?.Id == first.Id)
            ? first
            : EtcdErrors.EtcdHasNoHealthyMember(tried, Endpoints, remedy);
}
