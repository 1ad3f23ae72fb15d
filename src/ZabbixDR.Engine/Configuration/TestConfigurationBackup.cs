using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Configuration.Store;

namespace ZabbixDR.Engine.Configuration;

/// <summary>Reads a whole archive, and compares every file in it with the manifest.</summary>
public static class TestConfigurationBackup
{
    /// <summary>Tests an archive on this machine or on a node. That of a node is read over the network.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="node">The node; null for this machine.</param>
    /// <param name="path">The absolute path.</param>
    /// <returns>The archive. One that cannot be used has a reason.</returns>
    /// <exception cref="DrException">
    /// Those of <see cref="ConfigurationArchives.Key"/>, <see cref="NodeFiles"/> and <see cref="FileErrors"/>.
    /// </exception>
    public static async Task<DrConfigurationBackup> RunAsync(
        ConfigurationArchives archives, string? node, string path, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        var file = await OpenAsync(archives, node, path, cancellation).ConfigureAwait(false);
        await using (file.ConfigureAwait(false))
        {
            var hash = await SHA256.HashDataAsync(file, cancellation).ConfigureAwait(false);
            var size = file.Length;
            var (tested, failure) = await DrException.TryAsync(
                () => ReadAsync(archives, file, path, node, cancellation)).ConfigureAwait(false);
            if (failure is { Kind: not DrErrorKind.InvalidData })
            {
                throw failure;
            }

            var name = Path.GetFileName(path);
            var backup = tested?.Describe(path, size, ArchiveName.IsSealed(name)) ?? new DrConfigurationBackup
            {
                Path = path,
                CreatedAt = archives.Names.TimeOf(name) ?? ScriptedName.TimeOf(name) ?? DateTimeOffset.UnixEpoch,
                HasManifest = ScriptedName.TimeOf(name) is null,
                Size = size,
                IsEncrypted = ArchiveName.IsSealed(name),
                Status = ConfigurationArchiveFile.StatusOf(failure!),
                Reason = failure!.Message,
            };
            return backup with { Node = node, Sha256 = Convert.ToHexStringLower(hash) };
        }
    }

    private static async Task<ConfigurationManifest> ReadAsync(
        ConfigurationArchives archives, FileStream file, string path, string? node, CancellationToken cancellation)
    {
        var reader = await ArchiveReader.OpenAsync(archives, file, path, node, cancellation).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            await reader.CheckAsync(cancellation).ConfigureAwait(false);
            return reader.Manifest;
        }
    }

    private static async Task<FileStream> OpenAsync(
        ConfigurationArchives archives, string? node, string path, CancellationToken cancellation)
    {
        FileStream? file = null;
        try
        {
            if (node is null)
            {
                return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            }

            if (archives.Repository(node) is { } place)
            {
                return await place.OpenAsync(path, cancellation).ConfigureAwait(false);
            }

            var from = archives.Nodes.Get(node);
            var found = await NodeFiles.StatAsync(from, path, cancellation).ConfigureAwait(false)
                ?? throw ArchiveStore.ConfigurationBackupMissing($"{node}:{path}");
            file = NamelessFile.Create(Path.GetTempPath());
            await NodeFiles.CopyToAsync(from, path, file, CopyToNode.TimeFor(found.Size), cancellation)
                .ConfigureAwait(false);
            file.Position = 0;
            var copy = file;
            file = null;
            return copy;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the configuration archive", path, error);
        }
        finally
        {
            if (file is not null)
            {
                await file.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
