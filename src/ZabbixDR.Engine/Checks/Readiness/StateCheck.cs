using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A check that judges the state of the deployment by the rules that predictions and plans use.</summary>
internal abstract class StateCheck : ICheck
{
    public abstract string Id { get; }

    public abstract string Title { get; }

    public virtual string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation) =>
        [Judge(await context.StateAsync(cancellation).ConfigureAwait(false))];

    public abstract DrCheck Judge(DeploymentState state);

    /// <summary>The result where no single server is known to be the primary.</summary>
    protected static DrCheck WithoutPrimary(DeploymentState state, string expected)
    {
        const string Remedy = "Get-DrScenario tells what has happened.";
        var unread = state.Servers.Where(server => state.AcceptsWrites(server) is null)
            .Select(server => server.Facts.Unknown).FirstOrDefault();
        return state.Writers.Count == 0 && unread is not null
            ? Verdict.Unknown(unread, expected)
            : Verdict.Fail(null, expected, "none", $"{state.Writers.Count} servers accept writes", Remedy);
    }

    /// <summary>The servers besides the primary whose hosts answer.</summary>
    protected static List<ServerReading> Standbys(DeploymentState state) =>
        [.. state.Servers.Except(state.Writers).Where(server => state.Answers(server.Name))];
}
