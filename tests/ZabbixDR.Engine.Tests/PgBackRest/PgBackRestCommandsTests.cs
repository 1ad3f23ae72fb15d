using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.PgBackRest;

public sealed class PgBackRestCommandsTests
{
    private const string Logging = "--log-level-console=detail --log-level-stderr=off --log-timestamp";
    private const string Resets = "--reset-db-include --reset-db-exclude --reset-recovery-option";

    private static readonly RestoreCommands s_restores = new(new("zabbix-cluster", "postgres", null));

    private static readonly RestoreOptions s_latest = new(
        DrillSamples.Set("20260314-010203F", DateTimeOffset.UnixEpoch) with { Repository = 2, Timeline = 1 },
        RecoveryTarget.Latest,
        Timeline: 1,
        "/data");

    [Theory]
    [InlineData(
        PgBackRestBackupType.Full,
        null,
        "pgbackrest --stanza=zabbix-cluster --type=full --log-level-console=detail --log-level-stderr=off "
            + "--log-timestamp backup")]
    [InlineData(
        PgBackRestBackupType.Incr,
        2,
        "pgbackrest --stanza=zabbix-cluster --repo=2 --type=incr --log-level-console=detail --log-level-stderr=off "
            + "--log-timestamp backup")]
    public void A_backup_runs_as_the_owner_within_its_limit(PgBackRestBackupType type, int? repository, string line)
    {
        var command = new PgBackRestCommands("zabbix-cluster", "postgres", null).Backup(
            new BackupRequest(type, repository, TimeSpan.FromHours(3)));

        Assert.Equal((line, "postgres", TimeSpan.FromHours(3)), (command.ToString(), command.User, command.TimeLimit));
    }

    [Theory]
    [InlineData(
        RecoveryTargetKind.Time, "2026-03-14 02:40:00.000000+00", false,
        "--type=time '--target=2026-03-14 02:40:00.000000+00' --target-action=promote")]
    [InlineData(
        RecoveryTargetKind.Lsn, "0/1F000028", true,
        "--type=lsn --target=0/1F000028 --target-exclusive --target-action=promote")]
    [InlineData(
        RecoveryTargetKind.Xid, "48112", true, "--type=xid --target=48112 --target-exclusive --target-action=promote")]
    [InlineData(
        RecoveryTargetKind.Name, "before it's late", false,
        "--type=name '--target=before it'\\'''\\''s late' --target-action=promote")]
    [InlineData(RecoveryTargetKind.Name, @"C:\new", false, @"--type=name '--target=C:\\new' --target-action=promote")]
    [InlineData(RecoveryTargetKind.Immediate, null, false, "--type=immediate --target-action=promote")]
    [InlineData(RecoveryTargetKind.Latest, null, false, "--type=default")]
    public void A_restore_names_set_target_and_timeline(
        RecoveryTargetKind kind, string? value, bool exclusive, string options)
    {
        var command = s_restores.Restore(s_latest with { Target = new(kind, value, exclusive), Timeline = 3 });

        Assert.Equal(
            "pgbackrest --stanza=zabbix-cluster --pg1-path=/data --repo=2 --set=20260314-010203F "
                + $"{options}{(kind == RecoveryTargetKind.Immediate ? "" : " --target-timeline=3")} --delta "
                + "--reset-db-include --reset-db-exclude --reset-recovery-option --archive-mode=preserve "
                + "--log-level-console=detail --log-level-stderr=off --log-timestamp restore",
            ZabbixDR.Engine.Nodes.ShellQuoting.Quote(command));
    }

    [Theory]
    [InlineData(false, "--no-delta ", "")]
    [InlineData(true, "", "--delta --force ")]
    public void A_restore_beside_the_service_takes_no_path_from_the_configuration_and_needs_no_history(
        bool keepsFiles, string before, string after)
    {
        var options = s_latest with
        {
            DataDirectory = "/scratch/data",
            Scratch = new("/scratch"),
            Processes = 4,
            KeepsFiles = keepsFiles,
        };

        Assert.Equal(
            "pgbackrest --stanza=zabbix-cluster --pg1-path=/scratch/data --repo=2 --set=20260314-010203F "
                + $"--type=default --target-timeline=current {Resets} {Logging} --spool-path=/scratch/data/spool "
                + $"--no-link-all --reset-link-map {before}--reset-pg1-host --lock-path=/scratch/lock "
                + "--log-level-file=off --tablespace-map-all=/scratch/tablespaces --reset-tablespace-map "
                + $"--archive-mode=off --process-max=4 {after}restore",
            string.Join(' ', s_restores.Restore(options)));
    }

    [Fact]
    public void A_copy_for_the_service_keeps_archiving_and_leaves_the_spool_and_the_links_alone() => Assert.EndsWith(
        $"--delta {Resets} --archive-mode=preserve {Logging} --spool-path=/data/spool --no-link-all --reset-link-map "
            + "restore",
        string.Join(' ', s_restores.Restore(s_latest with { IsCopy = true })),
        StringComparison.Ordinal);

    [Fact]
    public void A_set_with_page_errors_is_restored_to_its_end() => Assert.Equal(
        ["env", "PGBACKREST_CHECKSUM_PAGE_ERROR=n", .. s_restores.Restore(s_latest)],
        s_restores.Restore(s_latest with { Set = s_latest.Set with { HasPageErrors = true } }));

    [Fact]
    public void A_copy_fetches_WAL_with_its_own_lock_and_only_the_script_may_prefetch()
    {
        const string Quiet = "pgbackrest --stanza=zabbix-cluster --log-level-console=off --log-level-stderr=warn";
        const string Rest =
            "--repo=2 --pg1-path=/data --reset-pg1-host --lock-path=/lock --log-level-file=off archive-get";

        Assert.Equal(
            $"{Quiet} --no-archive-async {Rest}", string.Join(' ', s_restores.FetchWords(2, "/data", "/lock")));
        Assert.Equal(
            $"sh /run/fetch-wal.sh {Quiet} {Rest}",
            string.Join(' ', s_restores.PrefetchWords(2, "/run", "/data", "/lock")));
    }

    // pgBackRest refuses an option that is given twice.
    [Fact]
    public void A_manifest_is_read_with_the_configuration_file_named_once() => Assert.Single(
        new PgBackRestCommands("zabbix-cluster", "postgres", "/etc/own.conf").ReadManifest(1, "label").Arguments,
        "--config=/etc/own.conf");

    [Fact]
    public void A_backup_after_which_nothing_is_to_expire_says_so() =>
        Assert.Contains(
            "--no-expire-auto",
            new PgBackRestCommands("zabbix-cluster", "postgres", null).Backup(
                new BackupRequest(PgBackRestBackupType.Full, 1, TimeSpan.FromHours(3)) { KeepsAll = true }).Arguments);

    [Fact]
    public void A_backup_of_a_run_is_annotated_with_it() =>
        Assert.Contains(
            "--annotation=zabbixdr-run=20260314T010203Z-ab12",
            new PgBackRestCommands("zabbix-cluster", "postgres", null).Backup(
                new BackupRequest(PgBackRestBackupType.Full, 1, TimeSpan.FromHours(3))
                {
                    Run = "20260314T010203Z-ab12",
                }).Arguments);

    [Fact]
    public void Reading_is_bounded_on_the_node_itself_too()
    {
        var command = new PgBackRestCommands("zabbix-cluster", "postgres", null).Info(null);

        Assert.Contains("--io-timeout=5", command.Arguments);
        Assert.Equal(TimeSpan.FromSeconds(60), command.TimeLimit);
    }
}
