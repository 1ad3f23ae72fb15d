using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares a repository's retention in the topology file with the one that pgBackRest applies.</summary>
/// <checks commands="Test-DrTopology">
/// <check id="pgbackrest.retention.archive">WAL is kept as long as the full backups that it belongs to.</check>
/// <check id="pgbackrest.retention.diff">
/// The retention of differential backups matches the topology. It is unlimited if the topology keeps backups.
/// </check>
/// <check id="pgbackrest.retention.full">
/// The retention of full backups matches the topology, in the same unit: backups or days. It is unlimited if the
/// topology keeps backups.
/// </check>
/// </checks>
internal static class RetentionComparison
{
    private const string ArchiveId = "pgbackrest.retention.archive";
    private const string DiffId = "pgbackrest.retention.diff";
    private const string FullId = "pgbackrest.retention.full";

    public static IEnumerable<DrCheck> Of(string node, RepositorySettings repository, PgBackRestFile file)
    {
        // A number of backups is shown bare, unless it is compared with days.
        var stated = Retention.InFileOf(repository);
        var hasDays = (stated.Days ?? file.Retention.Days ?? file.RetentionOfBackup.Days) is not null;
        yield return Compare(FullId, "full", retention => hasDays ? retention.FullText : Text(retention.Full));
        yield return Compare(DiffId, "diff", retention => Text(retention.Diff));
        var applied = new[] { file.Retention, file.RetentionOfBackup }
            .Select(inFile => AppliedRetention.Of(repository, inFile));
        if (applied.FirstOrDefault(one => one.ShortensWindow) is { } shorter)
        {
            yield return Verdict.Warn(
                node,
                shorter.FullText ?? "every full backup",
                shorter.ArchiveText!,
                $"the WAL of only {shorter.ArchiveText} is kept, so older backups cannot be used for "
                    + "point-in-time recovery",
                $"If that is not intended, remove repo{repository.Number}-retention-archive and its -type.") with
            { Id = ArchiveId };
        }

        // The module expires with a command of its own, which does not read the section of backup.
        DrCheck Compare(string id, string option, Func<Retention, string?> text)
        {
            var (expire, backup) = (text(file.Retention), text(file.RetentionOfBackup));
            var both = $"{expire ?? "absent"} for expire, {backup ?? "absent"} for backup";
            var check = Verdict.Same(id, node, text(stated), expire == backup ? expire : both);
            return check.Status == CheckStatus.Pass || !repository.KeepsBackups ? check : check with
            {
                Finding = "the topology keeps backups, so pgBackRest must not remove any by itself: "
                    + $"repo{repository.Number}-retention-{option} must be {check.Expected}, but is {check.Actual}",
                Remediation = "Run Install-PgBackRestConfiguration -Merge.",
            };
        }
    }

    private static string? Text(int? number) => number?.ToString(CultureInfo.InvariantCulture);
}
