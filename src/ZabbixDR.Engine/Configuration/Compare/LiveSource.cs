using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>The configuration files on a node.</summary>
/// <param name="source">The node and its paths.</param>
internal sealed class LiveSource(ConfigurationSource source) : IConfigurationSource
{
    public async Task<IReadOnlyDictionary<string, ManifestEntry>> ListAsync(CancellationToken cancellation) =>
        EntryDifference.ByPath(await LiveConfiguration.ReadAsync(source, cancellation).ConfigureAwait(false));

    public async Task<IReadOnlyDictionary<string, byte[]>> ReadAsync(
        IReadOnlySet<string> paths, CancellationToken cancellation)
    {
        // All files with one command. A file that has disappeared meanwhile makes tar exit with 2.
        var command = new ObservingCommand(
            "tar",
            [
                "--create", "--file=-", "--format=posix", "--no-recursion", "--hard-dereference", "--directory=/", "--",
                .. paths.Select(path => path[1..]),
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
            return await ReadAsync(new TarScanner(stream), cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            throw NodeTar.ConfigurationStreamBroken(source.Node.Name, error);
        }
    }

    private static async Task<Dictionary<string, byte[]>> ReadAsync(TarScanner tar, CancellationToken cancellation)
    {
        var contents = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        while (await tar.NextAsync(cancellation).ConfigureAwait(false) is { } member)
        {
            if (member.Type == ManifestEntryType.File)
            {
                contents["/" + member.Name] = await member.Content.ReadWholeAsync(cancellation).ConfigureAwait(false);
            }
        }

        return contents;
    }
}
