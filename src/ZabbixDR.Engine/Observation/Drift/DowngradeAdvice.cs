namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>The advice for a return to a backup set of another major version of PostgreSQL.</summary>
internal static class DowngradeAdvice
{
    /// <summary>The advice. Without the unit of a single server, it is that for a cluster.</summary>
    public static string To(PgBackRestBackup set, string? unit, int? version)
    {
        // A second instance would take the port at the next boot. The unit of the set's own version is still needed.
        var stop = unit switch
        {
            null => "Stop Zabbix, Patroni and etcd on all nodes.",
            _ when $"{version}" == set.DatabaseVersion => $"Stop PostgreSQL: {Systemctl("stop", unit)}",
            _ => $"Stop PostgreSQL, and keep it from starting at boot: {Systemctl("mask", "--now", unit)}",
        };
        var call = new CmdletCall("Restore-DrCluster").With("Immediate", true).With("BackupSet", set.Label);
        return $"To go back to the end of {set.Label}, and lose what was written since:"
            + $"\n  Install PostgreSQL {set.DatabaseVersion} on each database host, if it was removed."
            + $"\n  {stop}"
            + $"\n  In the topology file, set postgres.version to {set.DatabaseVersion}. Do the same in the unit and "
            + "the directories, if it names them. Connect again."
            + $"\n  Run {call}.";
    }

    private static string Systemctl(params string[] arguments) => ShellQuoting.Quote(["systemctl", .. arguments]);
}
