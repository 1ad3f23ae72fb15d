namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>The changes that turn WAL archiving on, as <see cref="WalArchiving"/> has determined them.</summary>
public interface IWalArchiving
{
    /// <summary>The name of the Patroni cluster, or of a single server's node.</summary>
    string Scope { get; }

    /// <summary>Faults that do not prevent archiving, each with its remedy.</summary>
    IReadOnlyList<string> Warnings { get; }

    /// <summary>Whether an archive_command that may feed another archive would be replaced, as requested.</summary>
    bool ReplacesOtherArchiver { get; }

    /// <summary>Whether there is nothing to change, and no requested restart is pending.</summary>
    bool IsDone { get; }

    /// <summary>The first line of <see cref="Describe"/>.</summary>
    string Title { get; }

    /// <summary>The planned changes for the user, without secrets.</summary>
    IEnumerable<string> Actions { get; }

    /// <summary>The title and the actions, one line each.</summary>
    string Describe() => string.Join("\n  ", Actions.Prepend(Title));

    /// <summary>The result if there is nothing to change. It verifies that PostgreSQL has the settings.</summary>
    /// <exception cref="DrException"><c>ArchivingNotInEffect</c>.</exception>
    Task<PgWalArchiving> ReportAsync(CancellationToken cancellation);

    /// <summary>
    /// Changes the settings, does the restarts, and verifies that a segment arrives in every repository. After a
    /// failure, the next run continues from there.
    /// </summary>
    /// <param name="cancellation">Ends it between two steps. Completed changes stay.</param>
    /// <exception cref="DrException"><c>ArchivingNotInEffect</c>; those of the restarts and of pgBackRest.</exception>
    Task<PgWalArchiving> RunAsync(
        ChangePermit permit, IProgress<OperationProgress> progress, CancellationToken cancellation);
}
