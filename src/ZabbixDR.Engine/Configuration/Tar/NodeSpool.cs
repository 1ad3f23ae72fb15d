using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>
/// The files of one node for the archive, compressed, in a nameless file on this machine. If the stream breaks or the
/// node goes down, only this spool is lost, not the archive.
/// </summary>
internal sealed class NodeSpool : IAsyncDisposable
{
    private NodeSpool(FileStream stream) => Stream = stream;

    /// <summary>The members of its tar stream; empty if none of the paths exists.</summary>
    public FileStream Stream { get; }

    /// <summary>The optional paths that do not exist.</summary>
    public required IReadOnlyList<string> Absent { get; init; }

    /// <summary>What is missing or doubtful, one sentence each.</summary>
    public required IReadOnlyList<string> Errors { get; init; }

    /// <summary>Its files, directories and links.</summary>
    public required IReadOnlyList<ManifestEntry> Entries { get; init; }

    /// <summary>What a rebuild needs beside the files; null if it could not be read.</summary>
    public required NodeFacts? Facts { get; init; }

    /// <summary>Null if they could not be read, and for the management host.</summary>
    public HostServices? Services { get; init; }

    /// <summary>Null if they were not asked for, or could not be read.</summary>
    public OtherFiles? Others { get; init; }

    /// <summary>The paths that were read.</summary>
    public required ArchiveContent Content { get; init; }

    /// <summary>Reads the files of a node.</summary>
    /// <param name="source">The node and its paths.</param>
    /// <param name="directory">The directory whose file system holds the spool.</param>
    /// <param name="limit">How many bytes the files may have together.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="PathProbe"/>, <see cref="NodeTar"/> and <see cref="FileErrors"/>.
    /// </exception>
    public static async Task<NodeSpool> ReadAsync(
        ConfigurationSource source, DrTopology topology, string directory, long limit, CancellationToken cancellation)
    {
        if (source.Node.Definition == ConfigurationPaths.ThisMachine && !OperatingSystem.IsLinux())
        {
            return await ReadHereAsync(source, directory, cancellation).ConfigureAwait(false);
        }

        var found = await PathProbe.RunAsync(source, cancellation).ConfigureAwait(false);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var scanning = source.Others is { Folders: var folders }
            ? HostScan.RunAsync(source, topology, folders, over.Token)
            : null;

        // A named path may be on storage that hangs. The usual files are worth a backup all the same.
        var search = new ReferenceSearch(source, topology);
        var usual = ArchiveContent.Of(source, found.Roots);
        var (content, unfollowed) = source.Node.Definition == ConfigurationPaths.ThisMachine
            ? (usual with { References = NodeReferences.None }, null)
            : await DrException.TryAsync(() => ArchiveContent.FindAsync(source, found, search, cancellation))
                .ConfigureAwait(false);
        content ??= usual;
        var asking = DrException.TryAsync(() => NodeFacts.ReadAsync(source.Node, over.Token));
        FileStream? stream = null;
        try
        {
            stream = NamelessFile.Create(directory);
            var (entries, complaints) = await NodeTar.StoreAsync(source, content, stream, limit, cancellation)
                .ConfigureAwait(false);
            var (facts, failure) = await asking.ConfigureAwait(false);
            var (services, unread) = source.Node.Definition == ConfigurationPaths.ThisMachine
                ? default
                : await DrException.TryAsync(() => HostServices.ReadAsync(source.Node, topology, cancellation))
                    .ConfigureAwait(false);
            var (others, errors) = scanning is null ? (null, []) : await source.Others!
                .StoreAsync(source, scanning, (content, entries, facts), (stream, limit), cancellation)
                .ConfigureAwait(false);
            await stream.FlushAsync(cancellation).ConfigureAwait(false);
            var failures = new[] { failure?.Finding, unread?.Finding, unfollowed?.Message }.OfType<string>();
            var spool = new NodeSpool(stream)
            {
                Absent = found.Absent,
                Errors = [.. found.Errors, .. complaints, .. failures, .. search.Gaps, .. errors],
                Entries = entries,
                Facts = facts,
                Services = services,
                Others = others,
                Content = content,
            };
            stream = null;
            return spool;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From($"Storing the files of {source.Node.Name} for the archive", directory, error);
        }
        finally
        {
            // A node that hangs would not answer these questions either.
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(asking, scanning ?? Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stream is not null)
            {
                await DiscardAsync(stream).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reads the files of a management host that does not run Linux.</summary>
    internal static async Task<NodeSpool> ReadHereAsync(
        ConfigurationSource source, string directory, CancellationToken cancellation)
    {
        FileStream? stream = null;
        try
        {
            stream = NamelessFile.Create(directory);
            var (entries, absent, errors) =
                await LocalFiles.StoreAsync(source, stream, cancellation).ConfigureAwait(false);
            await stream.FlushAsync(cancellation).ConfigureAwait(false);
            var spool = new NodeSpool(stream)
            {
                Absent = absent,
                Errors = errors,
                Entries = entries,
                Facts = null,
                Content = ArchiveContent.Of(source, []) with { References = NodeReferences.None },
            };
            stream = null;
            return spool;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From($"Storing the files of {source.Node.Name} for the archive", directory, error);
        }
        finally
        {
            if (stream is not null)
            {
                await DiscardAsync(stream).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => DiscardAsync(Stream);

    // On a full disk, the last write of the buffer fails too. That failure was already reported.
    private static async ValueTask DiscardAsync(FileStream stream)
    {
        try
        {
            await stream.DisposeAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            stream.SafeFileHandle.Dispose();
        }
    }
}
