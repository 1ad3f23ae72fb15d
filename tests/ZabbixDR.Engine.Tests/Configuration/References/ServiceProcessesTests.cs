using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Tests.Configuration.References;

public sealed class ServiceProcessesTests
{
    [Fact]
    public void A_process_names_its_program_settings_and_log_folder_but_not_etcds_own_folders()
    {
        var unit = Assert.Single(ServiceProcesses.Parse([
            "unit etcd.service", "user 100 etcd", "group 61200 dynamic", "program /opt/etcd/etcd",
            "setting --config-file=/opt/etcd.yml", "writes /srv/log/etcd.log", "writes /data/member/snap/db",
            "reads /data/member/wal", "library /opt/old.so (deleted)",
        ]));

        Assert.Equal(
            ["Loaded /opt/etcd/etcd", "Setting /opt/etcd.yml", "Output /srv/log"],
            unit.Mentions.Select(one => $"{one.Use} {one.Path}"));
        Assert.Equal("user etcd (100)", $"{Assert.Single(unit.Accounts)}");
    }
}
