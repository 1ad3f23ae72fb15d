using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>The errors of planning a fresh etcd cluster, where nothing was changed yet, and those of its run.</summary>
internal static class EtcdFreshErrors
{
    private const string Planning = "Planning a fresh etcd cluster";
    private const string Looking = "Checking that only Patroni uses etcd";

    /// <error>-Fresh needs Patroni, and the topology has none.</error>
    public static DrException FreshNeedsPatroni(string topology) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Planning,
        $"{topology} has no Patroni. Only Patroni can write its keys into an empty etcd again",
        "Restore a snapshot: Restore-EtcdSnapshot -Path.");

    /// <error>etcd has keys that are not Patroni's. -Fresh would drop them.</error>
    public static DrException EtcdServesOthers(string place, string folder, string found) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Looking,
        $"{place} has keys outside {folder}: {found}",
        "Restore a snapshot instead, which has them: Restore-EtcdSnapshot -Path. "
            + "With -Accept OtherKeysLost the new cluster starts without them, and the old data is kept.");

    /// <error>It is unknown whether etcd had keys that are not Patroni's.</error>
    public static DrException EtcdKeysUnknown(string folder) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Looking,
        $"no member answers, and there is no snapshot, so it is unknown whether there were keys outside {folder}",
        "Specify a snapshot with -Path (Get-EtcdSnapshot). It also has the users, roles and passwords. "
            + "With -Force the new cluster gets only the users that the topology and Patroni name.");

    /// <error>-Fresh needs a snapshot with etcd's users and passwords.</error>
    public static DrException FreshNeedsSnapshot(string member) => DrException.Of(
        DrErrorKind.Precondition,
        member,
        Planning,
        "etcd answers, and there is no snapshot with its users, roles and passwords. etcd does not reveal passwords",
        "Take a snapshot: Save-EtcdSnapshot | Restore-EtcdSnapshot -Fresh.");

    /// <error>etcd's users, roles or passwords changed after the snapshot was taken.</error>
    public static DrException SnapshotUsersOld(EtcdSnapshotCheck snapshot, string member) => DrException.Of(
        DrErrorKind.Precondition,
        member,
        $"Comparing users and roles with those in {snapshot.Path}",
        "users, roles or a password were changed after the snapshot was taken",
        "Take a new one: Save-EtcdSnapshot | Restore-EtcdSnapshot -Fresh. "
            + "With -Accept OldUsers the cluster gets those of the snapshot.");

    /// <error>-Fresh without a snapshot needs etcd.password in the topology.</error>
    public static DrException FreshNeedsPassword(string user) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Planning,
        $"the password of {user} is needed to create its users, and etcd.password is not set in the topology",
        "Set it; or restore a snapshot: Restore-EtcdSnapshot -Path.");

    /// <error>-Fresh without a snapshot needs root as etcd.user in the topology.</error>
    public static DrException FreshNeedsRoot(string user) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Planning,
        $"without a snapshot its users are re-created. One of them must be root, and the topology logs in as {user}",
        "Specify a snapshot with -Path; or set root and its password in etcd.user and etcd.password for this run.");

    /// <error>Patroni's dynamic configuration is neither in etcd, on the node nor in a snapshot.</error>
    public static DrException PatroniConfigurationUnknown(string folder) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        "Looking for Patroni's dynamic configuration",
        $"it is neither in etcd ({folder}/config), "
            + "nor in patroni.dynamic.json on the future primary, nor in a snapshot",
        "Specify a snapshot that has it with -Path.");

    /// <error>Patroni's dynamic configuration changed after the plan was made.</error>
    public static DrException PatroniConfigurationChanged(ConfigurationToKeep? found) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Reading Patroni's dynamic configuration",
        found is null ? "no source has it any more" : $"{found.Source} has changed since the plan was made",
        "Do not resume the run: start a new one.");

    /// <error>Patroni's configuration has no password for its etcd user.</error>
    public static DrException PatroniPasswordMissing(string node, string file) => DrException.Of(
        DrErrorKind.NotFound,
        node,
        $"Reading the password of etcd's user in {file}",
        "there is none",
        "Add it, and continue with Resume-DrRun.");

    /// <error>The fresh etcd cluster has different users or roles than planned.</error>
    public static DrException EtcdGrantsDiffer(string member, string found, string wanted) => DrException.Of(
        DrErrorKind.InvalidData,
        member,
        "Comparing etcd's users and roles",
        $"they are {found}, and must be {wanted}",
        "Somebody may have changed them: see etcdctl user list and role list. "
            + "Patroni is still frozen. Correct them, and continue with Resume-DrRun.");

    /// <error>Patroni's dynamic configuration differs from its value before the run.</error>
    public static DrException PatroniConfigurationDiffers(string key, string found) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Comparing {key} with its value from before the run",
        found,
        "Patroni is running, and PostgreSQL accepts writes. "
            + $"If somebody has changed the configuration on purpose, "
            + $"abandon the run with {RunCommands.Abandon(null)}. "
            + "Otherwise correct it with patronictl edit-config, and continue with Resume-DrRun.");
}
