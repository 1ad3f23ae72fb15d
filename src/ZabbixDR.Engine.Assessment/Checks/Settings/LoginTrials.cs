using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Setup;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Tries the logins of the topology file. Many are otherwise first used in the middle of a recovery.</summary>
/// <checks commands="Test-DrTopology">
/// <check id="etcd.login">etcd accepts the login in the topology.</check>
/// <check id="patroni.login">Patroni's REST API accepts the login in the topology.</check>
/// <check id="postgres.login">PostgreSQL accepts the login in the topology.</check>
/// <check id="zabbix.login">Each frontend accepts the API token in the topology.</check>
/// </checks>
internal static class LoginTrials
{
    private const string Accepted = "accepted";
    private const string Unwrapped = "To copy the command below without line breaks, print "
        + "(Test-DrTopology | Where-Object Id -eq postgres.login).Remediation.";

    /// <summary>Tries the logins to the services of a node.</summary>
    public static async Task<IReadOnlyList<DrCheck>> OnAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var trials = new List<Task<DrCheck>>();
        if (node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            var login = TryAsync("postgres.login", node, OpenDatabaseAsync);
            trials.Add(login);
            trials.Add(ServerInstance.Reader(deployment, node) is { } read
                ? InstanceComparison.RunAsync(deployment.Topology, node, login, () => read(cancellation))
                : TryAsync("patroni.login", node, () => deployment.Patroni.TryLoginAsync(node, cancellation)));
        }

        if (node.Definition.Roles.Contains(NodeRole.Etcd))
        {
            trials.Add(TryAsync("etcd.login", node, () => deployment.Etcd.TryLoginAsync(node.Name, cancellation)));
        }

        return await Task.WhenAll(trials).ConfigureAwait(false);

        async Task OpenDatabaseAsync()
        {
            try
            {
                var session = await deployment.Postgres.OpenAsync(node, null, cancellation).ConfigureAwait(false);
                await session.DisposeAsync().ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.Id == PostgresErrors.LoginRefusedId)
            {
                var line = LocalLoginAdvice.Line(deployment.Topology.Postgres!.Reader);
                var (advice, _) = await DrException.TryAsync(() => AdviseAsync(deployment, node, cancellation))
                    .ConfigureAwait(false);
                var command = advice is null ? "" : $" {Unwrapped} {LocalLoginAdvice.Text([(node.Name, advice)])}";
                throw failure.WithOnly($"pg_hba needs the line \"{line}\" at its top.{command}");
            }
        }
    }

    // The login of postgres.monitorUser cannot read the server's files.
    private static async Task<LocalLoginAdvice?> AdviseAsync(
        DeploymentSession deployment, INode node, CancellationToken stop)
    {
        if (deployment.Topology is not { Postgres: { MonitorUser: null } postgres } topology)
        {
            return null;
        }

        var paths = await new SettingsReader(topology, node, stop).PathsAsync().ConfigureAwait(false);
        var server = postgres with { DataDirectory = paths.PostgresDataDirectory };
        if (await new SettingsReader(topology, node, stop).PatroniAsync().ConfigureAwait(false) is not { } own)
        {
            return await LocalLoginAdvice.ReadAsync(node, server, null, null, stop).ConfigureAwait(false);
        }

        var (dynamic, _) = await DrException.TryAsync(() => deployment.Patroni.GetConfigurationAsync(node, stop))
            .ConfigureAwait(false);
        return await LocalLoginAdvice.ReadAsync(node, server, new(node, paths.PatroniUnit, own), dynamic, stop)
            .ConfigureAwait(false);
    }

    /// <summary>Tries the API token at each frontend, if the file has one.</summary>
    public static Task<IReadOnlyList<DrCheck>> AtFrontendsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        const string Id = "zabbix.login";
        var urls = deployment.Topology.Sites.Select(site => site.Frontend).OfType<Uri>().ToList();
        return Verdict.OrUnknownAsync(Id, null, async () =>
        {
            var frontends = deployment.Topology.Zabbix?.ApiToken is null || urls.Count == 0
                ? []
                : await TestFrontends.RunAsync(
                    deployment, urls, null, deployment.Limits().Scale(TestFrontends.DefaultTimeLimit), cancellation)
                    .ConfigureAwait(false);
            return
            [
                .. frontends.Select(frontend => frontend.Works
                    ? Verdict.Pass(null, Accepted, $"{Accepted} by {frontend.Uri}")
                    : Verdict.Fail(
                        null, Accepted, "failed", $"{frontend.Uri}: {frontend.Reason}", Verdict.CorrectEither))
                    .Select(check => check with { Id = Id }),
            ];
        });
    }

    private static async Task<DrCheck> TryAsync(string id, INode node, Func<Task> logIn)
    {
        try
        {
            await logIn().ConfigureAwait(false);
            return Verdict.Pass(node.Name, Accepted, Accepted) with { Id = id };
        }
        catch (DrException failure)
        {
            return failure.Kind is DrErrorKind.Authentication or DrErrorKind.Permission
                ? Verdict.Fail(node.Name, Accepted, "refused", failure.Finding, failure.Remedy) with { Id = id }
                : Verdict.Unknown(id, node.Name, failure);
        }
    }
}
