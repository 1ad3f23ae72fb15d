namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>The advice for a return to a backup set of another major version of PostgreSQL.</summary>
internal static class WayBack
{
    public static string To(PgBackRestBackup set, bool hasPatroni)
    {
        // A second instance would take the port at the next boot.
        var stop = hasPatroni
            ? "Stop Zabbix, Patroni and etcd on all nodes."
            : "Stop PostgreSQL, and keep it from starting at boot: systemctl mask --now UNIT";
        var call = new CmdletCall("Restore-DrCluster").With("Immediate", true).With("BackupSet", set.Label);
        return $"To go back to the end of {set.Label}, and lose what was written since:"
            + $"\n  Install PostgreSQL {set.DatabaseVersion} on each database host, if it was removed."
            + $"\n  {stop}"
            + $"\n  In the topology file, set postgres.version to {set.DatabaseVersion}. Do the same in the unit and "
            + "the directories, if it names them. Connect again."
            + $"\n  Run {call}.";
    }
}
