using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>The errors about kept backup sets.</summary>
internal static class KeepErrors
{
    /// <summary>What to do if the topology's retention is not the recorded one.</summary>
    public const string RecordRemedy = "If the topology file or this session is outdated, connect with the current "
        + "file. To change the retention, run Install-PgBackRestConfiguration -Merge and Install-DrSchedule. They list "
        + "the backups that will be removed.";

    /// <summary>What to do about a set whose mark cannot be read.</summary>
    public static string MarkRemedy(PgBackRestBackup set) =>
        $"Set the mark again with Protect-PgBackRestBackup {set.Label} -Repository {set.Repository}, "
        + "or remove it with Unprotect-PgBackRestBackup.";

    /// <summary>Says that the topology's retention is not the recorded one.</summary>
    public static string Difference(RepositorySettings repository, RetentionRecord recorded) =>
        $"repository {repository.Number} has recorded the retention {recorded}, and the topology has "
        + RetentionRecord.Describe(repository);

    /// <error>The topology keeps less than the retention that is installed, so nothing was expired.</error>
    public static DrException RetentionOutdated(string node, RepositorySettings repository, string difference) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node,
            $"Expiring the sets of repository {repository.Number}",
            $"{difference}, which may keep less",
            RecordRemedy)
        .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>The backup set is kept, or a kept set depends on it, so it was not removed.</error>
    public static DrException BackupKept(string node, ExpireRequest request, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.Busy,
        node,
        $"Removing the set {request.Label} from repository {set.Repository}",
        $"{set.Label} is {KeptSets.Text(set)}",
        "It was not removed. If it is no longer needed, " + set switch
        {
            _ when set.KeptAs.HasFlag(PgBackRestKeep.Dependency) =>
                "first run Unprotect-PgBackRestBackup for each set that needs it.",
            _ when KeptSets.IsByMark(set) =>
                $"first run Unprotect-PgBackRestBackup {set.Label} -Repository {set.Repository}.",
            _ => "add -Force.",
        });

    /// <error>The mark of a protected backup set cannot be read, so nothing expires in its repository.</error>
    public static DrException KeepMarkUnreadable(string node, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Expiring the sets of repository {set.Repository}",
        $"the annotation {KeepMark.Key} of {set.Label} is '{SafeText.Of(set.Annotations[KeepMark.Key])}', "
        + "which is neither a date nor forever",
        $"Nothing expires until that is corrected. {MarkRemedy(set)}");

    /// <error>A backup set is in the repository but not in its backup.info, so nothing was expired.</error>
    public static DrException BackupInfoOutdated(string node, int repository) => DrException.Refusal(
        DrErrorKind.InvalidData,
        node,
        $"Expiring the sets of repository {repository}",
        "its backup.info lacks a set that is in the repository, so it is not known which sets and WAL must stay",
        "The next backup corrects the file: "
        + $"Invoke-PgBackRestBackup Diff -Repository {repository}.");

    /// <error>The topology does not let the repository keep backups.</error>
    public static DrException KeepingNotConfigured(DrTopology topology, int repository) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Protecting a backup in repository {repository}",
        "pgBackRest applies the retention of this repository, and would delete a protected backup like any other",
        $"Add keep: true to its retention in {topology.Path}, as in retention: {{ full: 4, keep: true }}. "
        + "Connect again, and run Install-PgBackRestConfiguration -Merge and Install-DrSchedule.")
        .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>A node's pgbackrest.conf has a retention with which pgBackRest would delete kept backups.</error>
    public static DrException RetentionGuardMissing(int repository, GuardFault found) => DrException.Refusal(
        DrErrorKind.Precondition,
        found.Node,
        $"Protecting a backup in repository {repository}",
        found.Finding,
        found.Remedy);

    /// <error>The new pgbackrest.conf would let pgBackRest delete kept backups.</error>
    public static DrException KeptBackupsUnguarded(string node, string loss) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Writing pgBackRest's configuration",
        loss,
        "If the topology file is out of date, add keep, weekly, monthly or yearly to its retention again. "
        + "If these backups are no longer needed, add -AcceptLoss.");

    /// <error>A backup set that has page errors or lacks files cannot be protected.</error>
    public static DrException ProtectedBackupDamaged(PgBackRestBackup set) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Protecting the set {set.Label}",
        $"it {SetDamage.Describe(set)}, so it would restore a damaged database",
        "Protect another set: Get-PgBackRestBackup | Where-Object IsDamaged -eq $false lists them.");

    /// <error>The backup set is already protected for a longer time.</error>
    public static DrException ProtectionLonger(PgBackRestBackup set, KeepMark mark) => DrException.Refusal(
        DrErrorKind.Busy,
        null,
        $"Protecting the set {set.Label}",
        $"it is already protected {mark.Period}",
        "To shorten the protection, add -Force.");

    /// <error>The end of the protection is not in the future.</error>
    public static DrException KeepTimePassed(DateTimeOffset until) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Protecting a backup until {until.UtcDateTime:u}",
        "this time is in the past",
        "Give a later date, or leave it out to keep the backup indefinitely.");

    /// <error>The end of the protection is neither a date nor a time with an offset.</error>
    public static DrException KeepTimeUnreadable(string text) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading '{SafeText.Of(text)}' as the end of the protection",
        "it is neither a date nor a time with an offset",
        "Write a date such as 2030-06-30, a time such as '2030-06-30 12:00+02', or (Get-Date).AddMonths(6).");

    /// <error>pgBackRest reported success, but the repository does not show the changed mark.</error>
    public static DrException KeepMarkUnproven(string node, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Changing the mark of {set.Label} in repository {set.Repository}",
        "pgBackRest reported success, but the repository does not show the change",
        "Another pgBackRest may have written to the repository at the same time. Run the command again.");
}
