using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// Reads a repository's listings and the history files of its timelines, but not the content of backup sets. Of the
/// WAL, it reads at most the size of the segments.
/// </summary>
internal sealed class RepositoryReader(PgBackRestCommands commands, INode node)
{
    private const int FoldersAtOnce = 4;

    public SegmentSizes Sizes { get; } = new(commands, node);

    /// <summary>Whether an archive is known to be long, although its sets may be close to each other.</summary>
    public bool HasLongArchive { get; init; }

    /// <summary>Reads one repository.</summary>
    /// <param name="repository">The repository's number.</param>
    /// <param name="backups">Its backup sets, as reported by info.</param>
    /// <param name="timeLimit">The time limit of one listing of a short archive.</param>
    /// <param name="part">The WAL to list, and the ids of the archives; null for all WAL.</param>
    /// <exception cref="DrException">
    /// <c>ListingUnreadable</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<RepositoryContent> ReadAsync(
        int repository, IReadOnlyList<PgBackRestBackup> backups, TimeSpan timeLimit, CancellationToken cancellation,
        (WalScope Scope, IEnumerable<string> Archives)? part = null)
    {
        timeLimit *= WalScope.TimeFactor(backups);

        // pgBackRest looks at each file of each set for this listing, which only the checks of a repository need.
        var listing = part is null
            ? ListAsync(commands.ListManifests(repository, timeLimit), cancellation)
            : Task.FromResult(new List<RepositoryFile>());
        var archiving = ListArchivesAsync();
        await Task.WhenAll(listing, archiving).ConfigureAwait(false);
        var archived = await archiving.ConfigureAwait(false);
        var withWays = new List<WalArchive>();
        foreach (var files in archived.OrderBy(one => WalArchive.DatabaseOf(one.Id)))
        {
            var size = await SegmentSizeAsync(repository, files, backups, cancellation).ConfigureAwait(false);
            var archive = files.ToArchive(size);
            var ways = await WaysAsync(repository, archive, backups, cancellation).ConfigureAwait(false);
            withWays.Add(archive with { Ways = ways });
        }

        var byPath = (await listing.ConfigureAwait(false)).ToDictionary(file => file.Path, StringComparer.Ordinal);
        return new RepositoryContent(repository, node.Name, backups, withWays, byPath)
        {
            Ends = archived.ToDictionary(files => files.Id, files => files.Ends),
        };

        async Task<List<ArchiveFiles>> ListArchivesAsync()
        {
            var all = commands.ListArchive(repository, timeLimit);
            if (HasLongArchive || WalScope.IsLong(backups))
            {
                var some = part is var (scope, ids)
                    ? await ListPartAsync(repository, ids, scope, backups, cancellation).ConfigureAwait(false)
                    : null;
                return some ?? await StreamAsync(all, cancellation).ConfigureAwait(false);
            }

            // A stream would need a connection of its own.
            var archives = new List<ArchiveFiles>();
            (await ListAsync(all, cancellation).ConfigureAwait(false)).ForEach(ArchiveFiles.Into(archives));
            return archives;
        }
    }

    /// <summary>Lists an archive's history files, and the last folder of each timeline below one.</summary>
    public async Task<ArchiveEnds> EndsAsync(int repository, string archive, int below, CancellationToken cancellation)
    {
        var (files, folders) = await ListTopAsync(repository, archive, cancellation).ConfigureAwait(false);
        var last = folders.GroupBy(InfoReader.TimelineOf).Where(timeline => timeline.Key < below)
            .Select(timeline => commands.ListSegments(repository, archive, timeline.Max(StringComparer.Ordinal)));
        var listed = await Task.WhenAll(last.Select(list => ListAsync(list, cancellation))).ConfigureAwait(false);
        return new(files.Concat(listed.SelectMany(segments => segments)));
    }

    /// <summary>The names of the complete WAL segments in one folder of the archive.</summary>
    /// <exception cref="DrException">
    /// <c>ListingUnreadable</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlySet<string>> SegmentsAsync(
        int repository, string archive, string folder, CancellationToken cancellation)
    {
        var command = commands.ListSegments(repository, archive, folder);
        var files = await ListAsync(command, cancellation).ConfigureAwait(false);
        return files.Select(file => ArchiveFiles.SegmentIn(file.Path)).OfType<string>().ToHashSet();
    }

    /// <summary>A repository as if it had only one set, one path of timelines and these folders of WAL.</summary>
    public async Task<RepositoryContent> FoldersAsync(
        PgBackRestBackup set, IEnumerable<string> folders, TimelinePath path, long size, CancellationToken cancellation)
    {
        var id = $"{set.DatabaseVersion}-{set.DatabaseId}";
        var listed = await Task.WhenAll(folders.Select(async folder =>
            (await ListAsync(commands.ListSegments(set.Repository, id, folder), cancellation).ConfigureAwait(false))
                .Select(file => file with { Path = $"{id}/{folder}/{file.Path}" }))).ConfigureAwait(false);
        var archives = WalArchive.Of(listed.SelectMany(files => files), size)
            .Select(archive => archive with { Ways = path.Timelines.ToDictionary(timeline => timeline, _ => path) });
        return new(set.Repository, node.Name, [set], [.. archives], new Dictionary<string, RepositoryFile>());
    }

    /// <summary>The paths of the manifests in backup.history.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlyList<string>> HistoryAsync(int repository, CancellationToken cancellation)
    {
        var result = await RunAsync(commands.ListHistory(repository), cancellation).ConfigureAwait(false);
        return
        [
            .. from name in result.Lines
               where name.EndsWith(".manifest.gz", StringComparison.Ordinal) && SafeName.Is(name, "/")
               select $"{commands.HistoryFolder}/{name}",
        ];
    }

    private Task<List<ArchiveFiles>> StreamAsync(ObservingCommand command, CancellationToken cancellation)
    {
        return SharedReads.ReadAsync((typeof(ArchiveFiles), node, $"{command}"), ReadAsync, cancellation);

        async Task<List<ArchiveFiles>> ReadAsync(CancellationToken stop)
        {
            var archives = new List<ArchiveFiles>();
            using var listing = new RepositoryListing(ArchiveFiles.Into(archives));
            Require(command, await node.RunAsync(command, listing, stop).ConfigureAwait(false));
            return Understood(command, () =>
            {
                listing.End();
                return archives;
            });
        }
    }

    /// <returns>Null if the scope has most of a long archive, which one command lists sooner.</returns>
    private async Task<List<ArchiveFiles>?> ListPartAsync(
        int repository, IEnumerable<string> ids, WalScope scope, IReadOnlyList<PgBackRestBackup> backups,
        CancellationToken cancellation)
    {
        var archives = new List<ArchiveFiles>();
        foreach (var id in ids)
        {
            var (top, folders) = await ListTopAsync(repository, id, cancellation).ConfigureAwait(false);
            var chosen = scope.Choose(folders, backups.Where(set => set.DatabaseId == WalArchive.DatabaseOf(id)));
            if (chosen.Count > Math.Max(64, folders.Count / 4))
            {
                return null;
            }

            var archive = new ArchiveFiles(id) { Unlisted = [.. folders.Except(chosen)] };
            top.ForEach(archive.Add);
            foreach (var batch in chosen.Chunk(FoldersAtOnce))
            {
                var lists = batch.Select(one => ListAsync(commands.ListSegments(repository, id, one), cancellation));
                Array.ForEach(await Task.WhenAll(lists).ConfigureAwait(false), files => files.ForEach(archive.Add));
            }

            archives.AddRange(top.Count + folders.Count > 0 ? [archive] : []);
        }

        return archives;
    }

    private async Task<(List<RepositoryFile> Files, List<string> Folders)> ListTopAsync(
        int repository, string archive, CancellationToken cancellation)
    {
        var names = new List<string>();
        var files = await ListAsync(commands.ListSegments(repository, archive, null), cancellation, names.Add)
            .ConfigureAwait(false);
        names.RemoveAll(name => name.Length != WalSegment.FolderLength || !name.All(char.IsAsciiHexDigitUpper));
        return (files, names);
    }

    private async Task<long> SegmentSizeAsync(
        int repository, ArchiveFiles files, IEnumerable<PgBackRestBackup> backups, CancellationToken cancellation)
    {
        if (SegmentSizes.Of(backups.Where(set => set.DatabaseId == WalArchive.DatabaseOf(files.Id))) is { } size)
        {
            return size;
        }

        var count = files.SegmentNames.Count();
        int[] places = count == 0 ? [] : [count - 1, count / 2, 0];
        string[] tried = [.. places.Distinct().Select(files.SegmentNames.ElementAt)];

        // Without any segment, each set has lost its WAL, whatever the size.
        return tried is []
            ? WalSegment.DefaultSize
            : await Sizes.ReadAsync(repository, files.Id, tried, cancellation).ConfigureAwait(false);
    }

    private async Task<Dictionary<int, TimelinePath>> WaysAsync(
        int repository, WalArchive archive, IReadOnlyList<PgBackRestBackup> backups, CancellationToken cancellation)
    {
        var ofSets = backups.Where(backup => backup.DatabaseId == archive.DatabaseId).Select(backup => backup.Timeline);
        var ways = archive.Segments.Keys.Select(segment => segment.Timeline).Concat(ofSets.OfType<int>())
            .Distinct().ToDictionary(timeline => timeline, TimelinePath.Alone);
        foreach (var timeline in archive.Histories)
        {
            var command = commands.ReadHistory(repository, archive.Id, timeline);
            var result = await RunAsync(command, cancellation).ConfigureAwait(false);
            ways[timeline] = TimelinePath.Parse(result.Output, timeline) ?? TimelinePath.Alone(timeline);
        }

        return ways;
    }

    private async Task<List<RepositoryFile>> ListAsync(
        ObservingCommand command, CancellationToken cancellation, Action<string>? onFolder = null)
    {
        var result = await RunAsync(command, cancellation).ConfigureAwait(false);
        return Understood(command, () => RepositoryListing.Files(result.Output, onFolder));
    }

    private T Understood<T>(ObservingCommand command, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (JsonException error)
        {
            throw PgBackRestErrors.ListingUnreadable(node.Name, command, error);
        }
    }

    private async Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        Require(command, result);
        return result with { Output = SafeText.OfJson(ConsoleLine.AnswerOf(result)) };
    }

    private void Require(ObservingCommand command, CommandResult result)
    {
        if (result.ExitCode != 0)
        {
            throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
        }
    }
}
