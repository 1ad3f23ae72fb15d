namespace ZabbixDR.Lab.Tests;

/// <summary>A chain that can end with the loss of the database host.</summary>
public abstract class SingleServerRebuildChain(LabFixture fixture) : SingleServerChain(fixture)
{
    /// <summary>
    /// Loses the database host and the operator's folder. Then rebuilds from the repository and the key alone. The
    /// topology must have configuration.inRepository, and its key in a file.
    /// </summary>
    /// <param name="atNewAddress">Whether the new host has another address.</param>
    protected async Task RebuildOnNewHostAsync(bool atNewAddress = false)
    {
        Run("Backup-DrConfiguration");
        var key = Path.Combine(Lab.OperatorFolder, "rebuild.key");
        var topology = Assert.Single(Run($"Get-DrTopology {TopologyFile}").As<DrTopology>());
        File.Copy(topology.Configuration!.Key!.Name, key, overwrite: true);
        var (archived, enabled) = (await ArchiveWalAsync(), await ShellAsync($"systemctl is-enabled {Unit}"));
        var database = await QueryAsync("SELECT system_identifier FROM pg_control_system()");

        await Lab.KillAsync(Host);
        var folder = Path.GetDirectoryName(TopologyFile)!;
        Directory.Delete(folder, recursive: true);
        var change = atNewAddress ? await Lab.ReplaceAtNewAddressAsync(Host) : null;
        await (change is null ? Lab.ReplaceAsync(Host) : Task.CompletedTask);
        Run($"Restore-DrManagementHost {folder} {Lab.Plan.FirstServer.Address} {topology.PgBackRest!.Repository.Path} "
            + $"-Key file:{key} -User zabbixdr -IdentityFile {Lab.OperatorFolder}/id_ed25519 "
            + $"-KnownHostsFile {Lab.OperatorFolder}/known_hosts");
        Assert.Equal(File.ReadAllText(key).Trim(), File.ReadAllText(topology.Configuration.Key.Name));
        ConnectToNewHost(change);
        var runs = await RecoverAsync("Restore-DrCluster");

        Assert.Equal([DrRunStatus.Succeeded, DrRunStatus.Succeeded], runs.As<DrRun>().Select(run => run.Status));
        Assert.All(
            runs.Warnings.Concat(runs.As<DrRun>().SelectMany(run => run.ToDo)),
            text => Assert.DoesNotMatch("(?i)patroni|etcd", text));
        await RequireServiceAsync(lostAfter: archived);
        Assert.Equal(database, await QueryAsync("SELECT system_identifier FROM pg_control_system()"));
        Assert.Equal(enabled, await ShellAsync($"systemctl is-enabled {Unit}"));
        await RequireNoRecoverySettingAsync();
        var newest = Run("Get-PgBackRestBackup").As<PgBackRestBackup>().MaxBy(set => set.StoppedAt)!;
        Assert.Equal(runs.As<DrRun>()[^1].Id, newest.Annotations["zabbixdr-run"]);
        await ArchiveWalAsync();
    }

    /// <summary>Supplies the login and the new host key, and puts a new address into the topology file.</summary>
    protected void ConnectToNewHost(AddressChange? change = null)
    {
        foreach (var name in new[] { "id_ed25519", "known_hosts" })
        {
            var here = Path.Combine(Path.GetDirectoryName(TopologyFile)!, name);
            File.Copy(Path.Combine(Lab.OperatorFolder, name), here, overwrite: true);
        }

        ChangeTopology(text => change?.ApplyTo(text) ?? text);
    }

    /// <summary>Fails if archiving does not work.</summary>
    /// <returns>The number of rows that the archive has at least.</returns>
    protected async Task<int> ArchiveWalAsync()
    {
        var archived = Rows.Count;
        await FaultScript.OfData(Lab).ArchiveWalAsync(Host);
        return archived;
    }

    /// <summary>Runs pg_resetwal after a crash. The next segment has the next name, but does not continue.</summary>
    protected async Task ResetWalAsync()
    {
        await QueryAsync("CHECKPOINT");
        await ArchiveWalAsync();
        await CauseAsync("reset_wal");
    }

    /// <summary>Calls functions of the lab's faults/data.sh on the host.</summary>
    protected Task<string> CauseAsync(string functions) => FaultScript.OfData(Lab).CallAsync(Host, functions);

    protected async Task RequireNoRecoverySettingAsync() => Assert.Equal(
        "", await QueryAsync("SELECT name FROM pg_file_settings WHERE name ~ '^(recovery_target|restore_command)'"));

    protected Task<string> QueryAsync(string query) => Lab.QueryAsync(Host, "zabbix", query);

    /// <summary>Connects to the lab's own topology, turns archiving on, and takes the first backup.</summary>
    protected void BeginBackups()
    {
        ConnectToPrepared();
        Run("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza -SkipCheck; Enable-PgWalArchiving -Restart");
        Run("Invoke-PgBackRestBackup Full");
    }
}
