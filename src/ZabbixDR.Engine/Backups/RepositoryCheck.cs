namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Checks the repositories without the help of pgBackRest's verdict: its verify always exits with 0, and it reports a
/// stanza with missing WAL as ok (pgbackrest#2502). Changes nothing, takes no lock and writes no log.
/// </summary>
public static class RepositoryCheck
{
    /// <summary>12 hours for reading everything, enough for terabytes.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromHours(12);

    /// <summary>5 minutes: archive_timeout is one minute.</summary>
    public static readonly TimeSpan DefaultArchiveDelay = TimeSpan.FromMinutes(5);

    /// <summary>Checks the repositories.</summary>
    /// <param name="request">What to check.</param>
    /// <param name="progress">Receives the current repository.</param>
    /// <param name="cancellation">Ends the check, on the node too.</param>
    /// <returns>One passed check for each sound part of a repository, and one check for each fault.</returns>
    /// <exception cref="DrException"><c>SectionMissing</c>, and those of <see cref="ReadBackups"/>.</exception>
    public static async Task<IReadOnlyList<PgBackRestRepositoryCheck>> RunAsync(
        DeploymentSession deployment,
        RepositoryRequest request,
        IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        progress?.Report(new OperationProgress("Listing the repositories"));
        var limit = TimeSpan.FromTicks(Math.Min(request.TimeLimit.Ticks, ReadRepositories.DefaultTimeLimit.Ticks));
        var read = await ReadRepositories.RunAsync(deployment, request.Repository, limit, cancellation)
            .ConfigureAwait(false);
        var stanza = deployment.PgBackRest.Stanza;
        var checks = read.Failures.Select(failure => Unread(stanza, failure)).ToList();
        var labels = read.Repositories.SelectMany(repository => repository.Backups).Select(backup => backup.Label);

        // If a repository could not be read, the set may be there.
        if (read.Failures.Count == 0 && request.Sets?.Except(labels).FirstOrDefault() is { } missing)
        {
            throw ReadBackups.BackupMissing(null, missing);
        }

        foreach (var repository in read.Repositories)
        {
            var sets = request.Sets?.Intersect(repository.Backups.Select(backup => backup.Label)).ToList();
            if (sets is [])
            {
                continue;
            }

            var content = RepositoryAudit.InService(repository, sets);
            var judge = new RepositoryAudit(stanza, content, read.Waiting, request.ArchiveDelay, Clock.Now)
            {
                Sets = sets,
                HasPrimary = read.Cluster is { Primary: not null } or { IsSplit: true },
            };
            var number = repository.Repository;
            var retentions = judge.HasGap
                ? await AppliedRetention.ReadAsync(deployment, read.Node!, number, cancellation).ConfigureAwait(false)
                : null;
            checks.AddRange(judge.Judge(retentions));
            if (request.Full)
            {
                progress?.Report(new OperationProgress($"Reading every file of repository {number}"));
                var node = RepositoryHost.Of(deployment, number) ?? read.Node!;
                var client = deployment.PgBackRest;
                var (report, failure) = await DrException.TryAsync(
                    () => client.VerifyAsync(node, number, request.TimeLimit, cancellation)).ConfigureAwait(false);
                checks.AddRange(report is null ? [judge.Unverified(failure!)] : judge.Judge(report));
            }
        }

        return checks;
    }

    // A repository that is missing or cannot be decrypted fails. If it could not be asked, its state is unknown.
    private static PgBackRestRepositoryCheck Unread(string stanza, DrException failure)
    {
        var isFault = failure.Kind
            is DrErrorKind.NotFound or DrErrorKind.InvalidData or DrErrorKind.Authentication or DrErrorKind.Permission;
        return new PgBackRestRepositoryCheck
        {
            Stanza = stanza,
            Id = RepositoryAudit.InfoId,
            Status = isFault ? CheckStatus.Fail : CheckStatus.Error,
            Finding = $"{failure.Finding}.",
            Consequence = isFault
                ? "Nothing in this repository can be restored in this state. Nothing else in it was checked."
                : "The state of this repository is unknown.",
            Remediation = failure.Remedy,
            Node = failure.Node,
        };
    }
}
