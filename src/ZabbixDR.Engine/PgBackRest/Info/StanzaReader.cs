using System.Buffers;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>Asks <c>pgbackrest info</c> on a node about the stanza and its backup sets.</summary>
/// <param name="commands">The command lines for the node.</param>
internal sealed class StanzaReader(PgBackRestCommands commands, INode node)
{
    private FailureExplainer Explainer => new(commands, node);

    /// <summary>Reads the stanza's content in one repository, or in all for null.</summary>
    public async Task<StanzaContent> ReadAsync(int? repository, CancellationToken cancellation)
    {
        var document = await InfoAsync(commands.Info(repository), cancellation).ConfigureAwait(false);
        return await ContentAsync(document, cancellation).ConfigureAwait(false);
    }

    /// <summary>The same for every stanza.</summary>
    public async Task<StanzaContent> ReadAllStanzasAsync(int? repository, CancellationToken cancellation)
    {
        var answer = await RunInfoAsync(commands.InfoOfAll(repository), cancellation).ConfigureAwait(false);
        var contents = InfoReader.All(answer, node.Name).Select(document => ContentAsync(document, cancellation));
        return StanzaContent.Of(await Task.WhenAll(contents).ConfigureAwait(false));
    }

    /// <inheritdoc cref="PgBackRestClient.ReadSetAsync"/>
    public async Task<PgBackRestBackup> ReadSetAsync(PgBackRestBackup backup, CancellationToken cancellation)
    {
        var label = backup.Label;
        var info = commands.Info(backup.Repository, label);
        var document = await InfoAsync(info, cancellation).ConfigureAwait(false);
        var readLine = commands.ReadSetLine(backup.Repository, label);
        var (line, _) = await DrException.TryAsync(() => node.RunAsync(readLine, cancellation)).ConfigureAwait(false);
        var options = line is { ExitCode: 0 } ? BackupOptions.Read(line.Output, label) : null;
        if (InfoReader.Backups(document, node.Name) is not [var set, ..])
        {
            throw PgBackRestErrors.InfoUnreadable(node.Name, $"it does not contain the requested set {label}", null);
        }

        return backup with
        {
            PageErrorFiles = set.PageErrorFiles ?? [],
            Options = options,
            OptionsChecksum = options is null ? null : BackupOptions.Checksum(options),
        };
    }

    /// <inheritdoc cref="PgBackRestClient.LastArchivedAsync"/>
    public async Task<IReadOnlyDictionary<int, string?>> LastArchivedAsync(CancellationToken cancellation)
    {
        var document = await InfoAsync(commands.Info(null), cancellation).ConfigureAwait(false);
        string? LastIn(int repository) =>
            document.Archive.Where(part => part.Database.RepositoryKey == repository)
                .Where(part => !InfoReader.IsEarlier(document, repository, part.Database.Id)).Max(part => part.Max);
        return document.Repo.ToDictionary(repository => repository.Key, repository => LastIn(repository.Key));
    }

    /// <inheritdoc cref="PgBackRestClient.StanzasAsync"/>
    public async Task<IReadOnlyList<PgBackRestStanza>> StanzasAsync(CancellationToken cancellation)
    {
        var document = await InfoAsync(commands.Info(null), cancellation).ConfigureAwait(false);
        var unreadable = document.Repo.Where(one => one.Status.Code is not
            (StanzaStatus.Ok or StanzaStatus.NoBackup or StanzaStatus.MissingPath or StanzaStatus.DatabaseMismatch));
        foreach (var repository in unreadable)
        {
            throw (await Explainer.OfStatusAsync(commands.Stanza, repository, cancellation).ConfigureAwait(false))!;
        }

        // A stanza-upgrade adds a database, so the last one of a repository is the current one.
        return [.. from database in document.Db
                   group database by database.RepositoryKey into known
                   let current = known.MaxBy(one => one.Id)!
                   orderby known.Key
                   select new PgBackRestStanza
                   {
                       Name = commands.Stanza,
                       Repository = known.Key,
                       SystemIdentifier = $"{current.SystemId}",
                       PostgresVersion = current.Version,
                       Backups = document.Backup.Count(backup => backup.Database.RepositoryKey == known.Key),
                       EarlierBackups = document.Backup.Count(
                           backup => backup.Database.RepositoryKey == known.Key && backup.Database.Id != current.Id),
                       Source = node.Name,
                   }];
    }

    /// <summary>Runs a command of info, and finds the stanza in its answer.</summary>
    public async Task<InfoDocument> InfoAsync(ObservingCommand command, CancellationToken cancellation) =>
        InfoReader.Find(
            await RunInfoAsync(command, cancellation).ConfigureAwait(false), commands.Stanza, node.Name);

    private async Task<ReadOnlySequence<byte>> RunInfoAsync(ObservingCommand command, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode == 0
            ? ConsoleLine.Split(result.Bytes).Answer
            : throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
    }

    private async Task<StanzaContent> ContentAsync(InfoDocument document, CancellationToken cancellation)
    {
        var failures = new List<DrException>();
        foreach (var part in document.Repo)
        {
            var failure = await Explainer.OfStatusAsync(document.Name, part, cancellation).ConfigureAwait(false);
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
        var repositories = document.Name == commands.Stanza ? commands.Repositories : [];
        var marked = HistoryRecord.Mark(InfoReader.Backups(document, node.Name), primary: null);
        var sets = KeptSets.Describe(marked, repositories, Clock.Now);
        return new StanzaContent(sets, failures)
        {
            Repositories = [.. readable.Select(part => part.Key)],
            Databases = InfoReader.Databases(document),
        };
    }
}
