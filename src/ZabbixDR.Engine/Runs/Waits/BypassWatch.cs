using System.Collections.Concurrent;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>An <see cref="ArchiveBypass"/> at work, until it is disposed.</summary>
internal sealed class BypassWatch : IAsyncDisposable
{
    private const int MostForSlowNode = 30;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    // Other file systems may hold more than backups.
    private static readonly string[] s_remote = ["nfs", "cifs", "smb", "fuse", "ceph", "autofs"];

    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);
    private readonly ArchiveBypass _bypass;
    private readonly DeploymentSession _deployment;
    private readonly RunNodes _nodes;
    private readonly IProgress<OperationMessage>? _messages;
    private readonly Task _watching;
    private readonly Task<(string Node, int Repository)[][]> _unread;

    public BypassWatch(
        ArchiveBypass bypass, DeploymentSession deployment, RunNodes nodes, IProgress<OperationMessage>? messages)
    {
        (_bypass, _deployment, _nodes, _messages) = (bypass, deployment, nodes, messages);
        var watched = bypass.Servers.Where(nodes.IsReached).Select(nodes.Observe)
            .Where(node => deployment.Topology.PgBackRest is not null)
            .Where(node => node.Definition.Roles.Contains(NodeRole.Postgres)).ToList();
        _unread = Task.WhenAll(watched.Where(_ => bypass.Consequence is not null).Select(FindUnreadAsync));
        _watching = Task.WhenAll(watched.Select(node => WatchAsync(node, _end.Token)));
    }

    private PgBackRestClient Client => _deployment.PgBackRest;

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
        foreach (var (node, repository) in (await _unread.ConfigureAwait(false)).SelectMany(found => found))
        {
            if (!_told.Keys.Any(text => text.StartsWith(Waits(node, repository), StringComparison.Ordinal)))
            {
                Warn($"{node} cannot read repository {repository}. {_bypass.Consequence}");
            }
        }
    }

    private static string Waits(string node, int repository) => $"{node} waits for repository {repository},";

    // A repository that fails at once, or a restore_command with a time limit, makes no call late.
    private async Task<(string Node, int Repository)[]> FindUnreadAsync(INode node)
    {
        var all = _deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number).ToList();
        var asking = all.Select(one => Client.FindsStanzaAsync(node, one, _bypass.Patience, CancellationToken.None));
        var found = await Task.WhenAll(asking).ConfigureAwait(false);
        return [.. all.Where((_, index) => !found[index]).Select(one => (node.Name, one))];
    }

    private async Task WatchAsync(INode node, CancellationToken end)
    {
        var isFirst = true;
        await Poll.Every(s_pause).UntilAsync(CheckAsync, end).ConfigureAwait(false);

        async Task<bool> CheckAsync()
        {
            try
            {
                var asked = ElapsedTimer.StartNew();
                if (await ArchiveCalls.FindLateAsync(node, Client.Stanza, end).ConfigureAwait(false) is [_, ..]
                    || (_bypass.ReloadsSystemd && !isFirst))
                {
                    // On an overloaded node every answer is late, also that of a sound repository.
                    var slowness = TimeSpan.FromSeconds(Math.Min(asked.Elapsed.TotalSeconds * 10, MostForSlowNode));
                    await BypassAsync(node, _bypass.Patience + slowness, end).ConfigureAwait(false);
                }
            }
            catch (DrException failure)
            {
                Warn($"It is unknown whether {node.Name} waits for a repository: {failure.Finding}.");
            }

            isFirst = false;
            return false;
        }
    }

    private void Warn(string text)
    {
        if (_told.TryAdd(text, true))
        {
            _messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    private async Task<List<RepositorySettings>> FindDeadAsync(INode node, TimeSpan limit, CancellationToken end)
    {
        var all = _deployment.Topology.PgBackRest!.Repositories.ToList();
        var asking = all.Select(one => Client.AnswersAsync(node, one.Number, limit, end));
        var answers = await Task.WhenAll(asking).ConfigureAwait(false);
        return [.. all.Where((_, index) => !answers[index])];
    }

    private async Task BypassAsync(INode node, TimeSpan limit, CancellationToken end)
    {
        var dead = await FindDeadAsync(node, limit, end).ConfigureAwait(false);
        var isDetached = false;
        foreach (var repository in dead)
        {
            var mount = await DetachAsync(node, repository, end).ConfigureAwait(false);
            var detached = mount is null ? "" : $"{mount} is unmounted there: mount it when its storage is back. ";
            isDetached |= mount is not null;
            Warn($"{Waits(node.Name, repository.Number)} which does not answer. "
                + $"It continues without it. {detached}{_bypass.Consequence}".TrimEnd());
        }

        string[] calls = _bypass.NeedsPush && !isDetached ? [ArchiveCalls.Get] : [ArchiveCalls.Get, ArchiveCalls.Push];
        var command = ArchiveCalls.End(Client.Stanza, Client.UserOn(node.Definition), calls);
        while (dead.Count > 0)
        {
            var again = FindDeadAsync(node, _bypass.Patience, end);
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

        var platform = await NodePlatform.ReadAsync(node, end).ConfigureAwait(false);
        var data = new NodePaths(_deployment.Topology, platform).PostgresDataDirectory!;
        var mounts = await RepositoryGuard.FindAboveAsync(node, repository.Path, end).ConfigureAwait(false);
        if (mounts is not [var top, ..] || !MayDetach(top, repository, data))
        {
            return null;
        }

        foreach (var mount in mounts)
        {
            await _nodes.Change(node.Name).RunAsync(ArchiveCalls.Detach(mount.Directory), end).ConfigureAwait(false);
        }

        return top.Directory;
    }

    /// <summary>Whether a mount above a repository is its storage, and not a disk that the server needs.</summary>
    internal static bool MayDetach(MountedFileSystem mount, RepositorySettings repository, string dataDirectory) =>
        !DiskSpace.IsOn(dataDirectory, mount.Directory)
        && (repository.Mount is null || mount.Directory == RepositoryGuard.DirectoryOf(repository))
        && (repository.Device is not null
            || s_remote.Any(type => mount.Type.StartsWith(type, StringComparison.Ordinal)));
}
