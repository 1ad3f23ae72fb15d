using ZabbixDR.Engine.Backups.Keeping;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// The new pgbackrest.conf of several nodes. They share the repositories, so each loss is one question, and its answer
/// holds for all files.
/// </summary>
public sealed class NewConfigurations
{
    private readonly List<(InstallPgBackRestConfiguration? Install, DrException? Failure)> _files = [];
    private readonly HashSet<int> _settled = [];
    private readonly List<RepositorySettings> _unchanged = [];
    private IReadOnlyList<RetentionChange> _changes = [];

    private NewConfigurations()
    {
    }

    /// <summary>For each node in turn, its file, or why it has none.</summary>
    public IEnumerable<(InstallPgBackRestConfiguration? Install, DrException? Failure)> Files => _files;

    /// <inheritdoc cref="InstallPgBackRestConfiguration.Warnings"/>
    public IReadOnlyList<string> Warnings => OfAllNodes(install => install.Warnings);

    /// <summary>The moves and handovers that cost no backup.</summary>
    public IReadOnlyList<string> Notices => OfAllNodes(install => install.Moves.Except(install.Abandoned(Used)));

    /// <summary>A sentence for each repository in which the backups end.</summary>
    public IReadOnlyList<string> Abandoned => OfAllNodes(install => install.Abandoned(Used));

    /// <summary>The retentions that can be settled before a new file has read the repository.</summary>
    public IEnumerable<RetentionChange> Retentions => _changes.Where(
        change => change.IsKnown && !Installs.Any(install => install.Guard.Moves(change.Repository.Number)));

    private IEnumerable<InstallPgBackRestConfiguration> Installs =>
        _files.Select(file => file.Install).OfType<InstallPgBackRestConfiguration>();

    private IEnumerable<int> Used => _changes.Where(change => change.HasSets).Select(one => one.Repository.Number);

    /// <summary>Makes the files of those nodes that have one, and reads the repositories. Changes nothing.</summary>
    public static async Task<NewConfigurations> PrepareAsync(
        DeploymentSession deployment, IEnumerable<INode> nodes, bool merge, CancellationToken cancellation)
    {
        var all = new NewConfigurations();
        foreach (var node in InstallPgBackRestConfiguration.NodesOf(deployment).Intersect(nodes))
        {
            all._files.Add(await DrException
                .TryAsync(() => InstallPgBackRestConfiguration.PrepareAsync(deployment, node, merge, cancellation))
                .ConfigureAwait(false));
        }

        var retentions = all.Installs.SelectMany(install => install.Guard.Retentions);
        all._changes = await RetentionChange.ReadAsync(deployment, retentions, cancellation).ConfigureAwait(false);
        return all;
    }

    /// <summary>The retentions that only a trial could judge. A record protects its sets without a question.</summary>
    public IEnumerable<RetentionChange> Unsettled(ConfigurationTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        return trial.Retentions.Where(change => !change.IsHeldByRecord && !_settled.Contains(change.Repository.Number));
    }

    /// <summary>Notes the answer for a repository.</summary>
    /// <param name="change">The change of its retention.</param>
    /// <param name="keepsLonger">Whether the longer retention stays.</param>
    public void Settle(RetentionChange change, bool keepsLonger)
    {
        ArgumentNullException.ThrowIfNull(change);
        _settled.Add(change.Repository.Number);
        _unchanged.AddRange(keepsLonger && !change.IsHeldByRecord ? [change.Repository] : []);
    }

    /// <summary>A file without the retentions that nobody has confirmed.</summary>
    public InstallPgBackRestConfiguration AsSettled(InstallPgBackRestConfiguration install) =>
        _unchanged.Aggregate(install, (file, repository) => file.WithoutRetentionOf(repository));

    private List<string> OfAllNodes(Func<InstallPgBackRestConfiguration, IEnumerable<string>> texts) =>
        [.. NameList.Merge(Installs.SelectMany(texts, (install, text) => ((string?)install.Node.Name, text)))];
}
