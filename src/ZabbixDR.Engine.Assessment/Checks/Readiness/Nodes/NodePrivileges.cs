namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>The login user has the rights of a profile.</summary>
internal sealed class NodePrivileges(DrRightsProfile profile) : NodeCheck<Fact<ObservingCommand>>
{
    private readonly string _name = profile.ToString().ToLowerInvariant();

    public override string Id => $"node.rights.{_name}";

    public override string Title => $"The login user has the privileges of the {_name} profile";

    public override string Tries => "Runs one command of the profile through sudo on each node.";

    public override DrCheck Evaluate(DrTopologyNode node, Fact<ObservingCommand> facts, CheckThresholds limits)
    {
        var expected = profile == DrRightsProfile.Operate ? "can become root" : "can run pgBackRest's info";
        return facts switch
        {
            { Unknown: { } refusal } => Refused(node.Name, expected, refusal),
            { Value: null } => Verdict.Pass(node.Name, "none needed", "none needed"),
            _ => Verdict.Pass(node.Name, expected, expected),
        };
    }

    protected override async Task<Fact<ObservingCommand>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        // One command stands for all: New-DrSudoRule writes one file with all rules.
        var command = profile == DrRightsProfile.Operate
            ? new ObservingCommand("true") { User = "root" }
            : Observing(context.Deployment, node);
        if (command is null)
        {
            return default;
        }

        try
        {
            await node.RunAsync(command, cancellation).ConfigureAwait(false);
            return new(command);
        }
        catch (DrException refusal) when (refusal.Kind
            is DrErrorKind.Permission or DrErrorKind.Precondition or DrErrorKind.NotFound)
        {
            return new(null, refusal);
        }
    }

    private static ObservingCommand? Observing(DeploymentSession deployment, INode node) =>
        deployment.Topology.PgBackRest is not null && RepositoryHost.Works(deployment.Topology, node.Definition)
            ? deployment.PgBackRest.StanzasCommand(node)
            : null;

    private DrCheck Refused(string node, string expected, DrException refusal)
    {
        const string Actual = "refused";
        var remedy = $"Install the output of New-DrSudoRule -Profile {profile} on the node.";
        const string ForMonitoring = "A user who only monitors can ignore this.";
        return profile == DrRightsProfile.Operate
            ? Verdict.Warn(node, expected, Actual, $"{refusal.Message} {ForMonitoring}", remedy)
            : Verdict.Fail(node, expected, Actual, refusal.Message, remedy);
    }
}
