namespace ZabbixDR.Lab;

/// <summary>A documented option of one of the deployment's programs.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="ApplyAsync">Sets it on a lab whose primary is its first server.</param>
internal sealed record ChaosSetting(string Name, Func<TwoSiteLab, Task> ApplyAsync)
{
    public static IReadOnlyList<ChaosSetting> All { get; } =
    [
        Dynamic("synchronous_mode=false"),
        Dynamic("synchronous_mode=quorum"),
        Dynamic("synchronous_mode_strict=true"),
        Dynamic("failsafe_mode=true"),
        Dynamic("check_timeline=true"),
        Dynamic("maximum_lag_on_failover=33554432"),
        Dynamic("postgresql.parameters.synchronous_commit=local"),
        Dynamic("postgresql.parameters.synchronous_commit=remote_write"),
        Dynamic("postgresql.parameters.wal_sender_timeout=10s"),
        Dynamic("postgresql.use_pg_rewind=false"),
        Dynamic("postgresql.use_slots=false"),
        Tag("nofailover: true"),
        Tag("failover_priority: 0"),
        Tag("nosync: true"),
        new("paused", lab => lab.ExecCheckedAsync(Primary(lab), "patronictl", "pause", "--wait")),
        new("ALTER ROLE ALL SET synchronous_commit=off", lab =>
            lab.QueryAsync(Primary(lab), "postgres", "ALTER ROLE ALL SET synchronous_commit = off")),
        new("pgBackRest process-max=1", lab => Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole).Select(host =>
            lab.ExecCheckedAsync(
                host.Name, "sed", "-i", "s/^process-max=.*/process-max=1/", "/etc/pgbackrest/pgbackrest.conf")))),
        new("Zabbix ha_set_failover_delay=20s", lab =>
            lab.QueryAsync(Primary(lab), "zabbix", ZabbixDatabase.SetFailoverDelay("20s"))),
        new("etcd pre-vote=false at site A", lab => lab.ExecCheckedAsync(MemberAtSiteA(lab).Name, "sh", "-ec", """
            case $0 in *.yml) echo 'pre-vote: false' ;; *) echo ETCD_PRE_VOTE=false ;; esac >>"$0"
            systemctl restart etcd
            """, lab.HostPaths.EtcdFile)),
        new("etcd's leader at site A", lab => lab.ExecCheckedAsync(MemberAtSiteA(lab).Name, "sh", "-ec", """
            id=$(etcdctl member list | sed -n "s/^\([0-9a-f]*\), started, $0[,.].*/\1/p")
            etcdctl move-leader "$id"
            """, lab.Plan.EtcdName(MemberAtSiteA(lab)))),
    ];

    /// <summary>Synchronous replication without Patroni's mode for it. No seed draws it.</summary>
    public static ChaosSetting[] ByHand { get; } =
        [Dynamic("synchronous_mode=false"), Dynamic("postgresql.parameters.synchronous_standby_names='*'")];

    private static string Primary(TwoSiteLab lab) => lab.Plan.FirstServer.Name;

    private static LabHost MemberAtSiteA(TwoSiteLab lab) =>
        lab.Plan.WithRole(LabPlan.EtcdRole).First(host => host.Site == "A");

    private static ChaosSetting Dynamic(string setting) => new(
        setting, lab => lab.ExecCheckedAsync(Primary(lab), "patronictl", "edit-config", "--force", "--set", setting));

    private static ChaosSetting Tag(string tag) => new($"{tag} at the other site", lab => lab.ExecCheckedAsync(
        lab.Plan.WithRole(LabPlan.PostgresRole).First(host => host.Site != lab.Plan.FirstServer.Site).Name,
        "sh",
        "-ec",
        $"sed -i --follow-symlinks 's/^tags:.*/tags: {{{tag}}}/' {lab.HostPaths.PatroniFile}; "
            + "systemctl reload patroni"));
}
