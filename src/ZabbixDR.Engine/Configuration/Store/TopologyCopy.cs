using System.Formats.Tar;
using System.IO.Compression;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>
/// The topology file with the certificates and file: secrets that it names, as a folder that works on another machine.
/// One goes into the repositories with each archive, as an encrypted tar.gz.
/// </summary>
/// <param name="Name">The name of the topology file.</param>
/// <param name="Files">The content of all files, by their relative path with slashes.</param>
internal sealed record TopologyCopy(string Name, IReadOnlyDictionary<string, byte[]> Files)
{
    private const int Version = 1;
    private const string ManifestName = ".zabbixdr-topology.json";
    private const string OwnPrefix = "zabbixdr-topology-";
    private const string ArchivePrefix = "zabbix-config-";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web);

    public string Text => Encoding.UTF8.GetString(Files[Name]);

    /// <summary>The name or path of the copy that belongs to an archive.</summary>
    public static string Beside(string archive) =>
        archive[..^UnixPath.Name(archive).Length] + OwnPrefix + UnixPath.Name(archive)[ArchivePrefix.Length..];

    public static string ArchiveOf(string name) => ArchivePrefix + name[OwnPrefix.Length..];

    public static bool IsNamed(string name) => name.StartsWith(OwnPrefix, StringComparison.Ordinal);

    /// <summary>Reads the files. One outside the topology's folder moves into it. A missing one is left out.</summary>
    /// <exception cref="DrException"><c>TopologyInvalid</c>, and those of <see cref="FileErrors"/>.</exception>
    public static TopologyCopy Read(string file, Secret key)
    {
        try
        {
            var (folder, text) = (Path.GetDirectoryName(file)!, SmallFile.ReadText(file));
            var identity = TopologyReader.Parse(file, text).Require().Access.IdentityFile;
            var sshKey = File.Exists(identity) ? SmallFile.ReadText(identity) : null;
            var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
            var values = LocalValue.In(text)
                .Where(value => value is { IsOfSsh: false, Key: not "configuration.key", Path: not null })
                .DistinctBy(value => value.Node.Start.Index).OrderByDescending(value => value.Node.Start.Index);
            foreach (var value in values)
            {
                var full = TopologyBuilder.Absolute(value.Path!, folder);
                var relative = Path.GetRelativePath(folder, full).Replace(Path.DirectorySeparatorChar, '/');
                var path = IsWithin(relative) ? relative : $"moved/{SafeName.From(value.Key)}";
                text = value.Path == path || value.Path == $"./{path}" ? text : value.MoveIn(text, path);

                // The same key may serve as another secret too, so its content decides.
                if (!value.IsStore && File.Exists(full) && SmallFile.ReadText(full) is var content
                    && content != sshKey && !content.Contains(key.Reveal(), StringComparison.Ordinal))
                {
                    files[path] = SmallFile.ReadBytes(full);
                }
            }

            files[Path.GetFileName(file)] = Encoding.UTF8.GetBytes(text);
            return new(Path.GetFileName(file), files);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the topology and its files", file, error);
        }
    }

    /// <exception cref="DrException"><c>RepositoryCopyRefused</c>, <c>TopologyCopyUnusable</c>.</exception>
    public static async Task<TopologyCopy> OpenAsync(FileStream file, string name, Secret key, CancellationToken stop)
    {
        var plain = await SealedCopy.OpenAsync(file, name, key, stop).ConfigureAwait(false);
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        try
        {
            using var tar = new TarReader(new GZipStream(plain, CompressionMode.Decompress));
            while (await tar.GetNextEntryAsync(copyData: true, stop).ConfigureAwait(false) is { } entry
                && (files.Count > 0 || entry.Name == ManifestName))
            {
                files[entry.Name] = (entry.DataStream as MemoryStream)?.ToArray() ?? [];
            }
        }
        catch (InvalidDataException)
        {
            files.Clear();
        }

        // The HMAC does not cover the name, so an old copy could pass for a new one.
        var found = files.Remove(ManifestName, out var json)
            ? JsonSerializer.Deserialize<Manifest>(json, s_json)
            : null;
        return found switch
        {
            null => throw TopologyCopyUnusable(name, "it is not a copy of a topology"),
            { Version: not Version } => throw TopologyCopyUnusable(name, "a later version of ZabbixDR created it"),
            { StoredAs: var own } when own != name => throw TopologyCopyUnusable(name, $"it was stored as {own}"),
            _ when !files.Keys.All(IsWithin) => throw TopologyCopyUnusable(name, "a path points outside its folder"),
            var manifest => new(manifest.Topology, files),
        };
    }

    /// <summary>Writes the tar.gz for a name in the repository.</summary>
    public async Task WriteAsync(Stream destination, string storedAs, CancellationToken cancellation)
    {
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new Manifest(Version, storedAs, Name), s_json);
        using var tar = new TarWriter(new GZipStream(destination, CompressionLevel.Optimal, leaveOpen: true));
        foreach (var (path, content) in Files.Prepend(new(ManifestName, manifest)))
        {
            var entry = new PaxTarEntry(TarEntryType.RegularFile, path)
            {
                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                DataStream = new MemoryStream(content),
            };
            await tar.WriteEntryAsync(entry, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The files that another copy lacks, or has with another content.</summary>
    public IEnumerable<string> NotIn(TopologyCopy other) => Files.Keys
        .Where(path => !other.Files.TryGetValue(path, out var same) || !same.AsSpan().SequenceEqual(Files[path]));

    public static bool IsWithin(string path) => path is not ['~', '/', ..] && !Path.IsPathRooted(path)
        && !path.Contains(':', StringComparison.Ordinal) && !path.Split('/', '\\').Contains("..");

    /// <error>A copy of the topology in a repository was renamed, or has an unknown format.</error>
    private static DrException TopologyCopyUnusable(string name, string why) => DrException.Of(
        DrErrorKind.InvalidData, null, $"Opening {name} from the repository", why, "None of its content was used.");

    private sealed record Manifest(int Version, string StoredAs, string Topology);
}
