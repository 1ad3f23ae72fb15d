using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The login user has the rights of a profile.</summary>
/// <param name="profile">The profile.</param>
internal sealed class NodeRights(DrRightsProfile profile) : NodeCheck
{
    private readonly string _name = profile.ToString().ToLowerInvariant();

    public override string Id => $"node.rights.{_name}";

    public override string Title => $"The login user has the privileges of the profile {_name}";

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        // One command stands for all: New-DrSudoRule writes one file with all rules.
        var (command, expected) = profile == DrRightsProfile.Operate
            ? (new ObservingCommand("true") { User = "root" }, "can become root")
            : (Observing(context.Deployment, node), "can run pgBackRest's info");
        if (command is null)
        {
            return Verdict.Pass(node.Name, "none needed", "none needed");
        }

        try
        {
            await node.RunAsync(command, cancellation).ConfigureAwait(false);
            return Verdict.Pass(node.Name, expected, expected);
        }
        catch (DrException refusal) when (refusal.Kind
            is DrErrorKind.Permission or DrErrorKind.Precondition or DrErrorKind.NotFound)
        {
            return Refused(node.Name, expected, refusal);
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
