using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>Finds out how far pgBackRest is set up. Changes nothing.</summary>
internal static class PgBackRestSetup
{
    /// <summary>Whether each server, with its present configuration, finds the stanza in every repository.</summary>
    /// <exception cref="DrException">A node does not answer, or lacks pgBackRest.</exception>
    public static async Task<bool> IsCompleteAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var numbers = deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number).ToList();
        var reads = await Task.WhenAll(deployment.Nodes.With(NodeRole.Postgres).Select(
            node => DrException.TryAsync(() => deployment.PgBackRest.StanzasAsync(node, cancellation))))
            .ConfigureAwait(false);
        var failures = reads.Select(read => read.Failure);
        return failures.FirstOrDefault(one => one is { IsAway: true } or { Id: "ProgramMissing" }) is { } failure
            ? throw failure
            : Array.TrueForAll(
                reads, read => read.Value is { } found && !numbers.Except(found.Select(one => one.Repository)).Any());
    }

    /// <summary>Whether the primary's archive_command calls pgBackRest.</summary>
    public static async Task<bool> IsNamedByArchiverAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var archiver = await deployment.Postgres.GetArchiverAsync(primary.Node, cancellation).ConfigureAwait(false);
        return archiver.ArchiveCommand?.Contains("pgbackrest", StringComparison.Ordinal) is true;
    }

    /// <summary>The mounts that Mount-PgBackRestRepository would change.</summary>
    public static async Task<List<MountRepository>> FindMountsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var places = deployment.Topology.PgBackRest!.Repositories.Any(RepositoryPlace.CanMount)
            ? MountRepository.Mountable(deployment, number: null)
            : [];
        var mounts = await Task.WhenAll(places.Select(
            place => MountRepository.PrepareAsync(deployment, place.Node, place.Repository, cancellation)))
            .ConfigureAwait(false);
        return [.. mounts.Where(mount => !mount.IsRight)];
    }

    /// <summary>The files that Install-PgBackRestConfiguration -Merge would write.</summary>
    public static Task<InstallPgBackRestConfiguration[]> PrepareFilesAsync(
        DeploymentSession deployment, CancellationToken cancellation) => Task.WhenAll(
        InstallPgBackRestConfiguration.NodesOf(deployment).Select(
            node => InstallPgBackRestConfiguration.PrepareAsync(deployment, node, merge: true, cancellation)));

    /// <summary>
    /// Whether the stanza in a repository is encrypted; null if there is none yet. It needs no passphrase, and no
    /// configuration on the node.
    /// </summary>
    public static async Task<bool?> IsEncryptedAsync(
        DeploymentSession deployment, RepositorySettings repository, CancellationToken cancellation)
    {
        var node = RepositoryHost.Of(deployment, repository) ?? deployment.Nodes.With(NodeRole.Postgres)[0];
        await RepositoryGuard.DemandAsync(node, repository, cancellation).ConfigureAwait(false);
        await RepositoryGuard.DemandMountOfFstabAsync(node, repository, cancellation).ConfigureAwait(false);
        await RequireWritableAsync(deployment, repository, cancellation).ConfigureAwait(false);
        var files = new RepositoryFiles(
            node,
            deployment.PgBackRest.UserOn(node.Definition),
            repository.Number,
            await ReadOptionsAsync(deployment, node, repository, cancellation).ConfigureAwait(false));
        return await files.IsEncryptedAsync(deployment.PgBackRest.Stanza, cancellation).ConfigureAwait(false);
    }

    // Otherwise the stanza's creation would fail only after the keys and the configuration were written.
    private static async Task RequireWritableAsync(
        DeploymentSession deployment, RepositorySettings repository, CancellationToken cancellation)
    {
        const string Script = """until [ -e "$1" ]; do set -- "$(dirname -- "$1")"; done; [ -w "$1" ]""";
        var nodes = RepositoryHost.Of(deployment, repository) is { } host
            ? [host]
            : deployment.Nodes.With(NodeRole.Postgres);
        foreach (var node in repository.Type.IsFileSystem() ? nodes : [])
        {
            var user = deployment.PgBackRest.UserOn(node.Definition);
            var test = new ObservingCommand("sh", "-c", Script, "zabbixdr", repository.Path)
            {
                User = user,
                AcceptedExitCodes = [0, 1],
            };
            if ((await node.RunAsync(test, cancellation).ConfigureAwait(false)).ExitCode != 0)
            {
                throw RepositoryNotWritable(node, repository.Path, user);
            }
        }
    }

    // The topology lacks the login of some types of storage. For the others, the node may still name another place.
    private static async Task<StorageOptions> ReadOptionsAsync(
        DeploymentSession deployment, INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var read = (SecretReference secret, string use) => deployment.Secrets.Read(secret, use, cancellation).Reveal();
        var text = repository.Type is RepositoryType.Azure or RepositoryType.Gcs or RepositoryType.Sftp
            ? await CopiesInRepository.ReadConfigurationAsync(deployment, node, cancellation).ConfigureAwait(false)
            : ConfigurationContent.Whole(
                ConfigurationContent.OfRepository(repository with { CipherPass = null }, read));
        return StorageOptions.In(text, deployment.PgBackRest.Stanza, repository);
    }

    /// <error>The user of pgBackRest cannot write to the directory of a new repository.</error>
    private static DrException RepositoryNotWritable(INode node, string path, string user) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        $"Checking the repository {path}",
        $"{user} cannot write there",
        "Make sure that the storage is mounted. Then run this there as root: "
            + ShellQuoting.Quote(["install", "-d", "-o", user, "-m", "750", path]));
}
