using System.Buffers;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Topology;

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
        _commands = new PgBackRestCommands(settings.Stanza, user, configFile);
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

    /// <summary>The stanza.</summary>
    public string Stanza => _stanza;

    /// <summary>The same client with another default time limit for queries.</summary>
    public PgBackRestClient Within(TimeSpan timeLimit) => new(this, timeLimit);

    /// <summary>The same client with this time limit for queries, or the default one if that is shorter.</summary>
    internal PgBackRestClient AtMost(TimeSpan timeLimit) => Within(Shorter(timeLimit));

    /// <summary>The shorter of a limit and the default one, for one of several queries within the limit.</summary>
    internal static TimeSpan Shorter(TimeSpan timeLimit) => timeLimit < DefaultTimeLimit ? timeLimit : DefaultTimeLimit;

    /// <summary>The operations that change the stanza, on a node.</summary>
    internal PgBackRestWork WorkOn(IChangingNode node) => new(On(node), node);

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

    private PgBackRestCommands On(INode node) => _commands with { User = UserOn(node.Definition) };

    /// <summary>Reads the content of the repositories, as the node's pgBackRest reports it.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="repository">A repository's number; null for all.</param>
    /// <param name="cancellation">Ends the wait.</param>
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
        SeparatelyAsync(node, repository, patience, async (number, stop) =>
        {
            var document = await InfoAsync(node, On(node).Info(number), stop).ConfigureAwait(false);
            return await ContentAsync(node, document, stop).ConfigureAwait(false);
        }, cancellation);

    /// <summary>Reads the content of the repositories for every stanza, as the node's pgBackRest reports it.</summary>
    /// <exception cref="DrException">Those of <see cref="ReadAsync"/>.</exception>
    public Task<StanzaContent> ReadAllStanzasAsync(INode node, int? repository, CancellationToken cancellation) =>
        SeparatelyAsync(node, repository, patience: null, async (number, stop) =>
        {
            var answer = await RunInfoAsync(node, On(node).InfoOfAll(number), stop).ConfigureAwait(false);
            var contents = InfoReader.All(answer, node.Name).Select(document => ContentAsync(node, document, stop));
            return StanzaContent.Of(await Task.WhenAll(contents).ConfigureAwait(false));
        }, cancellation);

    /// <summary>Whether a repository answers a node within a time. An error is an answer.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal async Task<bool> AnswersAsync(INode node, int repository, TimeSpan limit, CancellationToken cancellation)
    {
        var command = On(node).Stanzas(repository) with { TimeLimit = limit };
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
            ? new SeparateReads(_repositories, read, Late).RunAsync(patience, cancellation)
            : read(repository, cancellation);

        DrException Late(int number, TimeSpan waited) =>
            PgBackRestErrors.RepositoryLate(node.Name, _stanza, number, waited);
    }

    /// <summary>
    /// Reads more about one set of this stanza: the files with page checksum errors, and the options of the backup.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="ReadAsync"/>.</exception>
    public async Task<PgBackRestBackup> ReadSetAsync(
        INode node, PgBackRestBackup backup, CancellationToken cancellation)
    {
        var (commands, label) = (On(node), backup.Label);
        var info = commands.Info(backup.Repository, label);
        var document = await InfoAsync(node, info, cancellation).ConfigureAwait(false);
        var readLine = commands.ReadSetLine(backup.Repository, label);
        var (line, _) = await DrException.TryAsync(() => node.RunAsync(readLine, cancellation)).ConfigureAwait(false);
        var options = line is { ExitCode: 0 } ? BackupOptions.Read(line.Output, label) : null;
        if (InfoReader.Backups(document, node.Name) is not [var set, ..])
        {
            throw PgBackRestErrors.InfoUnreadable(node.Name, $"it does not contain the requested set {label}", null);
        }

        return set with
        {
            PageErrorFiles = set.PageErrorFiles ?? [],
            Options = options,
            OptionsChecksum = options is null ? null : BackupOptions.Checksum(options),
        };
    }

    private async Task<StanzaContent> ContentAsync(INode node, InfoDocument document, CancellationToken cancellation)
    {
        var failures = new List<DrException>();
        foreach (var part in document.Repo)
        {
            var failure = await Explainer(node).OfStatusAsync(document.Name, part, cancellation).ConfigureAwait(false);
            if (failure is not null)
            {
                failures.Add(failure);
            }
        }

        if (document.Status.Code == StanzaStatus.DatabaseMismatch)
        {
            failures.Add(PgBackRestErrors.RepositoriesDisagree(node.Name, document.Name, document.Status.Message));
        }

        var readable = document.Repo.Where(part => part.Status.Code is StanzaStatus.Ok or StanzaStatus.NoBackup);
        return new StanzaContent(InfoReader.Backups(document, node.Name), failures)
        {
            Repositories = [.. readable.Select(part => part.Key)],
            Databases = InfoReader.Databases(document),
        };
    }

    /// <summary>
    /// The last WAL segment in each repository, by the repository's number; null for a repository without WAL.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>InfoUnreadable</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlyDictionary<int, string?>> LastArchivedAsync(INode node, CancellationToken cancellation)
    {
        var document = await InfoAsync(node, On(node).Info(null), cancellation).ConfigureAwait(false);
        string? LastIn(int repository) =>
            document.Archive.Where(part => part.Database.RepositoryKey == repository).Max(part => part.Max);
        return document.Repo.ToDictionary(repository => repository.Key, repository => LastIn(repository.Key));
    }

    /// <summary>
    /// Reads a configuration file of the node; null if it does not exist. The node removes secrets from the text.
    /// </summary>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal Task<string?> ReadConfigurationAsync(INode node, string path, CancellationToken cancellation) =>
        ReadFileAsync(node, On(node).ReadConfiguration(path), path, cancellation);

    /// <summary>
    /// The owner, group and mode of a configuration file, as <c>postgres:postgres 640</c>; null if it does not exist.
    /// </summary>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal async Task<string?> DescribeConfigurationAsync(INode node, string path, CancellationToken cancellation)
    {
        var command = On(node).DescribeConfiguration(path);
        return (await ReadFileAsync(node, command, path, cancellation).ConfigureAwait(false))?.Trim();
    }

    /// <summary>
    /// Reads all configuration files of the node's pgBackRest. The node removes secrets from the text.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="files">The possible configuration files, in pgBackRest's order.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal Task<PgBackRestSources> ReadSourcesAsync(
        INode node, IReadOnlyList<string> files, CancellationToken cancellation) =>
        PgBackRestSources.ReadAsync(
            files,
            path => ReadConfigurationAsync(node, path, cancellation),
            _commands.ConfigFile is null ? () => ListIncludedAsync(node, cancellation) : null);

    /// <summary>
    /// pgBackRest's warnings about its configuration on the node, such as an unknown option; empty if there are none.
    /// </summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    internal async Task<IReadOnlyList<string>> ComplaintsAsync(INode node, CancellationToken cancellation)
    {
        var command = StanzasCommand(node);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);

        // Older versions, 2.45 among them, complain on standard error, where other warnings stand too.
        var ofOlder = result.Error.Split('\n').Select(line => ConsoleLine.Read(line)?.Text ?? "").Where(text =>
            text.StartsWith("configuration file contains ", StringComparison.Ordinal)
            || text.StartsWith("environment contains ", StringComparison.Ordinal));
        return result.ExitCode == 0
            ? [.. ConsoleLine.Split(result.Bytes).Warnings.Union(ofOlder)]
            : throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
    }

    /// <summary>
    /// Reads the repositories with a configuration file that is not in use yet, to test its passphrases and keys.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="configFile">The path of the file on the node.</param>
    /// <param name="withIncluded">Whether pgBackRest also reads included files.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    internal async Task<IReadOnlyList<RepositoryTrial>> TryConfigurationAsync(
        INode node, string configFile, bool withIncluded, CancellationToken cancellation)
    {
        var command = On(node).Trial(configFile, withIncluded);
        var document = await InfoAsync(node, command, cancellation).ConfigureAwait(false);
        return [.. document.Repo.Select(repository => TrialOf(node.Name, repository))];
    }

    private RepositoryTrial TrialOf(string node, InfoDocument.RepositoryPart repository)
    {
        var (number, message) = (repository.Key, repository.Status.Message);
        return repository.Status.Code switch
        {
            StanzaStatus.Ok or StanzaStatus.NoBackup or StanzaStatus.DatabaseMismatch =>
                new(number, HasStanza: true, null),
            StanzaStatus.MissingPath => new(number, HasStanza: false, null),
            StanzaStatus.MissingData =>
                new(number, HasStanza: false, PgBackRestErrors.StanzaIncomplete(node, _stanza, number, message)),
            _ => new(number, HasStanza: false, PgBackRestErrors.RepositoryUnreadable(node, _stanza, number, message)),
        };
    }

    /// <summary>
    /// Reads for which database each repository has the stanza. Repositories without the stanza are left out.
    /// </summary>
    /// <exception cref="DrException">A repository cannot be read. Also those of <see cref="INode"/>.</exception>
    internal async Task<IReadOnlyList<PgBackRestStanza>> StanzasAsync(INode node, CancellationToken cancellation)
    {
        var document = await InfoAsync(node, On(node).Info(null), cancellation).ConfigureAwait(false);
        var unreadable = document.Repo.Where(one => one.Status.Code is not
            (StanzaStatus.Ok or StanzaStatus.NoBackup or StanzaStatus.MissingPath or StanzaStatus.DatabaseMismatch));
        foreach (var repository in unreadable)
        {
            throw (await Explainer(node).OfStatusAsync(_stanza, repository, cancellation).ConfigureAwait(false))!;
        }

        // A stanza-upgrade adds a database, so the last one of a repository is the current one.
        return [.. from database in document.Db
                   group database by database.RepositoryKey into known
                   let current = known.MaxBy(one => one.Id)!
                   orderby known.Key
                   select new PgBackRestStanza
                   {
                       Name = _stanza,
                       Repository = known.Key,
                       SystemIdentifier = $"{current.SystemId}",
                       PostgresVersion = current.Version,
                       Backups = document.Backup.Count(backup => backup.Database.RepositoryKey == known.Key),
                       Source = node.Name,
                   }];
    }

    /// <summary>The command that <see cref="PgBackRestWork.MakeStanzaAsync"/> runs.</summary>
    internal ChangingCommand MakeStanzaCommand(INode node, bool upgrade, TimeSpan timeLimit) =>
        On(node).MakeStanza(upgrade, timeLimit);

    /// <summary>The command that <see cref="PgBackRestWork.ExpireAsync"/> runs.</summary>
    internal ChangingCommand ExpireCommand(INode node, ExpireRequest request) => On(node).Expire(request);

    /// <summary>The command of <see cref="ReadAsync"/>.</summary>
    internal ObservingCommand ReadCommand(INode node, int repository) => On(node).Info(repository);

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
        StorageSpace.FreeAsync(node, UserOn(node.Definition), directory, cancellation);

    /// <summary>Reads the listings and timeline histories of one repository, but no file content.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="content">The result of <see cref="ReadAsync"/>.</param>
    /// <param name="timeLimit">The time limit of one listing.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException">Those of <see cref="RepositoryReader.ReadAsync"/>.</exception>
    internal async Task<RepositoryContent> ListAsync(
        INode node, int repository, StanzaContent content, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var backups = content.Backups.Where(backup => backup.Repository == repository).ToList();
        var read = await new RepositoryReader(On(node), node).ReadAsync(repository, backups, timeLimit, cancellation)
            .ConfigureAwait(false);
        return read with { Databases = [.. content.Databases.Where(one => one.Repository == repository)] };
    }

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

    /// <summary>The program and arguments that restore a set, to run as a unit on the node.</summary>
    /// <remarks>
    /// From 2.60 on, pgBackRest exits with 26 at the first damaged page of a set, and a second run treats that file as
    /// restored. Users who choose such a set have been told of the damage before.
    /// </remarks>
    internal IReadOnlyList<string> RestoreCommand(
        INode node,
        PgBackRestBackup set,
        RecoveryTarget target,
        int timeline,
        string dataDirectory,
        bool withLinks = false)
    {
        var restore = On(node).Restore(set.Repository, set.Label, target, Beyond(set, timeline), dataDirectory);
        return [.. PageErrorOptions(set), .. withLinks ? PgBackRestCommands.WithLinks(restore) : restore];
    }

    /// <summary>
    /// The program and arguments that restore a set to a scratch directory, to run as a unit on the node.
    /// </summary>
    internal IReadOnlyList<string> RestoreBesideCommand(
        INode node, PgBackRestBackup set, RecoveryTarget target, int timeline, ScratchPlace place, int processes) =>
    [
        .. PageErrorOptions(set),
        .. On(node).RestoreBeside(set.Repository, set.Label, target, Beyond(set, timeline), place, processes),
    ];

    private static int? Beyond(PgBackRestBackup set, int timeline) => timeline == set.Timeline ? null : timeline;

    // A set with page errors is restored only if the user named it.
    private static IReadOnlyList<string> PageErrorOptions(PgBackRestBackup set) =>
        set.HasPageErrors == true ? PgBackRestCommands.AcceptPageErrors : [];

    /// <summary>The restore_command of a server that recovers in a scratch directory.</summary>
    internal string FetchBesideCommand(INode node, int repository, string dataDirectory, string lockDirectory) =>
        On(node).FetchBeside(repository, dataDirectory, lockDirectory);

    /// <summary>The restore_command of a server that recovers while the service is down.</summary>
    internal string FetchAheadCommand(INode node, int repository, string dataDirectory, string folder) =>
        On(node).FetchAhead(repository, dataDirectory, folder);

    /// <summary>
    /// The program and first arguments that fetch a WAL segment to a file on the node. The segment and the file must
    /// follow.
    /// </summary>
    internal IReadOnlyList<string> FetchSegmentCommand(INode node, int repository) => On(node).FetchSegment(repository);

    /// <summary>
    /// The program and first arguments for a command on the files of a repository: repo-ls, repo-get and repo-rm.
    /// </summary>
    internal IReadOnlyList<string> RepositoryCommand(INode node, int repository) => On(node).OnFiles(repository);

    /// <summary>Searches a WAL segment of an archive.</summary>
    /// <exception cref="DrException"><c>SegmentUnreadable</c>, and those of <see cref="INode"/>.</exception>
    internal async Task<WalAnswer> FindInSegmentAsync(
        INode node,
        int repository,
        string segment,
        WalQuestion wanted,
        TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        var command = On(node).FindInSegment(repository, segment, wanted, timeLimit);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return WalAnswer.Parse(result.Lines)
            ?? throw PgBackRestErrors.SegmentUnreadable(node.Name, command, BackupConsole.ErrorIn(result.Error));
    }

    private async Task<IReadOnlyList<string>> ListIncludedAsync(INode node, CancellationToken cancellation)
    {
        var names = await ReadFileAsync(node, On(node).ListIncluded(), PgBackRestSources.Folder, cancellation)
            .ConfigureAwait(false);
        return (names ?? "").Split('\n');
    }

    private static async Task<string?> ReadFileAsync(
        INode node, ObservingCommand command, string path, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode == 0)
        {
            return result.Output;
        }

        return result.Error.Contains("No such file or directory", StringComparison.Ordinal)
            ? null
            : throw PgBackRestErrors.ConfigurationUnreadable(node.Name, path, result.Error.Trim());
    }

    private async Task<InfoDocument> InfoAsync(INode node, ObservingCommand command, CancellationToken cancellation) =>
        InfoReader.Find(await RunInfoAsync(node, command, cancellation).ConfigureAwait(false), _stanza, node.Name);

    private static async Task<ReadOnlySequence<byte>> RunInfoAsync(
        INode node, ObservingCommand command, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode == 0
            ? ConsoleLine.Split(result.Bytes).Answer
            : throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
    }
}
