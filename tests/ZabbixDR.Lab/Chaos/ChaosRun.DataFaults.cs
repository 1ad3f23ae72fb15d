namespace ZabbixDR.Lab;

/// <summary>Causes the faults of a server's data. On a cluster, they meet the primary.</summary>
internal sealed partial class ChaosRun
{
    private readonly NamedLosses _losses = new();

    private bool IsCluster => !lab.Plan.Generation.IsSingle;

    /// <summary>Causes a fault by hand on a cluster, and follows the advice.</summary>
    private async Task RunAsync(DataFault fault)
    {
        var frozen = new FrozenRows(lab, "zabbix");
        await frozen.CreateAsync(cancellation);
        (await shell.TypeAsync($"Enable-PgWalArchiving; {BackUp}")).OrThrow();
        await using var rows = await ConfirmedRows.BeginAsync(lab, TimeSpan.FromSeconds(0.3));
        var witness = new ChaosWitness(lab, rows, cancellation);
        await OnServerAsync("patronictl pause --wait");
        await CauseAsync(fault, rows);

        // Patroni ends if the database is another one than etcd names.
        await OnServerAsync(fault == DataFault.DumpInNewInstance ? "patronictl resume" : "patronictl resume --wait");

        // The next promotion wants the timeline that the test copy has taken.
        if (fault == DataFault.TestRestore) await OnServerAsync("await patronictl switchover --force");
        if (await FollowEachNextAsync(rows, witness, () => Task.CompletedTask))
            await VerifyDataAsync(rows, frozen, witness);
    }

    private async Task CauseAsync(DataFault fault, ConfirmedRows rows)
    {
        await GrowAsync(rows);
        _losses.Shared = rows.Count;
        _hasDamagedBackup |= fault is DataFault.DamagedPage or DataFault.TableFileLost;
        await (fault >= DataFault.RevertedSnapshot ? CauseByHandAsync(fault, rows) : CauseByAccidentAsync(fault, rows));
        say($"{fault}: {rows.Count} rows are confirmed, at least {_losses.Archived} of them are archived.");
    }

    private async Task CauseByAccidentAsync(DataFault fault, ConfirmedRows rows)
    {
        await ArchiveAsync(rows);
        await GrowAsync(rows);
        _losses.IsWalLost = fault == DataFault.WalVolumeLost
            || (fault == DataFault.DataDiskLost && !_layout!.IsWalLinked);
        await (fault switch
        {
            DataFault.DataDiskLost => OnServerAsync("lose_data_disk"),
            DataFault.WalVolumeLost => OnServerAsync("lose_wal_volume"),
            DataFault.DamagedPage => OnServerAsync("damage_page"),
            DataFault.TableFileLost => OnServerAsync("lose_table_file"),
            DataFault.ControlFileDamaged => OnServerAsync("damage_control_file"),
            DataFault.CommitLogLost => OnServerAsync("lose_commit_log"),
            _ => lab.KillAsync(Server, cancellation),
        });
    }

    // The writer waits while the person works. So each confirmed row still exists somewhere, and only advice loses it.
    private async Task CauseByHandAsync(DataFault fault, ConfirmedRows rows)
    {
        if (fault is DataFault.RevertedSnapshot or DataFault.DumpInNewInstance)
        {
            await OnServerAsync(fault == DataFault.RevertedSnapshot ? "take_snapshot" : "take_dump");
            await ArchiveAsync(rows);
            await GrowAsync(rows);
        }

        await rows.HoldAsync(async () =>
        {
            await OnServerAsync("sql checkpoint");
            await ArchiveAsync(rows);
            await (fault switch
            {
                DataFault.RevertedSnapshot => OnServerAsync("revert_to_snapshot"),
                DataFault.ResetWal => OnServerAsync("reset_wal"),
                DataFault.TestRestore => OnServerAsync("restore_test_copy"),
                DataFault.DumpInNewInstance => OnServerAsync("load_dump_into_new_instance"),
                DataFault.OldHostReturns => OnServerAsync("keep_old_host; recover_by_hand; boot_old_host"),
                _ => IsCluster ? OnServerAsync("recover_by_hand") : FinishRunByHandAsync(),
            });
        });

        // A cluster's commits may wait for a standby that no longer follows.
        if (!IsCluster) await GrowAsync(rows);
    }

    private async Task FinishRunByHandAsync()
    {
        await OnServerAsync("break_backups");
        var failed = await shell.TypeAsync("Restore-PgPointInTime -Latest -InPlace");
        if (!failed.Error.Contains("Permission denied", StringComparison.Ordinal))
            throw new LabException($"the restore has not failed at its unreadable files: {failed.Error}");
        await OnServerAsync("repair_backups; finish_recovery_by_hand");
        var zabbix = FaultTable.HostOf(HostRole.ActiveZabbix, lab.Plan);
        await FaultScript.OfData(lab).CallAsync(zabbix, "remove_blocks; start zabbix-server", null, cancellation);
    }

    private async Task ArchiveAsync(ConfirmedRows rows)
    {
        var confirmed = rows.Count;
        await FaultScript.OfData(lab).ArchiveWalAsync(Server, cancellation);
        _losses.Archived = confirmed;
    }

    private static async Task GrowAsync(ConfirmedRows rows)
    {
        if (!await rows.GrowsAsync(s_slack)) throw new LabException("the server confirms no row");
    }
}
