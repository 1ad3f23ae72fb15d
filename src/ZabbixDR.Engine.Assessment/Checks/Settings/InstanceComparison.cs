using ZabbixDR.Engine.Observation.SingleServer;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares the topology file with the running process of a single server.</summary>
/// <checks commands="Test-DrTopology">
/// <check id="postgres.unit">
/// The single server on the topology's port has the expected unit and directories, and no other program manages it.
/// </check>
/// </checks>
internal static class InstanceComparison
{
    private const string Id = "postgres.unit";
    private const string Expected = "the server in the topology";

    /// <param name="topology">The topology file.</param>
    /// <param name="node">The server's node.</param>
    /// <param name="login">The trial of the login. Only a server that runs can be compared.</param>
    /// <param name="read">Reads the instance.</param>
    public static async Task<DrCheck> RunAsync(
        DrTopology topology, INode node, Task<DrCheck> login, Func<Task<ServerInstance>> read)
    {
        var (instance, failure) = await DrException.TryAsync(read).ConfigureAwait(false);
        var runs = (await login.ConfigureAwait(false)).Status == CheckStatus.Pass;
        var check = instance switch
        {
            null => Verdict.Unknown(Id, node.Name, failure!),
            { Objection: { } objection } =>
                Verdict.Fail(node.Name, Expected, "another one", objection.Finding, objection.Remedy),
            _ when topology.Postgres!.MonitorUser is not null =>
                Verdict.Skipped(node.Name, "postgres.monitorUser cannot read the server's process"),
            _ when runs => Verdict.Pass(node.Name, Expected, Expected),
            _ => Verdict.Unknown(node.Name, "the login to PostgreSQL has failed", "See postgres.login."),
        };
        return check with { Id = Id };
    }
}
