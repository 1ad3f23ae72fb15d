using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>The backup jobs that cron runs on a host beside the module's schedule. Finds and retires them.</summary>
public sealed class HostCron
{
    /// <summary>The folder on the host that keeps each file as it was.</summary>
    public const string Copies = "/var/lib/zabbixdr/retired-cron";

    private const int LargestFile = 1024 * 1024;
    private static readonly string s_script = NodeScript.Read("read-cron.sh");

    private readonly DeploymentSession _deployment;
    private readonly IReadOnlyList<CronFile> _files;

    private HostCron(DeploymentSession deployment, INode node, IReadOnlyList<CronFile> files) =>
        (_deployment, Node, _files) = (deployment, node, files);

    /// <summary>The host.</summary>
    public INode Node { get; }

    public IReadOnlyList<OldCronJob> Jobs { get; private init; } = [];

    /// <summary>False if only the files were read that the login user may read.</summary>
    internal bool IsComplete { get; private init; }

    /// <summary>Reads a host.</summary>
    /// <param name="node">The host.</param>
    /// <param name="asRoot">Whether to read as root, where the login user may become root.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<HostCron> ReadAsync(
        DeploymentSession deployment, INode node, bool asRoot, CancellationToken cancellation)
    {
        // Windows has no cron.
        if (node.Definition.IsLocal && TaskService.Here is not null)
        {
            return new HostCron(deployment, node, []) { IsComplete = true };
        }

        var scripts = new Dictionary<(string Name, string? User), string?>();
        var (jobs, unread) = (new List<OldCronJob>(), new HashSet<(string Name, string? User)>());
        try
        {
            var files = await ReadFilesAsync(node, asRoot ? RunAs.Root : null, [], cancellation).ConfigureAwait(false);
            var mounts = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
            var shares = mounts.Where(mount => mount.IsShare).Select(mount => mount.Path).ToList();

            // Each round reads the scripts that the last one came upon, all at once.
            do
            {
                await ReadScriptsAsync().ConfigureAwait(false);
                jobs.Clear();
                foreach (var file in files)
                {
                    // Root does not open the paths that a user has written into a table of their own.
                    var user = asRoot ? file.User ?? RunAs.Root : null;
                    var host = new CronHost(deployment.Topology, node.Definition, shares, name => Script(name, user));
                    jobs.AddRange(await file.FindAsync(host).ConfigureAwait(false));
                }
            }
            while (unread.Count > 0);

            return new HostCron(deployment, node, files) { Jobs = jobs, IsComplete = asRoot };
        }
        catch (DrException failure) when (asRoot && failure.Kind is DrErrorKind.Permission or DrErrorKind.Precondition)
        {
            return await ReadAsync(deployment, node, asRoot: false, cancellation).ConfigureAwait(false);
        }

        Task<string?> Script(string name, string? user)
        {
            if (!scripts.TryGetValue((name, user), out var text))
            {
                unread.Add((name, user));
            }

            return Task.FromResult(text);
        }

        async Task ReadScriptsAsync()
        {
            const int AtOnce = 50;
            foreach (var some in unread.GroupBy(one => one.User).SelectMany(ofUser => ofUser.Chunk(AtOnce)))
            {
                // A table may outlive its user.
                var (found, failure) = await DrException
                    .TryAsync(() => ReadFilesAsync(node, some[0].User, [.. some.Select(one => one.Name)], cancellation))
                    .ConfigureAwait(false);
                found ??= failure!.Kind == DrErrorKind.Permission ? [] : throw failure;
                foreach (var one in some)
                {
                    scripts[one] = found.Where(file => file.Path == one.Name)
                        .Select(file => Encoding.UTF8.GetString(file.Content)).FirstOrDefault();
                }
            }

            unread.Clear();
        }
    }

    /// <summary>Reads several hosts as root.</summary>
    public static async IAsyncEnumerable<NodeOutcome<HostCron>> ReadEachAsync(
        DeploymentSession deployment,
        IReadOnlyList<INode> hosts,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        // This machine comes last: it may also be one of the nodes, whose files have then changed.
        foreach (var some in new[] { hosts.Intersect(deployment.Nodes.All), hosts.Except(deployment.Nodes.All) })
        {
            var outcomes = some.ForEachAsync(
                (node, stop) => ReadAsync(deployment, node, asRoot: true, stop),
                NodeFanOut.DefaultThrottleLimit,
                cancellation);
            await foreach (var outcome in outcomes.ConfigureAwait(false))
            {
                yield return outcome;
            }
        }
    }

    /// <summary>The cron jobs that these scheduled jobs replace, and a warning for those that must stay.</summary>
    public (IReadOnlyList<OldCronJob> Replaced, IEnumerable<string> Warnings) Compare(
        DrTopology topology, IReadOnlyList<DrSchedule> installed)
    {
        var jobs = Jobs.Where(job => installed.Any(one => job.Jobs.Contains(one.Job)))
            .ToLookup(job => job.WhyNeeded(topology, installed));
        var warnings = jobs.Where(same => same.Key is not null)
            .Select(needed => $"{Node.Name}: cron keeps running {string.Join(", ", needed)}: {needed.Key}."
                + string.Concat(needed.Select(job => job.CollisionWith(installed))));
        return ([.. jobs[null]], warnings);
    }

    /// <summary>Turns the lines of jobs into comments, after it has copied each file.</summary>
    /// <exception cref="DrException">
    /// <c>CronFileChanged</c>, <c>RunHoldsNode</c>, and those of <see cref="NodeFiles"/>.
    /// </exception>
    public async Task RetireAsync(IEnumerable<OldCronJob> jobs, ChangePermit permit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var time = Clock.Now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss.fff'Z'", CultureInfo.InvariantCulture);
        await node.RunAsync(AsOwner.MakeFolder(AsOwner.FolderOf(Copies), RunAs.Root, "0755"), cancellation)
            .ConfigureAwait(false);
        await node.RunAsync(AsOwner.MakeFolder(Copies, RunAs.Root, "0700"), cancellation).ConfigureAwait(false);
        foreach (var lines in jobs.GroupBy(job => job.Path, job => job.Line))
        {
            var file = _files.First(one => one.Path == lines.Key);
            var now = await NodeFiles.ReadAsync(node, file.Path, LargestFile, cancellation).ConfigureAwait(false);
            if (!now.AsSpan().SequenceEqual(file.Content))
            {
                throw CronFileChanged(file.Path);
            }

            var copy = $"{Copies}/{time}{file.Path.Replace('/', '_')}";
            await NodeFiles.WriteAsync(node, copy, now, FileAttributesOnNode.Private, cancellation)
                .ConfigureAwait(false);
            await ReplaceAsync(node, file, file.Without(lines), cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<IReadOnlyList<CronFile>> ReadFilesAsync(
        INode node, string? user, string[] program, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. program])
        {
            IsQuick = true,
            User = user,
            Title = "a script that reads cron's files",
            IsSteady = true,
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var parts = Encoding.Latin1.GetString(result.Bytes).Split('\0').Select(Encoding.Latin1.GetBytes);
        return
        [
            .. parts.Chunk(2).Where(pair => pair.Length == 2)
                .Select(pair => new CronFile(SafeText.Of(Encoding.UTF8.GetString(pair[0])), pair[1])),
        ];
    }

    private async Task ReplaceAsync(SharedNode node, CronFile file, byte[] content, CancellationToken cancellation)
    {
        if (file.User is { } user)
        {
            using var input = new MemoryStream(content);
            var install = new ChangingCommand("crontab", "-u", user, "-") { User = RunAs.Root, Input = input };
            await node.RunAsync(install, cancellation).ConfigureAwait(false);
            return;
        }

        var resolve = new ObservingCommand("readlink", "-f", "--", file.Path) { User = RunAs.Root };
        var path = (await node.RunAsync(resolve, cancellation).ConfigureAwait(false)).Lines[0];
        var old = await NodeFiles.StatAsync(node, path, cancellation).ConfigureAwait(false)
            ?? throw CronFileChanged(path);
        await NodeFiles.WriteAsync(node, path, content, new(old.Owner, old.Group, old.Mode), cancellation)
            .ConfigureAwait(false);
    }

    /// <error>A cron file changed after it was read, and was left as it is.</error>
    private DrException CronFileChanged(string path) => DrException.Of(
        DrErrorKind.Precondition,
        Node.Name,
        $"Retiring cron jobs in {path}",
        "the file has changed since it was read",
        "It was left as it is. Run the command again.");
}
