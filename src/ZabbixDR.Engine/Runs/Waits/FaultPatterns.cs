namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>The words in which the services of a deployment and systemd name a cause.</summary>
internal static partial class FaultPatterns
{
    public static FaultKind KindOf(string line) => line switch
    {
        _ when DiskFull().IsMatch(line) => FaultKind.DiskFull,
        _ when OfAnotherClient().IsMatch(line) => FaultKind.Unknown,
        _ when Certificate().IsMatch(line) => FaultKind.Certificate,
        _ when LoginRefused().IsMatch(line) => FaultKind.LoginRefused,
        _ when Passphrase().IsMatch(line) => FaultKind.Passphrase,
        _ when Program().IsMatch(line) => FaultKind.Program,
        _ when FileAccess().IsMatch(line) => FaultKind.FileAccess,
        _ when PortInUse().IsMatch(line) => FaultKind.PortInUse,
        _ when LockFile().IsMatch(line) => FaultKind.LockFile,
        _ when Configuration().IsMatch(line) => FaultKind.Configuration,
        _ when LimitReached().IsMatch(line) => FaultKind.LimitReached,
        _ when WalRemoved().IsMatch(line) => FaultKind.WalRemoved,
        _ when Diverged().IsMatch(line) => FaultKind.Diverged,
        _ when DataDamaged().IsMatch(line) || EtcdDataDamaged().IsMatch(line) => FaultKind.DataDamaged,
        _ when Connection().IsMatch(line) => FaultKind.Connection,

        // Each standby in a list of hosts is read-only. If another host has failed, that failure is the cause.
        _ when ReadOnly().IsMatch(line) => FaultKind.ReadOnly,
        _ => FaultKind.Unknown,
    };

    [GeneratedRegex("[Nn]o space left on device|[Dd]isk quota exceeded|database space exceeded")]
    private static partial Regex DiskFull();

    // A server also logs the failed logins of its clients. They say nothing about the server itself.
    [GeneratedRegex(
        "^(?!.*(connection to |not connect|login)).*FATAL:  "
        + @"(\w{5}: )?(\w+ authentication failed|no pg_hba|pg_hba.conf rejects|role |sorry, |remaining connection)"
        + "|could not accept SSL connection")]
    private static partial Regex OfAnotherClient();

    [GeneratedRegex(
        "certificate (has |is )?expired|certificate verify failed|(expired|bad) certificate|x509: |CERTIFICATE_"
        + "|could not load (server|root) certificate|private key file")]
    private static partial Regex Certificate();

    [GeneratedRegex(
        "authentication failed|no pg_hba.conf entry|pg_hba.conf rejects|no password supplied|not permitted to log in"
        + "|AuthFailed|permission denied to start WAL sender|must be superuser or replication|no such user"
        + "|FATAL: +role \".*\" does not exist|server login (has been )?fail")]
    private static partial Regex LoginRefused();

    // With a wrong passphrase, the padding fits by chance now and then. The result is then no valid info file.
    [GeneratedRegex("unable to load info file.*(CryptoError|outside of section)")]
    private static partial Regex Passphrase();

    [GeneratedRegex(
        @"Failed at step EXEC|to locate executable|command not found|: not found$|FileNotFoundError.*/bin/"
        + "|FileNotFoundError.*'(postgres|pg_\\w+)'|ModuleNotFoundError|ImportError|error while loading shared"
        + "|could not (access file|load library)|files are incompatible|version does not match|does not match.*version"
        + "|cannot be downgraded|invalid downgrade|unexpected control version|was not the same version"
        + "|calling pg_controldata: (FileNotFound|Permission)Error"
        + "|is needed by pg_ctl but was not found")]
    private static partial Regex Program();

    [GeneratedRegex(
        "invalid permissions|wrong ownership|(FATAL|PANIC|panic): .*: ([Pp]ermission denied|[Rr]ead-only file system)"
        + @"|\[13\] Permission denied|\[30\] Read-only file system")]
    private static partial Regex FileAccess();

    [GeneratedRegex("[Aa]ddress already in use")]
    private static partial Regex PortInUse();

    // utils/init/miscinit.c. A lock file that "already exists" belongs to a running process.
    [GeneratedRegex("""lock file ".*" is empty|bogus data in lock file""")]
    private static partial Regex LockFile();

    [GeneratedRegex(
        @"contains errors|could not load .*pg_(hba|ident)|yaml\.\w+\.\w+Error|ConfigParseError|invalid entry "
        + "|unknown parameter|wrong value of|cannot (open|load) config|flag provided but|failed to verify flags"
        + @"|invalid value .* for ETCD|ERROR: \[0(29|31|32|37)\](?!.*info file)"
        + @"|\[ALERT\].* parsing \["
        + "|unmet condition|failed condition check")]
    private static partial Regex Configuration();

    [GeneratedRegex(
        "too many clients already|remaining connection slots|too many connections for|exceeds max_wal_senders"
        + @"|no more connections allowed|please increase \w+ configuration parameter"
        + "|(FATAL|PANIC|panic): .*(: [Tt]oo many open files|could not map anonymous shared memory)")]
    private static partial Regex LimitReached();

    [GeneratedRegex(@"database is read-only|\[Z300\d\].*(session is read-only|hot standby mode|read-only transaction)")]
    private static partial Regex ReadOnly();

    [GeneratedRegex("requested WAL segment .* has already been removed")]
    private static partial Regex WalRemoved();

    [GeneratedRegex(
        "forked off|is not a child of this server|is not in this server's history|does not contain minimum recovery"
        + "|of the primary is behind recovery timeline|record with incorrect prev-link")]
    private static partial Regex Diverged();

    // From xlogrecovery.c, xlogutils.c, slru.c, relmapper.c, relcache.c, twophase.c and the redo functions. A missing
    // empty directory and the file of a slot are repaired in place, and pg_wal may be on a disk that is not mounted.
    // From PostgreSQL 19 on, slru.c names the file in the message, and the transaction in the detail.
    [GeneratedRegex(
        "(FATAL|PANIC): .*(invalid page in block|could not (read block|locate .*checkpoint)|control file|pg_control"
        + "|could not find redo location|relation mapping file|is not a valid data directory"
        + "|could not access status of transaction|could not open critical system index|references to invalid pages"
        + "|could not [a-z ]+ file \"pg_(xact|multixact|subtrans|commit_ts|serial)/"
        + "|could not (open|read) file \"(global|base)/[^\"]*\".*: (No such file|read \\d+ of|Input/output error)"
        + "|invalid (redo |checkpoint record|next transaction ID|max offset number|lp$)"
        + "|failed to add (new )?(tuple|item)|corrupted (page pointers|line pointer|item lengths|two-phase state))"
        + "|system ID is invalid")]
    private static partial Regex DataDamaged();

    // The panics of bbolt 1.3 and 1.4, and the fatal errors of etcd 3.4 to 3.6 while it loads its database, WAL and
    // snapshots. etcd 3.4 has the level C for them. The same messages also report what the host has refused.
    // bbolt maps its file into memory, so a truncated one causes a fault. PostgreSQL has two spaces after a level.
    [GeneratedRegex(
        "has already been bootstrapped|unexpected fault address"
        + "|^(?!.*((FATAL|PANIC):  |permission denied|read-only file|too many open|cannot allocate|already locked"
        + @"|conflicting environment)).*((FATAL|PANIC|panic):| C \|) .*"
        + "(invalid database|checksum error|version mismatch|file size too small|[Pp]age|pg[iI]d|bucket|zero-length"
        + "|inode overflow|leading element count|expected (branch|leaf) node|in bbolt"
        + "|crc mismatch|corrupt|snap|WAL|wal|[Bb]ackend|unmarshal|unexpected number of key|data inconsistency"
        + @"|\d\)? is out of range \[|recovery store|restore (KV|alarm|mvcc|v2))")]
    private static partial Regex EtcdDataDamaged();

    // libpq has other words for a broken connection with TLS than without (fe-secure-openssl.c, fe-secure.c).
    [GeneratedRegex(
        "[Cc]onnection refused|timed out|timeout|[Nn]o route to host|[Nn]etwork is unreachable"
        + "|could not translate host name|server closed the connection|no connection to the server"
        + "|could not (receive data from|send data to) server|connection not open|SSL SYSCALL error"
        + "|SSL connection has been closed")]
    private static partial Regex Connection();
}
