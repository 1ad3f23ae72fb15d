using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Deployment;

/// <summary>The times at which the kept backup sets began and ended. An archive of each time stays.</summary>
internal static class KeptSetTimes
{
    // If the nodes do not share a repository, the first answer may lack the sets that another node has.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    /// <summary>Reads each repository, since an outdated topology may lack keep. It needs no primary.</summary>
    /// <exception cref="DrException">No node could read a repository that keeps backups.</exception>
    public static async Task<IReadOnlyList<DateTimeOffset>> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var times = new List<DateTimeOffset>();
        foreach (var repository in deployment.Topology.PgBackRest?.Repositories ?? [])
        {
            var outcomes = await FirstAnswer.AskAsync(
                RepositoryHost.AllWithPgBackRest(deployment), ReadOnAsync, _ => true, s_grace, cancellation)
                .ConfigureAwait(false);
            if (repository.KeepsBackups && outcomes.All(outcome => outcome.Value is null))
            {
                throw outcomes[0].Failure!;
            }

            times.AddRange(outcomes.SelectMany(outcome => outcome.Value ?? []));

            async Task<List<DateTimeOffset>> ReadOnAsync(INode node, CancellationToken stop)
            {
                var read = await deployment.PgBackRest.ReadAsync(node, repository.Number, stop).ConfigureAwait(false);
                return read.Failures is [var failure, ..]
                    ? throw failure
                    : [.. read.Backups.Where(set => set.IsKept).SelectMany(TimesOf)];
            }
        }

        return [.. times.Distinct()];
    }

    // A rebuild chooses its archive before it can read the repository, so it knows only the time in the label.
    private static DateTimeOffset[] TimesOf(PgBackRestBackup set) =>
        [BackupLabel.In(set.Label)?.OwnTime ?? set.StartedAt, set.StoppedAt];
}
