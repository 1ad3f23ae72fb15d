using System.Collections.Concurrent;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>An <see cref="ArchiveBypass"/> at work, until it is disposed.</summary>
internal sealed class BypassWatch : IAsyncDisposable
{
    private const int MostForSlowNode = 30;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_slowestCall = TimeSpan.FromSeconds(15);

    // Other file systems may hold more than backups.
    private static readonly string[] s_remote = ["nfs", "cifs", "smb", "fuse", "ceph", "autofs"];

    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Node, int Repository), bool> _bypassed = new();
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

    private List<RepositorySettings> Repositories => [.. _deployment.Topology.PgBackRest!.Repositories];

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
        var unread = (await _unread.ConfigureAwait(false)).SelectMany(found => found);
        foreach (var (node, repository) in unread.Except(_bypassed.Keys))
        {
            Warn($"{node} cannot read repository {repository}. {_bypass.Consequence}");
        }
    }

    // A repository that fails at once, or a restore_command with a time limit, makes no call late.
    private async Task<(string Node, int Repository)[]> FindUnreadAsync(INode node)
    {
        var all = Repositories.ConvertAll(one => one.Number);
        var asking = all.Select(one => Client.FindsStanzaAsync(node, one, _bypass.Patience, CancellationToken.None));
        var found = await Task.WhenAll(asking).ConfigureAwait(false);
        return [.. all.Where((_, index) => !found[index]).Select(one => (node.Name, one))];
    }

    private async Task WatchAsync(INode node, CancellationToken end)
    {
        var (isFirst, hasHung) = (true, false);
        await Poll.Every(s_pause).UntilAsync(CheckAsync, end).ConfigureAwait(false);

        async Task<bool> CheckAsync()
        {
            try
            {
                var asked = ElapsedTimer.StartNew();
                var late = await ArchiveCalls.FindLateAsync(node, Client.Stanza, end).ConfigureAwait(false);

                // On an overloaded node every answer is late, also that of a working repository.
                var slowness = TimeSpan.FromSeconds(Math.Min(asked.Elapsed.TotalSeconds * 10, MostForSlowNode));
                var limit = _bypass.Patience + slowness;
                var mayWait = late.Count > 0 || (_bypass.ReloadsSystemd && !isFirst);
                var dead = mayWait ? await FindDeadAsync(node, limit, end).ConfigureAwait(false) : [];
                if (dead.Count > 0)
                {
                    await BypassAsync(node, dead, end).ConfigureAwait(false);
                }
                else if (late.TryGetValue(ArchiveCalls.Get, out var age) && Hangs(age, limit, hasHung))
                {
                    hasHung = true;
                    await EndHangingAsync(node, end).ConfigureAwait(false);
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

    /// <summary>
    /// Whether a call of archive-get hangs although every repository answers. A slow call may still bring commits, so
    /// the first one gets more time. A promotion makes several calls, so the later ones do not.
    /// </summary>
    internal static bool Hangs(TimeSpan age, TimeSpan limit, bool hasHung) =>
        age >= limit && (hasHung || age >= s_slowestCall);

    private void Warn(string text)
    {
        if (_told.TryAdd(text, true))
        {
            _messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    private async Task<List<RepositorySettings>> FindDeadAsync(INode node, TimeSpan limit, CancellationToken end)
    {
        var all = Repositories;
        var asking = all.Select(one => Client.AnswersAsync(node, one.Number, limit, end));
        var answers = await Task.WhenAll(asking).ConfigureAwait(false);
        return [.. all.Where((_, index) => !answers[index])];
    }

    private async Task BypassAsync(INode node, List<RepositorySettings> dead, CancellationToken end)
    {
        var isDetached = false;
        foreach (var repository in dead)
        {
            var mount = await DetachAsync(node, repository, end).ConfigureAwait(false);
            isDetached |= mount is not null;
            WarnOfBypass(node, [repository], "which does not answer", mount);
        }

        string[] calls = _bypass.NeedsPush && !isDetached ? [ArchiveCalls.Get] : [ArchiveCalls.Get, ArchiveCalls.Push];
        while (dead.Count > 0)
        {
            var again = FindDeadAsync(node, _bypass.Patience, end);
            await Task.WhenAll(again, EndCallsAsync(node, calls, end)).ConfigureAwait(false);
            dead = await again.ConfigureAwait(false);
        }
    }

    // A repository can answer from a cache, or hang for one file only. The call does not tell which one it waits for.
    private async Task EndHangingAsync(INode node, CancellationToken end)
    {
        const string Cause = "from which archive-get does not return";
        WarnOfBypass(node, Repositories, Cause, mount: null);
        if (!ArchiveCalls.HadToKill(await EndCallsAsync(node, [ArchiveCalls.Get], end).ConfigureAwait(false)))
        {
            return;
        }

        // PostgreSQL has ended with the call. At its next start, it would wait for the same mount.
        foreach (var repository in Repositories)
        {
            if (await DetachAsync(node, repository, end).ConfigureAwait(false) is { } mount)
            {
                WarnOfBypass(node, [repository], Cause, mount);
            }
        }
    }

    private Task<CommandResult> EndCallsAsync(INode node, string[] calls, CancellationToken end) =>
        _nodes.Change(node.Name).RunAsync(ArchiveCalls.End(Client.Stanza, Client.UserOn(node.Definition), calls), end);

    private void WarnOfBypass(INode node, List<RepositorySettings> repositories, string cause, string? mount)
    {
        repositories.ForEach(one => _bypassed[(node.Name, one.Number)] = true);
        var numbers = string.Join(" or ", repositories.Select(one => one.Number));
        var detached = mount is null ? "" : $"{mount} is unmounted there: mount it when its storage is back. ";
        Warn($"{node.Name} waits for repository {numbers}, {cause}. "
            + $"It continues without it. {detached}{_bypass.Consequence}".TrimEnd());
    }

    /// <returns>The mount point; null if the repository is on no mount of its own on this node.</returns>
    private async Task<string?> DetachAsync(INode node, RepositorySettings repository, CancellationToken end)
    {
        if (repository.Host is not null || !repository.Type.IsFileSystem())
        {
            return null;
        }

        var data = (await _deployment.SettingsOf(node, end).PathsAsync().ConfigureAwait(false)).PostgresDataDirectory!;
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
