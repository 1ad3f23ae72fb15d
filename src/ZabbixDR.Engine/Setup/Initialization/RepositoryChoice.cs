using ZabbixDR.Engine.Deployment;

namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>Decides which repository a deployment gets. One that has backups is never left.</summary>
internal static class RepositoryChoice
{
    // pgBackRest's default, which discovery proposes. It is on the database's own host.
    private const string Proposed = "/var/lib/pgbackrest";

    /// <summary>The topology file with the repository that the user has named.</summary>
    public static async Task<TopologyChanges> MakeAsync(
        DeploymentSession connected, GivenRepository? given, CancellationToken cancellation)
    {
        var file = TopologyChanges.Of(connected.Topology.Path);
        var present = connected.With(file.Topology);
        await using var closing = present.ConfigureAwait(false);

        // This throws if the topology has no section pgbackrest.
        _ = present.PgBackRest;
        var old = file.Topology.PgBackRest!.Repository;
        var changed = given is null ? file : given.ApplyTo(file) ?? throw RepositoryInUse(file.Topology);
        if (GivenRepository.IsSamePlace(old, changed.Topology.PgBackRest!.Repository))
        {
            return changed;
        }

        bool isUsed;
        try
        {
            isUsed = !await PgBackRestSetup.IsEmptyAsync(present, old, cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            // A repository that cannot be read may be the mistake of an earlier attempt, which the user now corrects.
            isUsed = await PgBackRestSetup.IsNamedByArchiverAsync(present, cancellation).ConfigureAwait(false);
        }

        return isUsed ? throw RepositoryInUse(file.Topology) : changed;
    }

    /// <summary>Whether a repository is still as discovery proposes it.</summary>
    public static bool IsProposed(RepositorySettings repository) =>
        repository is { Path: Proposed, Host: null, Mount: null, Site: null, CipherPass: null };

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
    private static DrException RepositoryInUse(DrTopology topology) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Choosing the repository",
        $"pgBackRest already uses {string.Join(" and ", topology.PgBackRest!.Repositories.Select(one => one.Path))}",
        "Nothing was changed. To keep these backups, run the command without -Repository. To add a repository, list "
            + "both under pgbackrest.repositories in the topology file, and then run it without -Repository.");

    /// <error>Initialize-DrDeployment needs -Repository, because pgBackRest is not set up yet.</error>
    private static DrException RepositoryRequired() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the repository",
        $"the topology only has pgBackRest's default, {Proposed}, which would be lost with its host",
        "Name storage elsewhere, for example: Initialize-DrDeployment -Repository nas:/export/backup. "
            + $"To try the module on a single server, give -Repository {Proposed}.");

    /// <error>Several secrets of the topology cannot be read.</error>
    private static DrException SecretsMissing(List<DrException> failures) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Reading the secrets of the topology",
        $"{failures.Count} are not available",
        "Nothing was changed. Supply them, and run the command again:"
            + string.Concat(failures.Select(failure => $"\n  {failure.Message}")));
}
