using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>Decides which repository a deployment gets. One that has backups is never left.</summary>
internal static class RepositoryChoice
{
    // pgBackRest's default, which discovery proposes. It is on the database's own host.
    private const string Proposed = "/var/lib/pgbackrest";

    /// <summary>The topology file with the repository that the user has named.</summary>
    public static TopologyChanges Make(string path, GivenRepository? given)
    {
        var file = TopologyChanges.Of(path);
        var changed = given is null || file.Topology.PgBackRest is null ? file : given.ApplyTo(file);
        var data = file.Topology.Postgres?.DataDirectory?.TrimEnd('/');
        var inside = changed?.Topology.PgBackRest?.Repositories.FirstOrDefault(one => one.Type.IsFileSystem()
            && one.Host is null && data is not null && $"{one.Path}/".StartsWith($"{data}/", StringComparison.Ordinal));
        return inside is not null
            ? throw RepositoryInDataDirectory(inside.Path)
            : changed ?? throw RepositoryInUse("the topology lists several other repositories");
    }

    /// <summary>Refuses to point a working archiver at another place, which would leave its backups behind.</summary>
    public static async Task RequireUnmovedAsync(
        DeploymentSession deployment, IEnumerable<InstallPgBackRestConfiguration> files, CancellationToken cancellation)
    {
        if (files.FirstOrDefault(file => file.MovesRepository) is { } moved
            && await PgBackRestSetup.IsNamedByArchiverAsync(deployment, cancellation).ConfigureAwait(false))
        {
            throw RepositoryInUse($"pgBackRest already archives to another place, which {moved.Path} names");
        }
    }

    /// <summary>The changes that open the stanza which a repository already has.</summary>
    public static TopologyChanges Open(TopologyChanges file, RepositorySettings repository, bool isEncrypted)
    {
        if (isEncrypted == (repository.CipherPass is not null))
        {
            return file;
        }

        var opened = isEncrypted ? TopologyDefaults.WithPassphrase(file, repository) : null;
        return opened is not null && opened.NewKeys.Count == file.NewKeys.Count
            ? opened
            : throw RepositoryEncryptionDiffers(repository, opened?.NewKeys[^1]);
    }

    /// <summary>Whether a repository is still as discovery proposes it.</summary>
    public static bool IsProposed(RepositorySettings repository) =>
        repository is { Path: Proposed, Host: null, Mount: null, Site: null };

    /// <summary>Refuses to begin in the proposed repository, unless the user has named it.</summary>
    public static void RequireChosen(GivenRepository? given, IReadOnlyList<RepositorySettings> empty)
    {
        if (given is null && empty is [var only] && IsProposed(only))
        {
            throw RepositoryRequired();
        }
    }

    /// <summary>Names all secrets that the user must still supply, before anything is changed.</summary>
    public static void RequireSecrets(DeploymentSession deployment, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        IEnumerable<(string Key, SecretReference? Place)> secrets =
        [
            ("patroni.rest.password", topology.Patroni?.RestPassword),
            ("etcd.password", topology.Etcd?.Password),
            ("configuration.key", topology.Configuration?.Key),
            .. topology.PgBackRest!.Repositories.SelectMany(one => new[]
            {
                ("the repository's cipherPass", one.CipherPass),
                ("the repository's key", one.Key),
                ("the repository's keySecret", one.KeySecret),
            }),
        ];
        var missing = new List<DrException>();
        foreach (var (key, place) in secrets.Where(secret => secret.Place is not null).Distinct())
        {
            try
            {
                deployment.Secrets.Read(place!, key, cancellation);
            }
            catch (DrException failure)
            {
                missing.Add(failure);
            }
        }

        if (missing.Count > 0)
        {
            throw missing is [var only] ? only : SecretsMissing(missing);
        }
    }

    /// <error>Initialize-DrDeployment was given another repository than the one in use.</error>
    private static DrException RepositoryInUse(string finding) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Choosing the repository",
        finding,
        "To keep the present backups, make sure that the topology file names their repository, "
            + "and run the command without -Repository. To add a repository, list both under pgbackrest.repositories.");

    /// <error>The repository has a stanza whose encryption is not the one that the topology states.</error>
    private static DrException RepositoryEncryptionDiffers(RepositorySettings repository, string? file) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            $"Opening the repository {repository.Path}",
            file is null
                ? "it has backups that are not encrypted, but the topology has a cipherPass"
                : "it has encrypted backups, and their passphrase is not known",
            file is null
                ? "Remove cipherPass from the topology file, and the cipher options from "
                    + "pgbackrest.conf if they are there. Or choose an empty repository."
                : $"Write the passphrase into {file}, with mode 0600, and run the command again.");

    /// <error>The repository would be inside PostgreSQL's data directory.</error>
    private static DrException RepositoryInDataDirectory(string path) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the repository",
        $"{path} is in PostgreSQL's data directory, which a recovery replaces",
        "Choose storage on another machine.");

    /// <error>Initialize-DrDeployment needs -Repository, because pgBackRest is not set up yet.</error>
    private static DrException RepositoryRequired() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the repository",
        $"the topology only has pgBackRest's default, {Proposed}, which would be lost with its host",
        "Name storage elsewhere, for example: Initialize-DrDeployment -Repository nas:/export/backup. "
            + $"To try the module on a single server, give -Repository {Proposed}.");

    /// <error>Several secrets of the topology cannot be read.</error>
    private static DrException SecretsMissing(List<DrException> failures) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Reading the secrets of the topology",
        $"{failures.Count} are not available",
        "Supply them, and run the command again:"
            + string.Concat(failures.Select(failure => $"\n  {failure.Message}")));
}
