using System.Formats.Tar;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>
/// The files of a management host that has no GNU tar, because it does not run Linux. They are stored with their
/// content and time, for their owner alone.
/// </summary>
/// <param name="Entries">The files.</param>
/// <param name="Absent">The optional paths that do not exist.</param>
/// <param name="Errors">The required paths that do not exist and the files that cannot be read.</param>
internal sealed record LocalFiles(
    IReadOnlyList<ManifestEntry> Entries, IReadOnlyList<string> Absent, IReadOnlyList<string> Errors)
{
    // They are held in memory.
    private const int Largest = 64 * SmallFile.Limit;

    /// <summary>Stores the files as <see cref="NodeTar"/> stores those of a node.</summary>
    /// <exception cref="IOException">The destination fails.</exception>
    public static async Task<LocalFiles> StoreAsync(
        ConfigurationSource source, Stream destination, CancellationToken cancellation)
    {
        var (absent, errors, seen) = (new List<string>(), new List<string>(), new HashSet<string>());
        var excluded = new PathPatterns(source.Excluded);
        using var tar = new MemoryStream();
        using (var writer = new TarWriter(tar, leaveOpen: true))
        {
            foreach (var asked in source.Paths)
            {
                var files = Try(asked.Path, () => FilesOf(asked.Path));
                if (files is [] && asked.Optional)
                {
                    absent.Add(asked.Path);
                }
                else if (files is [])
                {
                    errors.Add($"{asked.Path} has no file");
                }

                foreach (var file in files ?? [])
                {
                    var name = UnixPath.FromWindows(file);
                    if (!excluded.Include(name) && seen.Add(name) && Try(name, () => Member(file, name)) is { } member)
                    {
                        await writer.WriteEntryAsync(member, cancellation).ConfigureAwait(false);
                    }
                }
            }
        }

        // The writer ends no empty archive.
        await tar.WriteAsync(new byte[TarScanner.EndSize], cancellation).ConfigureAwait(false);
        tar.Position = 0;
        var (entries, _) = await MemberStore.WriteAsync(source.Node.Name, tar, destination, cancellation)
            .ConfigureAwait(false);
        return new LocalFiles(entries, absent, errors);

        PaxTarEntry Member(string file, string name)
        {
            using var open = SmallFile.Open(file);
            return new PaxTarEntry(TarEntryType.RegularFile, source.Node.Name + name)
            {
                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                ModificationTime = File.GetLastWriteTimeUtc(file),
                DataStream = SmallFile.Read(open, (int)Math.Max(0, Largest - tar.Length)),
            };
        }

        T? Try<T>(string path, Func<T> read)
            where T : class
        {
            try
            {
                return read();
            }
            catch (Exception error) when (FileErrors.Knows(error))
            {
                errors.Add($"{path}: {error.Message}");
                return null;
            }
        }
    }

    private static List<string> FilesOf(string path)
    {
        var local = Path.GetFullPath(OperatingSystem.IsWindows() ? UnixPath.ToWindows(path) : path);
        var files = Directory.Exists(local)
            ? Directory.EnumerateFiles(local, "*", SearchOption.AllDirectories)
            : FilePattern.Files(local);
        return [.. files.Order(StringComparer.Ordinal)];
    }
}
