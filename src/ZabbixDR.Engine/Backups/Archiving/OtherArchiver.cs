using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// An archive_command that may feed another archive. To replace it ends the point-in-time recovery of that tool, and
/// stops a standby that reads its archive.
/// </summary>
internal static class OtherArchiver
{
    private const string Switch = "-OverwriteArchiveCommand";

    /// <summary>What to add to advice that names Enable-PgWalArchiving; empty if that needs no consent.</summary>
    /// <param name="commands">The archive_command in effect on each server.</param>
    public static string Caveat(DrTopology topology, params IEnumerable<string?> commands) =>
        topology.PgBackRest is { } backups
        && commands.Any(new ArchivingTarget(backups.Stanza, null) { Postgres = topology.Postgres }.IsOtherArchiver)
            ? $" Add {Switch}, but only if no other archive needs the present archive_command."
            : "";

    /// <summary>Refuses to replace such a command, unless the request allows it.</summary>
    /// <returns>What the plan says about it; nothing if there is none.</returns>
    /// <exception cref="DrException"><c>OtherArchiverInUse</c>.</exception>
    public static IReadOnlyList<string> RequireConsent(
        ArchivingRequest request, ArchivingTarget target, IEnumerable<string?> commands)
    {
        var others = commands.Where(target.IsOtherArchiver).Distinct()
            .Select(command => $"'{SafeText.Of(ShownValue.Of("archive_command", command!))}'").ToList();
        return others.Count == 0 || request.ReplacesOtherArchiver
            ? others.ConvertAll(command => $"replace {command}: its archive gets no more WAL")
            : throw OtherArchiverInUse(string.Join(" and ", others), target.Stanza);
    }

    /// <error>PostgreSQL archives with another command, and -OverwriteArchiveCommand is missing.</error>
    private static DrException OtherArchiverInUse(string commands, string stanza) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Turning WAL archiving on",
        $"archive_command is {commands}, which is not a plain call of pgBackRest for the stanza {stanza}",
        "If it is replaced, its archive gets no more WAL: the backups of another tool can then be recovered only up "
            + $"to that time. If no backup tool or standby needs it, run the command again with {Switch}.");
}
