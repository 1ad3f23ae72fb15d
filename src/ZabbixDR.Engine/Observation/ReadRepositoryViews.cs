using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Observation;

/// <summary>Reads the repositories from each server, where the state has only the first answer.</summary>
internal static class ReadRepositoryViews
{
    private static readonly TimeSpan s_statLimit = TimeSpan.FromSeconds(10);

    /// <summary>Adds the views of the servers that answer.</summary>
    public static async Task<DeploymentState> AddToAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        // A repository that does not answer has already cost its time limit.
        if (state.Topology.PgBackRest is null || state.Backups.Value is not { Repositories.Count: > 0 })
        {
            return state;
        }

        var servers = deployment.Nodes.With(NodeRole.Postgres)
            .Where(node => state.Node(node.Name).State == NodeState.Reachable).ToList();
        var views = await RunAsync(deployment, servers, deployment.Limits().Longer, cancellation)
            .ConfigureAwait(false);
        return new DeploymentState(state.Readings with { RepositoryViews = views });
    }

    /// <summary>Reads the views. The time limit holds for each of the two readings.</summary>
    public static async Task<IReadOnlyList<RepositoryView>> RunAsync(
        DeploymentSession deployment, IReadOnlyList<INode> servers, TimeSpan timeLimit, CancellationToken cancellation)
    {
        using var first = new Deadline(timeLimit, cancellation);
        var views = await Task.WhenAll(servers.Select(node => ReadViewAsync(deployment, node, first)))
            .ConfigureAwait(false);
        if (!RepositoryRules.In(deployment.Topology).Any(one => RepositorySharing.MayDiffer(views, one.Number)))
        {
            return views;
        }

        using var second = new Deadline(timeLimit, cancellation);
        return await SharedReads.Anew(() => Task.WhenAll(views.Zip(servers, ReadAgainAsync))).ConfigureAwait(false);

        async Task<RepositoryView> ReadAgainAsync(RepositoryView view, INode node) => view.Content.Value is null
            ? view
            : view with { Later = await ReadContentAsync(deployment, node, second).ConfigureAwait(false) };
    }

    private static async Task<RepositoryView> ReadViewAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var content = ReadContentAsync(deployment, node, deadline);
        var directories = new Dictionary<int, Fact<RepositoryDirectory>>();
        foreach (var repository in RepositoryRules.In(deployment.Topology).Where(RepositorySharing.IsDirectory))
        {
            directories[repository.Number] = await deadline.AskAsync(
                node.Name,
                $"Reading the file system of {repository.Path}",
                stop => ReadDirectoryAsync(deployment.Topology, node, repository.Path, stop)).ConfigureAwait(false);
        }

        return new RepositoryView(node.Name, await content.ConfigureAwait(false)) { Directories = directories };
    }

    private static Task<Fact<StanzaContent>> ReadContentAsync(
        DeploymentSession deployment, INode node, Deadline deadline) => deadline.AskAsync(
        node.Name, "Reading the backups", stop => deployment.PgBackRest.ReadAsync(node, null, stop));

    private static async Task<RepositoryDirectory> ReadDirectoryAsync(
        DrTopology topology, INode node, string path, CancellationToken cancellation)
    {
        const string Script = """stat -f -c %T -- "$1" && stat -L -c '%i %.9Z' -- "$1" """;
        var command = new ObservingCommand("sh", "-c", Script, "zabbixdr", path)
        {
            Title = $"stat {path}",
            User = topology.Postgres is { MonitorUser: null } postgres ? postgres.User : null,
            TimeLimit = s_statLimit,
        };
        var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        return new RepositoryDirectory(lines[0], lines[1].Replace(',', '.'));
    }
}
