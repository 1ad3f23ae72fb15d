namespace ZabbixDR.Lab.Tests;

/// <summary>The tablespace "small", on a file system of its own on each server. Reset the lab afterwards.</summary>
internal sealed class SmallTablespace(TwoSiteLab lab, string leader)
{
    public const string MountPoint = "/mnt/small";

    public string Standby => lab.Hosts.First(host => host.Has("postgres") && host.Name != leader).Name;

    /// <summary>Creates it, and moves history_uint and its index there.</summary>
    public async Task CreateAsync()
    {
        const string Mount = $"mkdir {MountPoint}; mount -t tmpfs -o size=300m,mode=755 small {MountPoint}; "
            + $"install -d -m 700 -o postgres {MountPoint}/space";
        foreach (var host in lab.Hosts.Where(host => host.Has("postgres")))
        {
            await lab.ExecCheckedAsync(host.Name, "sh", "-ec", Mount);
        }

        var table = $"{lab.Plan.Generation.ZabbixSchema}.history_uint";
        await lab.QueryAsync(leader, "zabbix", $"CREATE TABLESPACE small LOCATION '{MountPoint}/space'");

        // TimescaleDB creates each chunk as the table's owner, and refuses a tablespace that the owner cannot use.
        if (lab.Plan.Generation.IsReference)
        {
            await lab.QueryAsync(leader, "zabbix", "GRANT CREATE ON TABLESPACE small TO zabbix");
        }

        await lab.QueryAsync(leader, "zabbix", $"ALTER TABLE {table} SET TABLESPACE small");
        await lab.QueryAsync(leader, "zabbix", $"ALTER INDEX {table}_pkey SET TABLESPACE small");
    }

    /// <summary>Resizes the file system of a host, so that so many MiB are free.</summary>
    public Task LeaveAsync(string host, int free) => lab.ExecCheckedAsync(
        host, "sh", "-ec",
        $"mount -o remount,size=$(($(df -m --output=used {MountPoint} | tail -n 1) + {free}))m {MountPoint}");
}
