using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>The configuration files on a node.</summary>
/// <param name="source">The node and its paths.</param>
internal sealed class LiveSource(ConfigurationSource source) : IConfigurationSource
{
    public async Task<IReadOnlyDictionary<string, ManifestEntry>> ListAsync(CancellationToken cancellation) =>
        EntryDifference.ByPath(await LiveConfiguration.ReadAsync(source, cancellation).ConfigureAwait(false));

    public async Task<IReadOnlyDictionary<string, byte[]>> ReadAsync(
        IReadOnlySet<string> paths, CancellationToken cancellation) =>
        (await ReadMembersAsync(paths, [], cancellation).ConfigureAwait(false))
            .ToDictionary(file => file.Key, file => file.Value.Content);

    /// <summary>Reads the regular files among some paths, each with the header that tar gives it.</summary>
    public async Task<Dictionary<string, (byte[] Header, byte[] Content)>> ReadMembersAsync(
        IEnumerable<string> paths, string[] options, CancellationToken cancellation)
    {
        var files = new Dictionary<string, (byte[] Header, byte[] Content)>(StringComparer.Ordinal);
        foreach (var batch in PathBatches.Of(paths))
        {
            // A file that has disappeared meanwhile makes tar exit with 2.
            var command = new ObservingCommand(
                "tar",
                [
                    "--create", "--file=-", "--format=posix", "--no-recursion", "--hard-dereference", "--no-unquote",
                    .. options, "--directory=/", "--", .. batch.Select(path => path[1..]),
                ])
            {
                User = source.User,
                AcceptedExitCodes = [0, 1, 2],
            };
            using var stream = new MemoryStream();
            await source.Node.RunAsync(command, stream, cancellation).ConfigureAwait(false);
            stream.Position = 0;
            try
            {
                await AddAsync(new TarScanner(stream)).ConfigureAwait(false);
            }
            catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
            {
                throw NodeTar.ConfigurationStreamBroken(source.Node.Name, error);
            }
        }

        return files;

        async Task AddAsync(TarScanner tar)
        {
            while (await tar.NextAsync(cancellation).ConfigureAwait(false) is { } member)
            {
                if (member.Type == ManifestEntryType.File)
                {
                    var content = await member.Content.ReadWholeAsync(cancellation).ConfigureAwait(false);
                    files["/" + member.Name] = (member.Header.ToArray(), content);
                }
            }
        }
    }
}
