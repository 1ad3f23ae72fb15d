namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>A server's owner can log in with psql. Of a stopped server, only the program is tried.</summary>
internal sealed record PsqlLoginNeeded(string Node) : Prerequisite(Node)
{
    private const string Title = "a login with psql";

    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (node, postgres) = (deployment.Nodes.Get(Node!), deployment.Topology.Postgres!);
        await new ProgramNeeded(Node!, postgres.User, Psql.Program).TryAsync(deployment, cancellation)
            .ConfigureAwait(false);
        var server = await ServerState.ReadAsync(deployment.Postgres, node, cancellation).ConfigureAwait(false);

        // It throws if the server refuses the module's own login.
        if (server.Status is not null)
        {
            var login = Psql.OnCluster(postgres, "SELECT 1") with { Title = Title, NeverAsksForPassword = true };
            await login.ReadAsync(node, cancellation).ConfigureAwait(false);
        }
    }
}
