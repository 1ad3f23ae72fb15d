using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>
/// The server that leads after etcd's data was replaced. A Patroni that starts without etcd starts no PostgreSQL, so
/// after a reboot only the servers' files show which one has the newest data. The advice and the plans both ask here.
/// </summary>
/// <param name="Name">Its node.</param>
/// <param name="Measured">The comparison of its WAL with the other sources; null if it was not measured.</param>
internal sealed record RestoreLeader(string Name, NewestData? Measured = null)
{
    /// <summary>Why only the operator can choose this server; null if the sources that were read agree.</summary>
    public string? Doubt => Measured is { Doubt: null, Server.IsBarred: true }
        ? $"{Name} has the newest data, but its tags forbid its promotion (nofailover)"
        : Measured?.Doubt;

    /// <summary>What may be lost; null if the WAL was not measured, or if every source shows that nothing is.</summary>
    public string? Loses => Measured is { Doubt: null, Loses: { } unread }
        ? $"{unread}; {Name} has the newest data that was read"
        : Measured?.Loses;

    /// <summary>Adds where the WAL ends, if the choice depends on that.</summary>
    public static async Task<DeploymentState> MeasureAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation) =>
        deployment.Topology.Patroni is not null && NeedsFiles(state)
            ? await ReadDeployment.WithWalEndsAsync(deployment, state, cancellation).ConfigureAwait(false)
            : state;

    /// <summary>The choice by the servers' files; null if PostgreSQL's answers decide, or if none has data.</summary>
    public static RestoreLeader? ByFiles(DeploymentState state) =>
        NeedsFiles(state) && NewestData.Of(state) is { } newest ? new(newest.Server.Name, newest) : null;

    /// <summary>Chooses the server; null if there is no Patroni.</summary>
    /// <param name="state">The state, from <see cref="MeasureAsync"/>.</param>
    /// <param name="patronis">The servers.</param>
    /// <param name="chosen">The server that the operator wants to lead, whatever the evidence is.</param>
    /// <param name="fenced">The nodes that are off, and stay so.</param>
    /// <exception cref="DrException">
    /// <c>SeveralServersWrite</c>, <c>ServerStarting</c>, <c>PostgresUnknown</c>, <c>NewestDataUnclear</c>,
    /// <c>ServerCannotLead</c>.
    /// </exception>
    public static RestoreLeader? Choose(
        DeploymentState state, PatroniToReplace[] patronis, string? chosen, params IEnumerable<string> fenced)
    {
        if (patronis.Length == 0)
        {
            return chosen is null ? null : throw ServerCannotLead(chosen, "the topology has no Patroni");
        }

        if (state.RequireAtMostOnePrimary(fenced) is { Name: var primary })
        {
            return (chosen ?? primary) == primary
                ? new(primary)
                : throw ServerCannotLead(chosen!, $"{primary} accepts writes, and stays the primary");
        }

        if (Array.Find(patronis, patroni => patroni.IsStarting) is { } starting)
        {
            throw EtcdRestoreErrors.ServerStarting(starting);
        }

        // All run as standbys. The one with the newest data has everything that the others have.
        if (Array.TrueForAll(patronis, patroni => patroni.SystemIdentifier is not null))
        {
            var ahead = patronis.Max(patroni => (patroni.Timeline, patroni.Position));
            var names = patronis.Where(one => (one.Timeline, one.Position) == ahead).Select(one => one.Node.Name);
            return new(names.FirstOrDefault(name => name == (chosen ?? name))
                ?? throw ServerCannotLead(chosen!, $"all servers are up, and {names.First()} has the newest data"));
        }

        var sources = WalSources.Of(state.Leftovers, state.Keys);
        var newest = NewestData.Among(sources, IsEligible) ?? throw (chosen is null
            ? EtcdRestoreErrors.PostgresUnknown()
            : ServerCannotLead(chosen, "it has no readable data of this database"));
        var leader = new RestoreLeader(newest.Server.Name, newest);
        return chosen is not null || leader.Doubt is null ? leader : throw NewestDataUnclear(leader, sources);

        bool IsEligible(ServerData server) => server.Name == (chosen ?? server.Name) && server.Database is not null
            && Array.Exists(patronis, patroni => patroni.Node.Name == server.Name);
    }

    /// <summary>The servers, with the database that the files of a stopped one have.</summary>
    public static PatroniToReplace[] WithDatabases(DeploymentState state, PatroniToReplace[] patronis) =>
        Array.ConvertAll(patronis, patroni => patroni with
        {
            SystemIdentifier = patroni.SystemIdentifier
                ?? state.Leftovers.Servers.FirstOrDefault(server => server.Name == patroni.Node.Name)?.Database,
        });

    public PatroniToReplace In(IEnumerable<PatroniToReplace> patronis) => patronis.First(one => one.Node.Name == Name);

    /// <summary>The title of a plan that was made for this server.</summary>
    public string AddTo(string title) => Measured is null ? title : $"{title}, and make {Name} the primary";

    /// <summary>Its steps, which verify a choice that no operator has made.</summary>
    public IReadOnlyList<DrPlanStep> AddTo(IReadOnlyList<DrPlanStep> steps) =>
        Measured is null || Doubt is not null ? steps : [.. steps.SelectMany(WithVerification)];

    public IEnumerable<DrObservation> Observe(RunLeftovers found) =>
        Measured is null ? [] : found.Servers.Select(Observe);

    // Once every Patroni is frozen, no server can write more.
    private IEnumerable<DrPlanStep> WithVerification(DrPlanStep step) =>
        step is VerifyPrimaryUnchanged { Id: "primary-frozen" } ? [step, VerifyNewestData.Plan(Name)] : [step];

    private static DrObservation Observe(ServerData server) => new("WAL", NewestData.Describe(server));

    private static bool NeedsFiles(DeploymentState state) =>
        state.Writers.Count == 0
        && state.Servers.Any(server => server.Postgres.Unknown is not null || server.Postgres.Status is null);

    /// <error>No server accepts writes, and the sources disagree on which one has the newest data.</error>
    private static DrException NewestDataUnclear(RestoreLeader best, WalSources sources) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Choosing the primary",
        $"{best.Doubt} ({string.Join("; ", sources.Servers.Select(NewestData.Describe))})",
        "If a disk is not mounted, mount it. Otherwise choose the server whose data the cluster "
            + "keeps, copy the data directories of the others, and repeat the command with -Leader, as in -Leader "
            + $"{best.Name}.");

    /// <error>The server in -Leader cannot become the primary.</error>
    private static DrException ServerCannotLead(string server, string reason) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        server,
        $"Choosing {server} as the primary",
        reason,
        "Repeat the command without -Leader.");
}
