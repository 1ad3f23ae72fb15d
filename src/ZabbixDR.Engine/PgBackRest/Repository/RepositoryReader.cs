using System.Text.Json;
using ZabbixDR.Engine.Nodes;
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
    public SegmentSizes Sizes { get; } = new(commands, node);

    /// <summary>Reads one repository.</summary>
    /// <param name="repository">The repository's number.</param>
    /// <param name="backups">Its backup sets, as reported by info.</param>
    /// <param name="timeLimit">The time limit of one listing, which grows with the number of files.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException">
    /// <c>ListingUnreadable</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<RepositoryContent> ReadAsync(
        int repository, IReadOnlyList<PgBackRestBackup> backups, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var listing = ListAsync(commands.ListManifests(repository, timeLimit), cancellation);
        var archived = ListAsync(commands.ListArchive(repository, timeLimit), cancellation);
        await Task.WhenAll(listing, archived).ConfigureAwait(false);
        var manifests = await listing.ConfigureAwait(false);
        var withWays = new List<WalArchive>();
        foreach (var folder in WalArchive.FoldersIn(await archived.ConfigureAwait(false)))
        {
            var size = await SegmentSizeAsync(repository, folder, backups, cancellation).ConfigureAwait(false);
            var archive = WalArchive.Read(folder.Key, folder, size);
            var ways = await WaysAsync(repository, archive, backups, cancellation).ConfigureAwait(false);
            withWays.Add(archive with { Ways = ways });
        }

        var byPath = manifests.ToDictionary(file => file.Path, StringComparer.Ordinal);
        return new RepositoryContent(repository, node.Name, backups, withWays, byPath)
        {
            Ends = (await archived.ConfigureAwait(false)).GroupBy(file => file.Path.Split('/')[0])
                .ToDictionary(folder => folder.Key, folder => new ArchiveEnds(folder)),
        };
    }

    /// <summary>Lists an archive's history files, and the last folder of each timeline below one.</summary>
    public async Task<ArchiveEnds> EndsAsync(int repository, string archive, int below, CancellationToken cancellation)
    {
        var top = await RunAsync(commands.ListSegments(repository, archive, null), cancellation).ConfigureAwait(false);
        var folders = RepositoryListing.Names(top.Output)
            .Where(name => name.Length == WalSegment.FolderLength && name.All(char.IsAsciiHexDigitUpper))
            .GroupBy(InfoReader.TimelineOf).Where(timeline => timeline.Key < below)
            .Select(timeline => commands.ListSegments(repository, archive, timeline.Max(StringComparer.Ordinal)));
        var listed = await Task.WhenAll(folders.Select(list => ListAsync(list, cancellation))).ConfigureAwait(false);
        return new(RepositoryListing.Files(top.Output).Concat(listed.SelectMany(files => files)));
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
        return files.Select(file => WalArchive.SegmentIn(file.Path)).OfType<string>().ToHashSet(StringComparer.Ordinal);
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

    private async Task<long> SegmentSizeAsync(
        int repository, IGrouping<string, RepositoryFile> folder, IEnumerable<PgBackRestBackup> backups,
        CancellationToken cancellation)
    {
        if (SegmentSizes.Of(backups.Where(set => set.DatabaseId == WalArchive.DatabaseOf(folder.Key))) is { } size)
        {
            return size;
        }

        var names = folder.Select(file => WalArchive.SegmentIn(file.Path.Split('/')[^1])).OfType<string>()
            .Order(StringComparer.Ordinal).ToList();
        string[] tried = names is [] ? [] : [.. new[] { names[^1], names[names.Count / 2], names[0] }.Distinct()];

        // Without any segment, each set has lost its WAL, whatever the size.
        return tried is []
            ? WalSegment.DefaultSize
            : await Sizes.ReadAsync(repository, folder.Key, tried, cancellation).ConfigureAwait(false);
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

    private async Task<IEnumerable<RepositoryFile>> ListAsync(ObservingCommand command, CancellationToken cancellation)
    {
        var result = await RunAsync(command, cancellation).ConfigureAwait(false);
        try
        {
            return RepositoryListing.Files(result.Output);
        }
        catch (Exception error) when (error
            is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw PgBackRestErrors.ListingUnreadable(node.Name, command, error);
        }
    }

    private async Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
        }

        return result with { Output = SafeText.OfJson(ConsoleLine.AnswerOf(result)) };
    }
}
