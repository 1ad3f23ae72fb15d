using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>An archive to restore from.</summary>
/// <param name="Path">Its absolute path on this machine.</param>
/// <param name="Sha256">Its SHA-256, in lower-case hexadecimal.</param>
internal sealed record ArchiveToRestore(string Path, string Sha256)
{
    /// <summary>Reads a whole archive before anything is restored from it.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationOfOtherDeployment</c>, and those of <see cref="ArchiveReader"/>.
    /// </exception>
    public static async Task<(ArchiveToRestore Archive, ConfigurationManifest Manifest)> CheckAsync(
        DeploymentSession deployment, string path, CancellationToken cancellation)
    {
        try
        {
            return await ReadAsync(deployment, path, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.InvalidData)
        {
            throw await deployment.Configuration.WithOtherAsync(failure, path, cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<(ArchiveToRestore Archive, ConfigurationManifest Manifest)> ReadAsync(
        DeploymentSession deployment, string path, CancellationToken cancellation)
    {
        var (reader, hash) = await OpenAsync(deployment, path, cancellation).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            if (reader.Manifest.IsInferred && deployment.Topology.Configuration?.Key is not null)
            {
                throw ConfigurationArchiveFile.ConfigurationArchiveUnproven(path);
            }

            await reader.CheckAsync(cancellation).ConfigureAwait(false);
            deployment.Configuration.RequireOwn(reader.Manifest, path);
            return (new ArchiveToRestore(path, hash), reader.Manifest);
        }
    }

    /// <summary>Refuses to give several nodes the files of one host, with its name and its keys.</summary>
    /// <exception cref="DrException"><c>ConfigurationNodeUnclear</c>.</exception>
    public void RequireKnownNodes(ConfigurationManifest manifest, IEnumerable<string> nodes)
    {
        if (nodes.Where(node => manifest.Find(node) is { IsGuessed: true }).ToList() is [_, _, ..] guessed)
        {
            throw ConfigurationNodeUnclear(guessed);
        }
    }

    /// <summary>Opens the archive; null if another file has its name now.</summary>
    /// <exception cref="DrException">Those of <see cref="ArchiveReader"/>.</exception>
    public async Task<ArchiveReader?> OpenAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (reader, hash) = await OpenAsync(deployment, Path, cancellation).ConfigureAwait(false);
        if (hash == Sha256)
        {
            return reader;
        }

        await reader.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <error>The archive has no manifest, and its files may belong to several nodes.</error>
    private DrException ConfigurationNodeUnclear(List<string> nodes) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        $"Finding the node of {Path}",
        $"it has no manifest, and its files may belong to {string.Join(" or ", nodes)}",
        "Name one node with -Node.");

    private static Task<(ArchiveReader Reader, string Sha256)> OpenAsync(
        DeploymentSession deployment, string path, CancellationToken cancellation) =>
        ConfigurationArchiveFile.OpenAsync(path, async file =>
        {
            var hash = await SHA256.HashDataAsync(file, cancellation).ConfigureAwait(false);
            var reader = await ArchiveReader.OpenAsync(deployment.Configuration, file, path, null, cancellation)
                .ConfigureAwait(false);
            return (reader, Convert.ToHexStringLower(hash));
        });
}
