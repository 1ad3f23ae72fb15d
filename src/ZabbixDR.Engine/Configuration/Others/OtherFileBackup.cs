using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Others;

/// <summary>Adds the other files of a node to its spool.</summary>
/// <param name="Folders">The folders to search.</param>
/// <param name="Keys">The keys that no archive may have, wherever a copy of them is.</param>
internal sealed partial record OtherFileBackup(IReadOnlyList<string> Folders, IReadOnlyList<Secret> Keys)
{
    /// <summary>Null without configuration.hostFiles.</summary>
    public static OtherFileBackup? Of(ConfigurationArchives archives, Secret? key)
    {
        var login = new[] { archives.Topology.Access.IdentityFile }.Where(File.Exists)
            .Select(path => SmallFile.ReadText(path!).Trim()).Where(text => text.Length > 0);
        return key is not null && archives.Topology.Configuration is { HostFiles: true }
            ? new(archives.HostFolders, [key, .. login.Select(text => new Secret(text))])
            : null;
    }

    /// <summary>Stores the files of a scan. A failure leaves the spool as it was, with the services' files.</summary>
    /// <returns>The files, or null after a failure; and what could not be read, one sentence each.</returns>
    public async Task<(OtherFiles? Files, IReadOnlyList<string> Errors)> StoreAsync(
        ConfigurationSource source,
        Task<HostScan> scanning,
        (ArchiveContent Content, IReadOnlyList<ManifestEntry> Entries, NodeFacts? Facts) own,
        (Stream Stream, long Limit) spool,
        CancellationToken cancellation)
    {
        // A new host needs the services' own programs before a rebuild, so the list for it names them.
        var programs = (own.Facts?.Programs ?? []).Select(program => program.Split(' ')[0]);
        var settled = new PathPatterns(
            [.. own.Content.Roots, .. source.Excluded, .. own.Content.Layout?.Excluded ?? [], .. programs]);
        var room = Math.Max(0, spool.Limit - own.Entries.Sum(entry => entry.Size));
        var (left, start) = (new List<LeftOutPath>(), spool.Stream.Position);
        try
        {
            // Files may grow between the scan and the copy.
            var limit = Math.Min(OtherFileChoice.Largest, room / 2);
            var scan = await scanning.ConfigureAwait(false);
            var choice = OtherFileChoice.Of(scan, settled.Include, limit);
            var paths = choice.Paths.SelectMany(path => UnixPath.Ancestors(path).Append(path))
                .Except(own.Entries.Select(entry => entry.Path)).Order(StringComparer.Ordinal);
            var content = new ArchiveContent([], [])
            {
                Layout = new([.. paths], [], [], [], []),
                Keeps = (path, bytes) => Keeps(path, bytes, scan),
            };
            var (entries, complaints) = await NodeTar.StoreAsync(source, content, spool.Stream, room, cancellation)
                .ConfigureAwait(false);
            var files = new OtherFiles(entries, [.. choice.LeftOut, .. left]) { Installation = scan.Installation };
            return (files, [.. complaints.Where(one => !Volatile().IsMatch(one))]);
        }
        catch (DrException failure)
        {
            spool.Stream.SetLength(start);
            return (null, [$"the files of configuration.hostFiles are missing: {failure.Finding}"]);
        }

        // The files of the keys themselves are no omission.
        bool Keeps(string path, byte[] bytes, HostScan scan)
        {
            var secret = SecretContent.Find(path, bytes, Keys, scan.HostKeys);
            var isKey = secret is not null && Keys.Any(key => Encoding.UTF8.GetString(bytes).Trim() == key.Reveal());
            left.AddRange(secret is null || isKey ? [] : [secret]);
            return secret is null;
        }
    }

    [GeneratedRegex(@"No such file or directory$|Not a directory$|File removed before we read it$|File shrank by")]
    private static partial Regex Volatile();
}
