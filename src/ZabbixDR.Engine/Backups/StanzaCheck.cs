using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Checks what <c>pgbackrest check</c> checks, but only by reading: it switches no WAL segment and needs no right to
/// change anything. WAL arrives if every repository has the last segment that the primary reports as archived.
/// </summary>
public static class StanzaCheck
{
    /// <summary>Checks the stanza.</summary>
    /// <param name="timeLimit">The longest time for one query to pgBackRest.</param>
    /// <returns>
    /// The stanza in each repository that has it and the primary's WAL, and one failure for each other repository.
    /// </returns>
    /// <exception cref="DrException">
    /// Those of <see cref="InitializeStanza.PrepareAsync"/>; <c>PortDiffers</c>, <c>ArchivingStopped</c>.
    /// </exception>
    public static async Task<(IReadOnlyList<PgBackRestStanza> Stanzas, IReadOnlyList<DrException> Failures)> RunAsync(
        DeploymentSession deployment, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var stanza = await InitializeStanza
            .PrepareAsync(deployment, upgrade: false, force: false, timeLimit, cancellation).ConfigureAwait(false);

        // info does not connect to the server, so pgBackRest would report a wrong port only at the next backup.
        var port = $"{deployment.Topology.Postgres!.Port}";
        if (ServerMismatch.OfPort(stanza.Configuration.Text, stanza.Name, port) is { } mismatch)
        {
            throw PortDiffers(stanza, mismatch);
        }

        var archiver = await deployment.Postgres.GetArchiverAsync(stanza.Leader, cancellation).ConfigureAwait(false);
        if (ArchiverFault.Of(archiver) is { } fault)
        {
            throw ArchivingStopped(archiver.Node, fault);
        }

        // After the archiver: the repositories then also have what was archived in between.
        var archived = await SharedReads
            .Anew(() => deployment.PgBackRest.AtMost(timeLimit).LastArchivedAsync(stanza.Leader, cancellation))
            .ConfigureAwait(false);
        var (good, failures) = (new List<PgBackRestStanza>(), new List<DrException>());
        foreach (var number in deployment.Topology.PgBackRest!.Repositories.Select(repository => repository.Number))
        {
            var (last, expected) = (archived.GetValueOrDefault(number), WalName.SegmentOf(archiver.LastArchivedWal));
            if (stanza.Found.FirstOrDefault(one => one.Repository == number) is not { } found)
            {
                failures.Add(StanzaNotMade(stanza, number));
            }
            else if (expected is not null && !WalName.Reaches(last, expected))
            {
                failures.Add(WalElsewhere(stanza, number, expected, last));
            }
            else
            {
                good.Add(found with { IsChecked = expected is not null });
            }
        }

        return (good, failures);
    }

    /// <error>pg1-port in pgBackRest's configuration is not the port of the server.</error>
    private static DrException PortDiffers(InitializeStanza stanza, ServerMismatch mismatch) => DrException.Of(
        DrErrorKind.Precondition,
        stanza.Leader.Name,
        $"Comparing pg1-port of stanza {stanza.Name} in {stanza.Configuration.Path} with the running server",
        $"{mismatch}",
        "Run Install-PgBackRestConfiguration.")
        .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>archive_mode is off, or the last attempt to archive WAL failed.</error>
    private static DrException ArchivingStopped(string node, ArchiverFault fault) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Checking whether WAL is archived",
        fault.Finding,
        fault.IsOff ? "Turn it on: Enable-PgWalArchiving." : "Find the cause: Debug-DrDeployment -Subject Archiving.")
        .Advising(fault.IsOff ? [RepairCmdlets.EnableArchiving] : []);

    /// <error>A repository does not have the stanza.</error>
    private static DrException StanzaNotMade(InitializeStanza stanza, int repository) => DrException.Of(
        DrErrorKind.NotFound,
        stanza.Leader.Name,
        $"Looking for the stanza {stanza.Name}",
        $"repository {repository} does not have it",
        "If the stanza was created before, the wrong storage is mounted: check the mount. "
        + "Otherwise create it: Initialize-PgBackRestStanza.")
        .Advising(RepairCmdlets.InitializeStanza);

    /// <error>The repository lacks the last WAL segment that PostgreSQL reports as archived.</error>
    private static DrException WalElsewhere(InitializeStanza stanza, int repository, string expected, string? last) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            stanza.Leader.Name,
            $"Looking for the primary's last archived WAL in repository {repository}",
            $"PostgreSQL reports {expected} as archived, but the last segment in the repository is {last ?? "none"}",
            "archive_command writes to a different location. "
            + "Compare it with Get-PgArchiverStatus and Test-PgBackRestConfiguration.");
}
