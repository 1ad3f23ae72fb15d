using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>
/// Reads an archive from its beginning. Everything in it must be as the manifest says, and within the folder of its
/// node, so an archive from elsewhere can do no harm.
/// </summary>
internal sealed class ArchiveReader : IAsyncDisposable
{
    private readonly string _path;
    private readonly Stream _tar;
    private readonly TarScanner _scanner;

    private ArchiveReader(string path, Stream tar, TarScanner scanner, ConfigurationManifest manifest)
    {
        _path = path;
        _tar = tar;
        _scanner = scanner;
        Manifest = manifest;
    }

    /// <summary>What the archive holds, and what is missing from it.</summary>
    public ConfigurationManifest Manifest { get; }

    /// <summary>Opens an archive on this machine, and reads its manifest.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationArchiveDamaged</c>, and those of <see cref="ConfigurationArchiveFile"/>.
    /// </exception>
    public static Task<ArchiveReader> OpenAsync(
        ConfigurationArchives archives, string path, CancellationToken cancellation) =>
        ConfigurationArchiveFile.OpenAsync(path, file => OpenAsync(archives, file, path, null, cancellation));

    /// <summary>Reads the manifest of an archive, or infers one if a script has made it.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="file">The archive. It is disposed with the reader, or before.</param>
    /// <param name="node">The node that has it; null for this machine.</param>
    /// <exception cref="DrException">As above, and <c>ConfigurationArchiveForeign</c>.</exception>
    public static async Task<ArchiveReader> OpenAsync(
        ConfigurationArchives archives, FileStream file, string path, string? node, CancellationToken cancellation)
    {
        if (archives.Names.TimeOf(Path.GetFileName(path)) is not null
            || !await ScriptedArchive.IsOneAsync(file, path, cancellation).ConfigureAwait(false))
        {
            var key = archives.Key(cancellation);
            var own = await ConfigurationArchiveFile.OpenAsync(file, path, key, cancellation).ConfigureAwait(false);
            return await OpenAsync(own, path, cancellation).ConfigureAwait(false);
        }

        try
        {
            var (manifest, tar) = await ScriptedArchive.ConvertAsync(file, path, node, archives.Topology, cancellation)
                .ConfigureAwait(false);
            await file.DisposeAsync().ConfigureAwait(false);
            return new ArchiveReader(path, tar, new TarScanner(tar), manifest);
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException or FormatException
            or ArgumentException or OverflowException or NotSupportedException or InvalidOperationException)
        {
            // System.Formats.Tar has all of these for fields that it cannot read.
            throw ConfigurationArchiveDamaged(path, error);
        }
    }

    /// <summary>Reads the manifest of an opened archive.</summary>
    /// <param name="tar">The stream of <see cref="ConfigurationArchiveFile"/>. It is disposed with the reader.</param>
    /// <param name="path">The path of the archive, for errors.</param>
    /// <exception cref="DrException"><c>ConfigurationArchiveDamaged</c>.</exception>
    public static async Task<ArchiveReader> OpenAsync(Stream tar, string path, CancellationToken cancellation)
    {
        try
        {
            var scanner = new TarScanner(tar);
            var first = await scanner.NextAsync(cancellation).ConfigureAwait(false);
            if (first is not { Name: ConfigurationManifest.EntryName })
            {
                const string Wanted = ConfigurationManifest.EntryName;
                throw new InvalidDataException($"its first entry is {first?.Name ?? "missing"} instead of {Wanted}");
            }

            var manifest = await ManifestJson.ReadAsync(first.Content, cancellation).ConfigureAwait(false);
            return new ArchiveReader(path, tar, scanner, manifest);
        }
        catch (Exception error)
        {
            await tar.DisposeAsync().ConfigureAwait(false);
            if (Explain(path, error) is { } failure)
            {
                throw failure;
            }

            throw;
        }
    }

    /// <summary>
    /// Reads the files, directories and links in their order. A file's content can be read until the next one is asked
    /// for, and only then is it compared with the SHA-256 of the manifest.
    /// </summary>
    /// <exception cref="DrException"><c>ConfigurationArchiveDamaged</c>.</exception>
    public async IAsyncEnumerable<(ManifestNode Node, ManifestEntry Entry, TarMember Member)> ReadEntriesAsync(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var node in Manifest.Nodes)
        {
            var (tree, left) = (new ArchiveTree(node.Name), NodeTar.Largest);
            foreach (var entry in node.AllEntries())
            {
                var isFirstOther = node.Others?.Entries is [var first, ..] && ReferenceEquals(entry, first);
                tree = isFirstOther ? new ArchiveTree(OtherFiles.FolderOf(node.Name)) : tree;
                left -= entry.Size;
                var member = await CheckedAsync(() => NextAsync(tree, entry, left, cancellation)).ConfigureAwait(false);
                yield return (node, entry, member);
                await CheckedAsync(() => CompareContentAsync(entry, member, cancellation)).ConfigureAwait(false);
            }
        }

        await CheckedAsync(() => RequireEndAsync(cancellation)).ConfigureAwait(false);
    }

    /// <summary>Reads the archive to its end, and compares every file with the manifest.</summary>
    /// <exception cref="DrException"><c>ConfigurationArchiveDamaged</c>.</exception>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        await foreach (var _ in ReadEntriesAsync(cancellation).ConfigureAwait(false))
        {
            // Reading on compares the content.
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _tar.DisposeAsync();

    private async Task<TarMember> NextAsync(
        ArchiveTree tree, ManifestEntry entry, long left, CancellationToken cancellation)
    {
        var member = await _scanner.NextAsync(cancellation).ConfigureAwait(false)
            ?? throw new InvalidDataException($"{entry.Path} is missing, although the manifest lists it");
        var found = tree.Add(member) with { Sha256 = entry.Sha256 };
        if (left < 0)
        {
            throw new InvalidDataException($"the files of a node are larger than {ByteSize.ToText(NodeTar.Largest)}");
        }

        return found == entry
            ? member
            : throw new InvalidDataException($"{found.Path} does not match the manifest's entry for {entry.Path}");
    }

    private static async Task<TarMember> CompareContentAsync(
        ManifestEntry entry, TarMember member, CancellationToken cancellation)
    {
        var hash = await member.Content.Sha256Async(cancellation).ConfigureAwait(false);
        return entry.Type != ManifestEntryType.File || hash == entry.Sha256
            ? member
            : throw new InvalidDataException($"the SHA-256 of {entry.Path} does not match the manifest");
    }

    private async Task<TarMember?> RequireEndAsync(CancellationToken cancellation) =>
        await _scanner.NextAsync(cancellation).ConfigureAwait(false) is { } other
            ? throw new InvalidDataException($"it has {other.Name}, which is not in the manifest")
            : null;

    private async Task<T> CheckedAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception error) when (Explain(_path, error) is { } failure)
        {
            throw failure;
        }
    }

    private static DrException? Explain(string path, Exception error) => error switch
    {
        InvalidDataException or EndOfStreamException or JsonException => ConfigurationArchiveDamaged(path, error),
        _ when FileErrors.Knows(error) => FileErrors.From("Reading the configuration archive", path, error),
        _ => null,
    };

    /// <error>The configuration archive is damaged.</error>
    private static DrException ConfigurationArchiveDamaged(string path, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Reading {Path.GetFileName(path)}",
        cause.Message,
        "Use another archive (Get-DrConfigurationBackup), or create a new one. Check the disk that holds this one.",
        cause);
}
