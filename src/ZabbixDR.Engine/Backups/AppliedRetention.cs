using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>The retention by which the sets and the WAL of a repository really expire.</summary>
internal static class AppliedRetention
{
    /// <summary>
    /// The retention of pgbackrest.conf. Where that only guards the kept sets, the topology supplies the limits of the
    /// sets.
    /// </summary>
    public static Retention Of(RepositorySettings repository, Retention inFile)
    {
        if (!repository.KeepsBackups || !inFile.IsGuard)
        {
            return inFile;
        }

        // With the archive type diff and no number, pgBackRest takes retention-diff, which is the guard here. Without a
        // number, ZabbixDR's expiry keeps the WAL of all full backups within the retention.
        return inFile.Archive is null or Retention.Unlimited
            ? Retention.Of(repository)
            : Retention.Of(repository) with { Archive = inFile.Archive, ArchiveType = inFile.ArchiveType };
    }

    /// <summary>
    /// Reads the retention of expire, and then that of backup; none if the configuration cannot be read.
    /// </summary>
    /// <param name="reader">The node to ask if the repository has no host of its own.</param>
    /// <param name="number">The number of the repository.</param>
    public static async Task<IReadOnlyList<Retention>> ReadAsync(
        DeploymentSession deployment, INode reader, int number, CancellationToken cancellation)
    {
        var repository = deployment.Topology.PgBackRest!.Repositories.FirstOrDefault(one => one.Number == number);
        var node = repository?.Host is { } host ? deployment.Nodes.Get(host) : reader;
        var (own, _) = await DrException.TryAsync(deployment.SettingsOf(node, cancellation).PgBackRestAsync)
            .ConfigureAwait(false);
        return own is null ? [] : [OfCommand("expire"), OfCommand("backup")];

        Retention OfCommand(string command)
        {
            var inFile = Retention.In(own.Text, deployment.PgBackRest.Stanza, number, command);
            return repository is null ? inFile : Of(repository, inFile);
        }
    }
}
