using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Wal;
using static ZabbixDR.Engine.PgBackRest.PgBackRestText;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// The errors of pgBackRest. Its exit code is the error code (src/build/error/error.yaml). The code says which kind of
/// call failed, but not why. So a clear message decides first, and the code otherwise.
/// </summary>
internal static class PgBackRestErrors
{
    private const string CheckConnection =
        "Check the repository host or object store, and the network connection from this node.";
    private const string FreeRepository =
        "If the repository is full, enlarge its storage, or remove a set that you no longer need: "
        + "Get-PgBackRestBackup lists the sets, and Remove-PgBackRestBackup takes a label. "
        + "WAL archiving needs the same space.";
    private const string CheckKeys =
        "The object store rejects the keys in the node's pgBackRest configuration, "
        + "or their policy does not allow this. Debug-DrDeployment S3 shows which.";
    private const string CheckPassphrase =
        "The passphrase in the node's pgBackRest configuration (repoN-cipher-pass) does not match the repository.";

    private const string CheckCertificates =
        "TLS to the repository fails. Check that the file of repoN-storage-ca-file or repoN-host-ca-file is on the "
        + "node, that it has the CA of the server's certificate, and that this certificate has the server's name.";

    private const string CheckGrant =
        "pgBackRest's TLS server denies access. On that host, tls-server-auth must have the CN of the client's "
        + "certificate with the stanza, or with * to list all stanzas. Restart the server after a change.";

    private const string CheckHostKey = "ssh does not accept the other host's key. If that host is new, replace its "
        + "line in ~/.ssh/known_hosts of pgBackRest's user.";

    private const string CheckLogin = "The repository host refuses the SSH login of pgBackRest's user. Check that "
        + "user's key, and authorized_keys of the account on the repository host.";

    private const string CheckLabels = "A clock is or was wrong, or that backup was taken in a time zone east of UTC. "
        + "Test-DrReadiness backup.label,node.clock shows how to fix it.";

    private const string MountAgain =
        "The file server has replaced the export. Run Dismount-PgBackRestRepository, then Mount-PgBackRestRepository.";

    /// <summary>
    /// The error for an exit code. <see cref="FailureExplainer"/> handles the errors that need a query on the node: a
    /// lock, a missing stanza, a short write.
    /// </summary>
    /// <param name="code">Its exit code.</param>
    /// <param name="text">Its error message with hints, without level and code.</param>
    public static DrException From(string node, NodeCommand command, int code, string text) =>
        Classify(node, command, code, text).OfProgram(text);

    private static DrException Classify(string node, NodeCommand command, int code, string text) => code switch
    {
        _ when Has(text, "No space left on device") || Has(text, "Disk quota exceeded") =>
            NoSpaceLeft(node, command, code, text),
        _ when Has(text, "[13] Permission denied") => FileAccessRefused(node, command, code, text),
        FailureExplainer.LockNotAcquired when Has(text, "Permission denied") =>
            FileAccessRefused(node, command, code, text),
        27 or 56 when ServerConnection.IsBrokenIn(text) => ServerConnectionFailed(node, Running(command), text),
        _ when IsOfTls(text) => RepositoryTlsFailed(node, command, code, text),
        27 or 56 when Has(text, "DbConnectError") => DatabaseNotReached(node, command, code, text),
        27 or 56 when Has(text, "primary") => NotOnPrimary(node, command, code, text),
        27 or 31 or 32 or 37 => ConfigurationRefused(node, command, code, text),
        28 or 44 or 51 or 58 => StanzaMismatch(node, command, code, text),
        46 when IsOfPostgresVersion(text) => PgBackRestTooOld(node, command, code, text),
        39 when IsRefused(text) => RepositoryRefused(node, command, code, text),
        39 or 49 or 101 => RepositoryUnreachable(node, command, code, text),
        42 when IsSilent(text) => RepositoryUnreachable(node, command, code, text),
        56 or 57 => DatabaseNotReached(node, command, code, text),
        62 => StanzaStopped(node, command, code, text),
        63 => BackRestTerminated(node, command, code, text),
        82 => ArchiveTimedOut(node, command, code, text),
        87 => ArchivingDisabled(node, command, code, text),
        29 or 95 when IsUndeciphered(text) => CipherPassRefused(node, command, code, text),
        _ => PgBackRestFailed(node, command, code, text),
    };

    /// <error>pgBackRest's configuration file cannot be read.</error>
    public static DrException ConfigurationUnreadable(string node, string path, string text) => DrException.Of(
        DrErrorKind.Permission, node, $"Reading {path}", text,
        "pgBackRest cannot read it either. Run Install-PgBackRestConfiguration, "
            + "or make the database's user the owner of the file, with mode 0640.")
        .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>Another pgBackRest process is using the stanza.</error>
    public static DrException LockHeld(string node, NodeCommand command, string text, string holder) => DrException.Of(
        DrErrorKind.Busy, node, Running(command), $"{Back(50, text)}. The lock {holder}",
        "Wait for that process to finish, or stop it if it is hung, and try again.");

    /// <error>Another pgBackRest process is using the stanza.</error>
    public static DrException LockHeld(string tried, RunningBackRest other, TimeSpan? waited)
    {
        var stillRunning = waited is { } time ? $", and still is after waiting {time}" : "";
        return DrException.Of(
            DrErrorKind.Busy, other.Node, tried, $"pgBackRest is already working on the stanza{stillRunning}: {other}",
            "Wait for that process to finish (-Wait), or stop it if it is hung, and try again.");
    }

    /// <error>The repository has too little disk space for the estimated size of the backup.</error>
    public static DrException BackupRoomMissing(string node, string stanza, string found) => DrException.Of(
        DrErrorKind.DiskFull, node, $"Backing up the stanza {stanza}", found,
        $"{FreeRepository} -SkipSpaceCheck backs up anyway.");

    /// <error>pgBackRest ran out of disk space.</error>
    public static DrException NoSpaceLeft(string node, NodeCommand command, int code, string text) => DrException.Of(
        DrErrorKind.DiskFull, node, Running(command), Back(code, text), $"Free space on that disk. {FreeRepository}");

    /// <error>The repositories do not have the stanza.</error>
    public static DrException StanzaMissing(
        string node, string stanza, int? repository, IReadOnlyList<string> existing) =>
        DrException.Of(
            DrErrorKind.NotFound, node, $"Looking for the stanza {stanza}",
            $"{Named(repository)} does not have it. It has: {string.Join(", ", existing)}",
            "Correct pgbackrest.stanza in the topology file. If the backups are not set up yet, run "
                + "Initialize-DrDeployment.");

    /// <error>The repository's directory is missing or empty.</error>
    public static DrException RepositoryMissing(string node, string stanza, int? repository, string? unmounted = null)
    {
        var (cause, remedy) = unmounted is null
            ? ("the directory that pgbackrest.conf names on this node is missing or has no files",
                "If it should have backups, this is the wrong storage: check that the right one is mounted. "
                + "If the backups are not set up yet, run Initialize-DrDeployment.")
            : ($"/etc/fstab has a file system for {unmounted}, which is not mounted", $"Mount it: mount {unmounted}.");
        return DrException.Of(
            DrErrorKind.NotFound, node, $"Looking for the stanza {stanza}", $"{Named(repository)} is empty: {cause}",
            remedy);
    }

    /// <error>The stanza has no readable backup.info.</error>
    public static DrException StanzaIncomplete(string node, string stanza, int repository, string message) =>
        DrException.Of(
            DrErrorKind.InvalidData, node, $"Reading the stanza {stanza} in {Named(repository)}", message,
            "The stanza's folder has no readable backup.info. "
                + "Either stanza-create was interrupted, or files were lost.").OfProgram(message);

    /// <error>pgBackRest cannot read the stanza in a repository.</error>
    public static DrException RepositoryUnreadable(string node, string stanza, int repository, string message)
    {
        var isStale = Has(message, "Stale file handle");
        var (kind, remedy) = message switch
        {
            _ when IsOfHostKey(message) => (DrErrorKind.Remote, CheckHostKey),
            _ when Has(message, "Permission denied (") => (DrErrorKind.Permission, CheckLogin),
            _ when IsNotGranted(message) => (DrErrorKind.Permission, CheckGrant),
            _ when IsOfTls(message) => (DrErrorKind.Remote, CheckCertificates),
            _ when isStale => (DrErrorKind.Remote, MountAgain),
            _ when IsUndeciphered(message) => (DrErrorKind.Authentication, CheckPassphrase),
            _ when IsRefused(message) => (DrErrorKind.Authentication, CheckKeys),
            _ when Has(message, "Permission denied") =>
                (DrErrorKind.Permission, "Make the user that pgBackRest runs as the owner of the repository."),
            _ when IsSilent(message) => (DrErrorKind.Unreachable, CheckConnection),
            _ => (DrErrorKind.Remote, "The message is from pgBackRest."),
        };
        var isOfPassphrase = kind == DrErrorKind.Authentication && IsUndeciphered(message);
        var found = isOfPassphrase ? $"the passphrase does not decrypt it: {message}" : message;
        return DrException.Of(
            kind, node, $"Reading the stanza {stanza} in {Named(repository)}", Printable(found), remedy)
            .Advising(isStale ? [RepairCmdlets.Dismount, RepairCmdlets.Mount] : []).OfProgram(message);
    }

    public static bool IsOfPassphrase(DrException failure) =>
        failure is { Kind: DrErrorKind.Authentication, ProgramError: { } error } && IsUndeciphered(error);

    /// <error>A repository did not answer in time, while another one did.</error>
    public static DrException RepositoryLate(string node, string stanza, int repository, TimeSpan waited) =>
        DrException.Of(
            DrErrorKind.Timeout, node, $"Reading the stanza {stanza} in {Named(repository)}",
            $"its content is unknown: it did not answer within {waited.TotalSeconds:0} s, although another one did",
            $"Debug-DrDeployment finds the cause. With -Repository {repository}, a command waits longer for it.");

    /// <error>The repositories disagree about the stanza: one missed a stanza-upgrade.</error>
    public static DrException RepositoriesDisagree(string node, string stanza, string message) => DrException.Of(
        DrErrorKind.InvalidData, node, $"Reading the stanza {stanza}", message,
        "One repository missed a stanza-upgrade. Run pgbackrest stanza-upgrade, "
            + "and check each repository with -Repository.");

    /// <error>The output of pgbackrest info does not have the expected form.</error>
    public static DrException InfoUnreadable(string node, string found, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData, node, "Reading the output of pgbackrest info", found,
        "Run pgbackrest info --output=json on that node and check its output.", cause);

    /// <error>The listing of the repository does not have the expected form.</error>
    public static DrException ListingUnreadable(string node, NodeCommand command, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData, node, "Listing the repository",
        $"the output of {command} is not the expected JSON ({cause.Message})",
        "Run the command on that node and check its output.", cause);

    /// <error>An archived WAL segment cannot be read.</error>
    public static DrException SegmentUnreadable(string node, NodeCommand command, CommandResult result)
    {
        if (result.Lines is ["newer"])
        {
            var finding = $"its format is newer than that of PostgreSQL {WalFormat.NewestKnown}";
            return DrException.Of(DrErrorKind.InvalidData, node, Running(command), finding, "Upgrade ZabbixDR.");
        }

        var text = BackupConsole.ErrorIn(result.Error);
        return DrException.Of(
            DrErrorKind.Remote, node, Running(command), text.Length > 0 ? Printable(text) : "there was no output",
            "The segment may have expired in the meantime. "
                + "Or the node has no data directory, from which pgBackRest learns which archive to use.");
    }

    /// <error>pgbackrest verify ended without a result.</error>
    public static DrException VerifyBroke(string node, NodeCommand command, int code, string text) => DrException.Of(
        DrErrorKind.Remote, node, Running(command), $"it reported no result: {Back(code, text)}",
        "The state of the repository is unknown. The message is from pgBackRest.");

    /// <error>The new backup could not be verified in the repository.</error>
    public static DrException BackupUnproven(string node, string found) => DrException.Of(
        DrErrorKind.InvalidData, node, "Checking the new backup", found,
        "Do not rely on this backup. Check pgbackrest info and take another one.");

    /// <error>The backup is complete, but the database has pages with wrong checksums.</error>
    public static DrException BackupHasPageErrors(string node, string label, IReadOnlyList<string> files)
    {
        var named = files.Count > 0 ? NameList.Of(files, most: 10) : "the database's files";
        return DrException.Of(
            DrErrorKind.InvalidData, node, $"Taking the backup {label}",
            $"the backup is complete, but page checksums are wrong in {named}",
            "The database itself is damaged there, and so is the backup. Nothing was expired: "
                + "older sets without page errors are still there, and recoveries start from them. "
                + "Check the storage, and repair those relations.");
    }

    /// <error>The backup has ended, but it lacks the file of a table or an index.</error>
    public static DrException BackupLacksFiles(string node, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.InvalidData, node, $"Taking the backup {set.Label}",
        $"the set {SetDamage.Describe(set)}, which the server that was read has lost",
        "Nothing was expired, and recoveries start from an older set. Get-DrScenario names the table and the repair.");

    /// <error>The backup is complete, but expiring old sets failed.</error>
    public static DrException ExpireFailed(string node, NodeCommand command, string label, DrException failure) =>
        DrException.Of(
            DrErrorKind.Remote, node, Running(command),
            $"the new set {label} is complete, but expiring old sets failed: {failure.Message}",
            "The new set can be used. The repository keeps more sets than the retention requires "
                + "until Remove-PgBackRestBackup succeeds without a label.",
            failure);

    /// <error>pgBackRest was denied access to a path.</error>
    private static DrException FileAccessRefused(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Permission, node, Running(command), Back(code, text),
            $"Give {command.User ?? "the user that runs pgBackRest"} access to that path. "
                + "If root once wrote to a repository, some of its files belong to root.");

    /// <error>pgBackRest on the node does not recognize the version of PostgreSQL.</error>
    private static DrException PgBackRestTooOld(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Remote, node, Running(command), Back(code, text),
            $"Upgrade pgBackRest on {node}: it does not recognize this version of PostgreSQL. "
                + "Install the same version on all PostgreSQL nodes and repository hosts.");

    /// <error>pgBackRest found no primary.</error>
    private static DrException NotOnPrimary(string node, NodeCommand command, int code, string text) => DrException.Of(
        DrErrorKind.Precondition, node, Running(command), Back(code, text),
        "pgBackRest finds no primary there: PostgreSQL is not running, it is in recovery, or the primary has just "
            + "changed. Retry the command: it looks up the primary again.");

    /// <error>pgBackRest rejects its configuration.</error>
    private static DrException ConfigurationRefused(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Precondition, node, Running(command), Back(code, text),
            "Correct pgBackRest's configuration on the node. "
                + "It needs a section with the stanza's name from the topology, and pg1-path in it.");

    /// <error>pgBackRest reports that the stanza belongs to another database or version.</error>
    private static DrException StanzaMismatch(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Precondition, node, Running(command), Back(code, text),
            "The stanza belongs to another database cluster or version. After a major upgrade, "
                + "run pgbackrest stanza-upgrade. Otherwise correct the stanza or the repository.");

    /// <error>pgBackRest cannot reach the repository host or the object store.</error>
    private static DrException RepositoryUnreachable(string node, NodeCommand command, int code, string text) =>
        DrException.Of(DrErrorKind.Unreachable, node, Running(command), Back(code, text), CheckConnection);

    /// <error>The object store rejects pgBackRest's keys.</error>
    private static DrException RepositoryRefused(string node, NodeCommand command, int code, string text) =>
        DrException.Of(DrErrorKind.Authentication, node, Running(command), Back(code, text), CheckKeys);

    /// <error>pgBackRest's TLS connection to the repository failed.</error>
    private static DrException RepositoryTlsFailed(string node, NodeCommand command, int code, string text) =>
        DrException.Of(DrErrorKind.Remote, node, Running(command), Back(code, text), CheckCertificates);

    /// <error>pgBackRest cannot connect to PostgreSQL.</error>
    private static DrException DatabaseNotReached(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Unreachable, node, Running(command), Back(code, text),
            "Check that PostgreSQL is running there, "
            + "and check pg1-port and pg1-socket-path in pgBackRest's configuration.");

    /// <error>pgbackrest stop is in effect on the node.</error>
    private static DrException StanzaStopped(string node, NodeCommand command, int code, string text) => DrException.Of(
        DrErrorKind.Precondition, node, Running(command), Back(code, text),
        "Somebody ran pgbackrest stop there. When it no longer needs to be stopped, run pgbackrest start.");

    /// <error>pgBackRest was stopped on the node.</error>
    private static DrException BackRestTerminated(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Remote, node, Running(command),
            text.Length > 0 ? Back(code, text) : $"[{code:000}] it was terminated by a signal",
            "Somebody stopped it on the node with pgbackrest stop or kill. "
                + "There is no new set: take the backup again.");

    /// <error>WAL did not reach the repository in time.</error>
    private static DrException ArchiveTimedOut(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Timeout, node, Running(command), Back(code, text),
            "WAL is not reaching the repository, so no backup can complete. "
                + "Check pg_stat_archiver, and archive-push in PostgreSQL's log.");

    /// <error>pgBackRest reports that WAL archiving is not set up.</error>
    private static DrException ArchivingDisabled(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Precondition, node, Running(command), Back(code, text),
            "Set archive_mode and archive_command, and restart PostgreSQL. Enable-PgWalArchiving -Restart does both.")
        .Advising(RepairCmdlets.EnableArchiving);

    /// <error>The passphrase in pgBackRest's configuration does not open the repository.</error>
    private static DrException CipherPassRefused(string node, NodeCommand command, int code, string text) =>
        DrException.Of(DrErrorKind.Authentication, node, Running(command), Back(code, text), CheckPassphrase);

    /// <error>pgBackRest ended with an error that has no id of its own.</error>
    private static DrException PgBackRestFailed(string node, NodeCommand command, int code, string text) =>
        DrException.Of(
            DrErrorKind.Remote, node, Running(command), Back(code, text),
            text switch
            {
                _ when IsNotGranted(text) => CheckGrant,
                _ when BackupLabel.IsRefusedIn(text) => CheckLabels,
                _ => "The message is from pgBackRest. Its log on the node has more details, by default in "
                    + "/var/log/pgbackrest.",
            });

    /// <error>pgBackRest cannot connect from one host to a PostgreSQL host, over TLS or SSH.</error>
    public static DrException ServerConnectionFailed(string node, string tried, string text) =>
        DrException.Of(DrErrorKind.Precondition, node, tried, Printable(text), ConnectionRemedy(text));

    /// <summary>What cures pgBackRest's warning that it cannot use a server.</summary>
    public static string ConnectionRemedy(string text) => text switch
    {
        _ when IsNotGranted(text) => CheckGrant,
        _ when IsOfHostKey(text) => CheckHostKey,
        _ when IsOfTls(text) || Has(text, "CryptoError") || Has(text, "TLS error") =>
            "pgN-host must be a name in the server's certificate. Also check the CA and the dates of the certificates "
            + "on both hosts, and restart pgBackRest's server after a change.",
        _ when Has(text, "HostConnectError") =>
            "On the PostgreSQL host, enable and start the unit that runs pgbackrest server. If it is running, check "
            + "pgN-host, tls-server-address and the firewall (port 8432 by default).",
        _ when Has(text, "for greeting key") => "Install the same version of pgBackRest on both hosts.",
        _ when Has(text, "raised from remote") =>
            "Check pgN-path, pgN-port and pgN-socket-path, and pgBackRest's configuration on the PostgreSQL host.",
        _ => "Over SSH, pgBackRest's user must log in as pgN-host-user without a prompt, and that login must print "
            + "nothing. For TLS, set pgN-host-type and the certificates. Also check the firewall.",
    };

    private static string Running(NodeCommand command) =>
        $"Running {command.Name}{(command.User is null ? "" : $" as {command.User}")}";

    private static string Back(int code, string text) =>
        $"[{code:000}] {(text.Length > 0 ? Printable(text).TrimEnd().TrimEnd('.') : "no message")}";

    private static string Named(int? repository) => repository is { } key ? $"repository {key}" : "the repository";
}
