namespace ZabbixDR.Lab.Tests;

/// <summary>What the tests of etcd do alike on each generation of the lab.</summary>
internal static class EtcdOnLab
{
    /// <summary>A topology that reaches etcd through SSH, and names no certificate.</summary>
    public static string TopologyWithSshAlone(this LabFixture fixture) => fixture.TopologyWith(
        $"etcd:\n  via: {(fixture.Lab.Plan.Generation.IsReference ? "ssh" : "direct")}",
        "etcd:\n  via: ssh",
        "  caFile: etcd/ca.crt\n  certFile: etcd/client.crt\n  keyFile: etcd/client.key\n",
        "");

    /// <summary>etcd's users, as a run names them.</summary>
    public static string EtcdUsers(this TwoSiteLab lab) => lab.Plan.Generation.IsReference ? "patroni, root" : "root";

    /// <summary>Changes a setting in a member's file, for its next start.</summary>
    public static Task SetEtcdAsync(this TwoSiteLab lab, string member, string flag, string value)
    {
        var key = lab.Plan.Generation.IsReference ? $"{flag}: " : $"ETCD_{flag.Replace('-', '_').ToUpperInvariant()}=";
        return lab.ExecCheckedAsync(
            member, "sh", "-ec", "sed -i \"/^$1/d\" $0; echo \"$1$2\" >>$0", lab.HostPaths.EtcdFile, key, value);
    }

    /// <summary>
    /// Kills a member and deletes its data directory. Where that holds the administrator's snapshots too, they stay for
    /// other tests.
    /// </summary>
    public static Task DestroyEtcdAsync(this TwoSiteLab lab, string member) => lab.ExecCheckedAsync(
        member,
        "sh",
        "-c",
        "systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf $0/member*; [ -d $0/backup ] || rm -rf $0",
        lab.HostPaths.EtcdData);

    /// <summary>
    /// Without etcd and failsafe mode, Patroni restarts the primary as a standby. A restore of etcd that is planned
    /// during that restart is refused, so this waits until each server answers as a standby.
    /// The reference lab has failsafe mode, so its primary stays.
    /// </summary>
    public static Task WaitForDemotionAsync(this TwoSiteLab lab) => lab.Plan.Generation.IsReference
        ? Task.CompletedTask
        : Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole).Select(server => Wait.UntilAsync(
            $"{server.Name} to answer as a standby",
            TimeSpan.FromMinutes(2),
            async stop =>
            {
                var said = await lab.TryQueryAsync(server.Name, "postgres", "SELECT pg_is_in_recovery()", stop);
                return said.Output.Trim() == "t" ? null : $"{said.Output}{said.Error}";
            },
            default)));

    /// <summary>Whether etcd refuses a certificate that names none of its users. 3.4 has no `auth status`.</summary>
    public static async Task<bool> EtcdRequiresLoginAsync(this TwoSiteLab lab) =>
        (await lab.AsNoEtcdUserAsync("etcdctl get /")).Error.Contains("permission denied", StringComparison.Ordinal);

    /// <summary>Runs etcdctl with a certificate that names none of etcd's users.</summary>
    public static Task<CommandOutcome> AsNoEtcdUserAsync(this TwoSiteLab lab, string etcdctl) => lab.ExecAsync(
        "etcd-1", "sh", "-c", $"ETCDCTL_CERT=/etc/etcd/pki/server.crt ETCDCTL_KEY=/etc/etcd/pki/server.key {etcdctl}");
}
