namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>Records that the user accepts what a kept set has lost so far. A later loss is reported again.</summary>
public sealed class AcceptKeptLoss
{
    private readonly DeploymentSession _deployment;
    private readonly List<KeptLoss> _losses;
    private readonly List<PgBackRestBackup> _listed;

    private AcceptKeptLoss(DeploymentSession deployment, List<KeptLoss> losses, List<PgBackRestBackup> listed) =>
        (_deployment, _losses, _listed) = (deployment, losses, listed);

    /// <summary>The change, for the confirmation prompt.</summary>
    public string Action => $"Stop reporting that {string.Join("; ", _losses.Select(loss => loss.Finding))}";

    /// <summary>Finds the losses of a set; null if it has none. Changes nothing.</summary>
    /// <exception cref="DrException">None was found, and a repository or a node could not be read.</exception>
    public static async Task<AcceptKeptLoss?> FindAsync(
        DeploymentSession deployment, string label, int? repository, CancellationToken cancellation)
    {
        var (record, _) = await KeptRecord.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var read = await ReadRepositories.RunAsync(deployment, null, ReadRepositories.DefaultTimeLimit, cancellation)
            .ConfigureAwait(false);
        var (losses, unread) = await KeptLoss.FindAsync(deployment, record, read.Repositories, cancellation)
            .ConfigureAwait(false);
        losses.RemoveAll(loss => loss.Set.Label != label || loss.Set.Repository != (repository ?? loss.Set.Repository));
        if (losses.Count > 0)
        {
            return new(deployment, losses, [.. read.Repositories.SelectMany(one => one.Backups)]);
        }

        return read.Failures.Concat(unread).FirstOrDefault() is { } failure ? throw failure : null;
    }

    /// <summary>Writes the record.</summary>
    /// <returns>What is left to do.</returns>
    /// <exception cref="DrException">No node could store the record.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        var repositories = _deployment.Topology.PgBackRest!.Repositories.ToList();
        var failures = await KeptRecord.ChangeAsync(
            _deployment, record => Accept(record, _losses, _listed, repositories, Clock.Now), permit, cancellation)
            .ConfigureAwait(false);
        return failures.Count == RepositoryHost.AllWithPgBackRest(_deployment).Count ? throw failures[0] :
        [
            .. from set in _losses.Where(loss => loss.Part == KeptPart.Wal).Select(loss => loss.Set)
               let named = $"{set.Label} -Repository {set.Repository}"
               select $"The Verify job fails as long as {set.Label} exists. To remove it, run: "
                   + $"Unprotect-PgBackRestBackup {named}; Remove-PgBackRestBackup {named} -Force",
        ];
    }

    // A set that was never kept takes the place of an accepted one in its period. If it is gone too, it is no new loss.
    internal static void Accept(
        KeptRecord record, List<KeptLoss> losses, IReadOnlyList<PgBackRestBackup> listed,
        IReadOnlyList<RepositorySettings> repositories, DateTimeOffset now)
    {
        var known = Unlisted().Select(set => (set.Repository, set.Label)).ToList();
        losses.ForEach(loss => record.Accept(loss.Set, loss.Part));
        while (Unlisted().FirstOrDefault(set => !known.Contains((set.Repository, set.Label))) is { } successor)
        {
            record.Accept(successor, KeptPart.Set);
        }

        IEnumerable<PgBackRestBackup> Unlisted() => KeptLoss.Unlisted(record, listed, repositories, now);
    }
}
