using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// pgBackRest on the nodes of a deployment: one stanza, in the repositories that each node's pgbackrest.conf names.
/// </summary>
public sealed class PgBackRestClient
{
    private readonly string _stanza;
    private readonly string _user;
    private readonly string _hostUser;
    private readonly PgBackRestCommands _commands;
    private readonly IReadOnlyList<string> _configFiles;
    private readonly IReadOnlyList<int> _repositories;

    /// <summary>Makes the client. It runs no command yet.</summary>
    /// <param name="settings">The topology's pgBackRest section.</param>
    /// <param name="user">
    /// The operating-system user that owns PostgreSQL, and also the repository if it has no host.
    /// </param>
    public PgBackRestClient(PgBackRestSettings settings, string user)
    {
        _stanza = settings.Stanza;
        _user = user;
        _hostUser = settings.HostUser;
        _repositories = [.. settings.Repositories.Select(repository => repository.Number)];
        var configFile = settings.ConfigFile == PgBackRestSources.DefaultFile ? null : settings.ConfigFile;
        _commands = new PgBackRestCommands(settings.Stanza, user, configFile)
        {
            Repositories = [.. settings.Repositories],
        };
        _configFiles = settings.ConfigFile is { } file ? [file] : PlatformLayout.Debian.PgBackRestConfigFiles;
    }

    private PgBackRestClient(PgBackRestClient other, TimeSpan queryLimit)
    {
        (_stanza, _user, _hostUser, _configFiles) = (other._stanza, other._user, other._hostUser, other._configFiles);
        _repositories = other._repositories;
        _commands = other._commands with { QueryLimit = queryLimit };
    }

    /// <summary>The default time limit of a query.</summary>
    public static TimeSpan DefaultTimeLimit => PgBackRestCommands.DefaultQueryLimit;

    public string Stanza => _stanza;

    /// <summary>The same client with another default time limit for queries.</summary>
    public PgBackRestClient Within(TimeSpan timeLimit) => new(this, timeLimit);

    /// <summary>The same client with this time limit for queries, or the default one if that is shorter.</summary>
    internal PgBackRestClient AtMost(TimeSpan timeLimit) => Within(Shorter(timeLimit));

    /// <summary>The shorter of a limit and the default one, for one of several queries within the limit.</summary>
    internal static TimeSpan Shorter(TimeSpan timeLimit) => timeLimit < DefaultTimeLimit ? timeLimit : DefaultTimeLimit;

    /// <summary>The operations that change the stanza, on a node.</summary>
    internal PgBackRestWork WorkOn(IChangingNode node) => new(On(node), node);

    /// <summary>The command lines of a restore on a node.</summary>
    internal RestoreCommands RestoreOn(INode node) => new(On(node));

    /// <summary>pgBackRest's configuration on a node.</summary>
    internal ConfigurationReader ConfigurationOn(INode node) => new(On(node), node);

    /// <summary>The command that <see cref="PgBackRestWork.BackUpAsync"/> runs.</summary>
    public ChangingCommand BackupCommand(INode node, BackupRequest request) => On(node).Backup(request);

    /// <summary>The fastest command of <see cref="ReadAsync"/>. A user who may run it may query pgBackRest.</summary>
    public ObservingCommand StanzasCommand(INode node) => On(node).Stanzas(null);

    /// <summary>
    /// The queries that read-only users may run, for each user that pgBackRest runs as on these nodes.
    /// </summary>
    internal IEnumerable<ObservingQuestion> ObservingQuestions(IEnumerable<DrTopologyNode> nodes) =>
        nodes.Select(UserOn).Distinct()
            .SelectMany(user => PgBackRestQuestions.Of(_commands with { User = user }, _configFiles));

    /// <summary>
    /// The user that pgBackRest runs as on a node: PostgreSQL's user on database nodes and on nodes for drills only,
    /// else the user of the repository host.
    /// </summary>
    internal string UserOn(DrTopologyNode node)
    {
        var isForDrillsOnly = node.Roles.Contains(NodeRole.Scratch) && !node.Roles.Contains(NodeRole.Repository);
        return node.Roles.Contains(NodeRole.Postgres) || isForDrillsOnly ? _user : _hostUser;
    }

    private FailureExplainer Explainer(INode node) => new(On(node), node);

    private StanzaReader Reader(INode node) => new(On(node), node);

    internal PgBackRestCommands On(INode node) => _commands with { User = UserOn(node.Definition) };

    /// <summary>Reads the content of the repositories, as the node's pgBackRest reports it.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="repository">A repository's number; null for all.</param>
    /// <exception cref="DrException">
    /// <c>InfoUnreadable</c>, <c>RepositoriesDisagree</c>, those of <see cref="PgBackRestErrors.From"/> and of
    /// <see cref="INode"/>. If one repository cannot be read or lacks the stanza, the result contains that failure
    /// instead.
    /// </exception>
    public Task<StanzaContent> ReadAsync(INode node, int? repository, CancellationToken cancellation) =>
        ReadWithinAsync(node, repository, patience: null, cancellation);

    /// <summary>The same, with the time after which a repository is given up if another one has answered.</summary>
    internal Task<StanzaContent> ReadWithinAsync(
        INode node, int? repository, TimeSpan? patience, CancellationToken cancellation) =>
        SeparatelyAsync(node, repository, patience, Reader(node).ReadAsync, cancellation);

    /// <summary>Reads the content of the repositories for every stanza, as the node's pgBackRest reports it.</summary>
    /// <exception cref="DrException">Those of <see cref="ReadAsync"/>.</exception>
    public Task<StanzaContent> ReadAllStanzasAsync(INode node, int? repository, CancellationToken cancellation) =>
        SeparatelyAsync(node, repository, patience: null, Reader(node).ReadAllStanzasAsync, cancellation);

    /// <summary>
    /// Whether a node can list and read a repository within a time. A file server's directories may still be cached
    /// when it has stopped serving files. An error is an answer.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal async Task<bool> AnswersAsync(INode node, int repository, TimeSpan limit, CancellationToken cancellation)
    {
        ObservingCommand[] probes = [On(node).Stanzas(repository), On(node).ProbeArchive(repository)];
        var asking = probes.Select(probe => AnswersAsync(node, probe with { TimeLimit = limit }, cancellation));
        return !(await Task.WhenAll(asking).ConfigureAwait(false)).Contains(false);
    }

    private static async Task<bool> AnswersAsync(INode node, ObservingCommand command, CancellationToken cancellation)
    {
        var (result, failure) = await DrException.TryAsync(() => node.RunAsync(command, cancellation))
            .ConfigureAwait(false);
        if (result is null)
        {
            return NodeErrors.IsCommandTimedOut(failure!) ? false : throw failure!;
        }

        return PgBackRestErrors.From(node.Name, command, result.ExitCode, result.Error).Kind != DrErrorKind.Unreachable;
    }

    /// <summary>Whether a node finds the stanza in a repository within a time.</summary>
    internal async Task<bool> FindsStanzaAsync(
        INode node, int repository, TimeSpan limit, CancellationToken cancellation)
    {
        var command = On(node).Stanzas(repository) with { TimeLimit = limit };
        var (result, _) = await DrException.TryAsync(() => node.RunAsync(command, cancellation)).ConfigureAwait(false);
        return result is { ExitCode: 0 } && result.Lines.Contains(_stanza);
    }

    private Task<StanzaContent> SeparatelyAsync(
        INode node,
        int? repository,
        TimeSpan? patience,
        Func<int?, CancellationToken, Task<StanzaContent>> read,
        CancellationToken cancellation)
    {
        return repository is null && _repositories.Count > 1
            ? new SeparateReads(_repositories, read, Late) { Limits = node.Limits }.RunAsync(patience, cancellation)
            : read(repository, cancellation);

        DrException Late(int number, TimeSpan waited) =>
            PgBackRestErrors.RepositoryLate(node.Name, _stanza, number, waited);
    }

    /// <summary>
    /// Reads more about one set of this stanza: the files with page checksum errors, and the options of the backup.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="ReadAsync"/>.</exception>
    public Task<PgBackRestBackup> ReadSetAsync(
        INode node, PgBackRestBackup backup, CancellationToken cancellation) =>
        Reader(node).ReadSetAsync(backup, cancellation);

    /// <summary>The databases in a set, without the templates.</summary>
    internal async Task<IReadOnlyList<InfoDocument.DatabaseName>> DatabasesOfAsync(
        INode node, PgBackRestBackup set, CancellationToken cancellation)
    {
        var info = On(node).Info(set.Repository, set.Label);
        var document = await Reader(node).InfoAsync(info, cancellation).ConfigureAwait(false);
        return [.. document.Backup.SelectMany(backup => backup.DatabaseNames ?? [])];
    }

    /// <summary>
    /// The last WAL segment in each repository, by the repository's number; null for a repository without WAL.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>InfoUnreadable</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public Task<IReadOnlyDictionary<int, string?>> LastArchivedAsync(INode node, CancellationToken cancellation) =>
        Reader(node).LastArchivedAsync(cancellation);

    /// <summary>
    /// Reads for which database each repository has the stanza. Repositories without the stanza are left out.
    /// </summary>
    /// <exception cref="DrException">A repository cannot be read. Also those of <see cref="INode"/>.</exception>
    internal Task<IReadOnlyList<PgBackRestStanza>> StanzasAsync(INode node, CancellationToken cancellation) =>
        Reader(node).StanzasAsync(cancellation);

    /// <summary>The command that <see cref="PgBackRestWork.MakeStanzaAsync"/> runs.</summary>
    internal ChangingCommand MakeStanzaCommand(INode node, bool upgrade, TimeSpan timeLimit) =>
        On(node).MakeStanza(upgrade, timeLimit);

    /// <summary>The command that <see cref="PgBackRestWork.ExpireAsync"/> runs.</summary>
    internal ChangingCommand ExpireCommand(INode node, ExpireRequest request) => On(node).Expire(request);

    /// <summary>The command of <see cref="VerifyAsync"/>.</summary>
    internal ObservingCommand VerifyCommand(INode node, int repository) =>
        On(node).Verify(repository, BackupRequest.DefaultTimeLimit);

    /// <summary>Reports what <see cref="PgBackRestWork.ExpireAsync"/> would remove.</summary>
    /// <exception cref="DrException">Those of <see cref="PgBackRestWork.ExpireAsync"/>.</exception>
    internal async Task<ExpireReport> TryExpireAsync(INode node, ExpireRequest request, CancellationToken cancellation)
    {
        var command = On(node).TryExpire(request);
        var lines = new List<string>();
        var console = new BackupConsole(null, null);
        var result = await node.RunAsync(
            command,
            line =>
            {
                lines.Add(line);
                console.Take(line);
            },
            cancellation).ConfigureAwait(false);
        await Explainer(node).RequireEndAsync(command, request.Repository, console, result, cancellation)
            .ConfigureAwait(false);
        return ExpireReport.Read(lines);
    }

    /// <summary>
    /// Checks that a new set can be relied on: info lists it, its WAL is in the archive, and it has no page errors.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>BackupUnproven</c>, <c>BackupHasPageErrors</c>, and those of <see cref="ReadAsync"/>.
    /// </exception>
    public async Task<PgBackRestBackup> ProveAsync(
        INode node, string label, int? repository, CancellationToken cancellation)
    {
        var content = await ReadAsync(node, repository, cancellation).ConfigureAwait(false);
        if (content.Backups.LastOrDefault(one => one.Label == label) is not { } backup)
        {
            throw content.Failures is [var failure, ..] ? failure : PgBackRestErrors.BackupUnproven(
                node.Name, $"pgBackRest reported the new set {label}, but info does not list it");
        }

        if (backup.HasPageErrors == true)
        {
            var set = await ReadSetAsync(node, backup, cancellation).ConfigureAwait(false);
            throw PgBackRestErrors.BackupHasPageErrors(node.Name, label, set.PageErrorFiles!);
        }

        var reader = new RepositoryReader(On(node), node);
        await BackupWal.RequireAsync(reader, node.Name, backup, cancellation).ConfigureAwait(false);
        return backup;
    }

    /// <summary>The pgBackRest processes on a node that work on the stanza's backup sets.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal async Task<IReadOnlyList<RunningBackRest>> RunningAsync(INode node, CancellationToken cancellation)
    {
        var processes = await node.RunAsync(PgBackRestCommands.ListProcesses(), cancellation).ConfigureAwait(false);
        return RunningBackRest.Find(node.Name, _stanza, processes.Lines);
    }

    /// <summary>The free bytes of the file system with this directory; null if they are unknown.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal Task<long?> FreeSpaceAsync(INode node, string directory, CancellationToken cancellation) =>
        DiskSpace.FreeAsync(node, UserOn(node.Definition), directory, cancellation);

    /// <summary>Reads the listings and timeline histories of one repository, but no file content.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="content">The result of <see cref="ReadAsync"/>.</param>
    /// <param name="timeLimit">The time limit of one listing.</param>
    /// <param name="scope">The WAL to list; null for all.</param>
    /// <exception cref="DrException">Those of <see cref="RepositoryReader.ReadAsync"/>.</exception>
    internal async Task<RepositoryContent> ListAsync(
        INode node, int repository, StanzaContent content, TimeSpan timeLimit, CancellationToken cancellation,
        WalScope? scope = null)
    {
        var backups = content.Backups.Where(backup => backup.Repository == repository).ToList();
        var databases = content.Databases.Where(one => one.Repository == repository).ToList();
        var ids = databases.Select(one => one.Archive);
        var isLong = databases.Exists(one => WalScope.IsLong(one.FirstSegment, one.LastSegment));
        var read = await new RepositoryReader(On(node), node) { HasLongArchive = isLong }
            .ReadAsync(repository, backups, timeLimit, cancellation, scope is null ? null : (scope, ids))
            .ConfigureAwait(false);
        return read with { Databases = databases };
    }

    /// <inheritdoc cref="RepositoryReader.HistoryAsync"/>
    internal Task<IReadOnlyList<string>> ListHistoryAsync(INode node, int repository, CancellationToken cancellation) =>
        new RepositoryReader(On(node), node).HistoryAsync(repository, cancellation);

    /// <inheritdoc cref="PgBackRestCommands.RemoveByHand"/>
    internal IReadOnlyList<string> RemoveByHand(int repository, string path) =>
        _commands.RemoveByHand(repository, path);

    /// <summary>Runs pgBackRest's verify, which reads every file of a repository and compares its checksum.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="timeLimit">The time limit. Allow the time to read the whole repository.</param>
    /// <param name="cancellation">Also ends the command on the node.</param>
    /// <exception cref="DrException">
    /// <c>VerifyBroke</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    internal Task<VerifyReport> VerifyAsync(
        INode node, int repository, TimeSpan timeLimit, CancellationToken cancellation) =>
        VerifyReport.MakeAsync(node, On(node).Verify(repository, timeLimit), cancellation);

    /// <summary>
    /// The program and first arguments that fetch a WAL segment to a file on the node. The segment and the file must
    /// follow.
    /// </summary>
    internal IReadOnlyList<string> FetchSegmentCommand(INode node, int repository) => On(node).FetchSegment(repository);

    /// <summary>
    /// The program and first arguments for a command on the files of a repository: repo-ls, repo-get and repo-rm.
    /// </summary>
    internal IReadOnlyList<string> RepositoryCommand(INode node, int repository) => On(node).OnFiles(repository);

    /// <summary>Checks that a segment continues the one before it; null if it does.</summary>
    /// <exception cref="DrException"><c>SegmentUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal async Task<WalBreak?> FindBreakAsync(
        INode node, int repository, string before, string segment, string wal, CancellationToken cancellation)
    {
        var command = On(node).ReadLink(repository, before, segment, wal);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.Lines switch
        {
            ["linked"] => null,
            ["reset" or "broken"] => new(segment, IsReset: result.Lines[0] == "reset"),
            _ => throw PgBackRestErrors.SegmentUnreadable(node.Name, command, result),
        };
    }

    /// <inheritdoc cref="RepositoryReader.FoldersAsync"/>
    internal Task<RepositoryContent> ListFoldersAsync(
        INode node, PgBackRestBackup set, IEnumerable<string> folders, TimelinePath path, long size,
        CancellationToken stop) => new RepositoryReader(On(node), node).FoldersAsync(set, folders, path, size, stop);

    /// <summary>Searches the records that begin in a WAL segment of an archive.</summary>
    /// <exception cref="DrException"><c>SegmentUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal async Task<WalAnswer> FindInSegmentAsync(
        INode node,
        int repository,
        SegmentToSearch segment,
        WalQuestion wanted,
        TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        return await segment.SearchAsync(AskAsync).ConfigureAwait(false);

        async Task<WalAnswer> AskAsync(string[] following)
        {
            var command = On(node).FindInSegment(repository, segment.Name, wanted, timeLimit, following);
            var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            return WalAnswer.Parse(result.Lines)
                ?? throw PgBackRestErrors.SegmentUnreadable(node.Name, command, result);
        }
    }
}
