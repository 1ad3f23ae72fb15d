using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// Gets servers past a dead repository while a step waits for them. It acts only where a call of pgBackRest is late and
/// the repository does not answer a question of its own: it detaches the mount, if there is one, and ends the calls.
/// restore_command cannot be changed instead: patroni.yml may have it, and a call that waits does not see the change.
/// </summary>
internal sealed class ArchiveBypass : IAsyncDisposable
{
    /// <summary>What it may do, for the commands of a step.</summary>
    public const string Command =
        "(if PostgreSQL waits for a dead repository) umount -f -l its mount; end the calls of pgBackRest";

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(6);

    // Other file systems may hold more than backups.
    private static readonly string[] s_remote = ["nfs", "cifs", "smb", "fuse", "ceph", "autofs"];

    private readonly CancellationTokenSource _end = new();
    private readonly DeploymentSession _deployment;
    private readonly RunNodes _nodes;
    private readonly IProgress<OperationMessage>? _messages;
    private readonly string? _consequence;
    private readonly Task _watching;

    /// <summary>Begins to watch the servers, until it is disposed.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="nodes">The nodes of the run.</param>
    /// <param name="servers">The nodes of the servers.</param>
    /// <param name="messages">Receives a warning for each dead repository.</param>
    /// <param name="consequence">What the user must know if a server goes on without its archive.</param>
    public ArchiveBypass(
        DeploymentSession deployment,
        RunNodes nodes,
        IEnumerable<string> servers,
        IProgress<OperationMessage>? messages,
        string? consequence = null)
    {
        (_deployment, _nodes, _messages, _consequence) = (deployment, nodes, messages, consequence);
        var watched = servers.Where(name => deployment.Topology.PgBackRest is not null && nodes.IsReached(name)
            && nodes.Observe(name).Definition.Roles.Contains(NodeRole.Postgres));
        _watching = Task.WhenAll(watched.Select(name => WatchAsync(nodes.Observe(name), _end.Token)));
    }

    private PgBackRestClient Client => _deployment.PgBackRest;

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private async Task WatchAsync(INode node, CancellationToken end)
    {
        var told = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            await Task.Delay(s_pause, end).ConfigureAwait(false);
            try
            {
                if (await ArchiveCalls.FindLateAsync(node, Client.Stanza, end).ConfigureAwait(false) is [_, ..])
                {
                    await BypassAsync(node, Warn, end).ConfigureAwait(false);
                }
            }
            catch (DrException failure)
            {
                Warn($"It is unknown whether {node.Name} waits for a repository: {failure.Finding}.");
            }
        }

        void Warn(string text)
        {
            if (told.Add(text))
            {
                _messages?.Report(new OperationMessage(IsWarning: true, text));
            }
        }
    }

    private async Task<List<RepositorySettings>> FindDeadAsync(INode node, CancellationToken end)
    {
        var all = _deployment.Topology.PgBackRest!.Repositories.ToList();
        var answers = await Task.WhenAll(all.Select(one => Client.AnswersAsync(node, one.Number, s_answer, end)))
            .ConfigureAwait(false);
        return [.. all.Where((_, index) => !answers[index])];
    }

    private async Task BypassAsync(INode node, Action<string> warn, CancellationToken end)
    {
        var dead = await FindDeadAsync(node, end).ConfigureAwait(false);
        foreach (var repository in dead)
        {
            var mount = await DetachAsync(node, repository, end).ConfigureAwait(false);
            var detached = mount is null ? "" : $"{mount} is unmounted there: mount it when its storage is back. ";
            warn($"{node.Name} waits for repository {repository.Number}, which does not answer. "
                + $"It goes on without it. {detached}{_consequence}".TrimEnd());
        }

        // A restore takes the first repository that has a set. Patroni then tries its next method.
        string[] restore = dead.Contains(_deployment.Topology.PgBackRest!.Repository) ? [ArchiveCalls.Restore] : [];
        var command = ArchiveCalls.End(
            Client.Stanza, Client.UserOn(node.Definition), [ArchiveCalls.Get, ArchiveCalls.Push, .. restore]);
        while (dead.Count > 0)
        {
            var again = FindDeadAsync(node, end);
            await Task.WhenAll(again, _nodes.Change(node.Name).RunAsync(command, end)).ConfigureAwait(false);
            dead = await again.ConfigureAwait(false);
        }
    }

    /// <returns>The mount point; null if the repository is on no mount of its own on this node.</returns>
    private async Task<string?> DetachAsync(INode node, RepositorySettings repository, CancellationToken end)
    {
        if (repository.Host is not null || repository.Type == RepositoryType.S3)
        {
            return null;
        }

        var mounts = await RepositoryGuard.FindAboveAsync(node, repository.Path, end).ConfigureAwait(false);
        if (mounts is not [var top, ..] || top.Directory == "/"
            || (repository.Mount is null && !s_remote.Any(type => top.Type.StartsWith(type, StringComparison.Ordinal))))
        {
            return null;
        }

        foreach (var mount in mounts)
        {
            await _nodes.Change(node.Name).RunAsync(ArchiveCalls.Detach(mount.Directory), end).ConfigureAwait(false);
        }

        return top.Directory;
    }
}
