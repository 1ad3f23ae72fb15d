using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Configuration;

public sealed class SystemSettingTests
{
    [Theory]
    [InlineData("/etc/sysctl.conf", "sysctl --system")]
    [InlineData("/etc/sysctl.d/90-vip.conf", "sysctl --system")]
    [InlineData("/etc/sysctl.d/README.sysctl", null)]
    [InlineData("/etc/tmpfiles.d/patroni.conf", "systemd-tmpfiles --create /etc/tmpfiles.d/patroni.conf")]
    [InlineData("/usr/local/share/ca-certificates/ours/ca.crt", "update-ca-certificates")]
    [InlineData("/etc/pki/ca-trust/source/anchors/ca.pem", "update-ca-trust extract")]
    [InlineData("/etc/locale.gen", "locale-gen --keep-existing")]
    [InlineData("/etc/patroni/config.yml", null)]
    public void A_restored_file_has_the_command_that_puts_it_into_effect(string path, string? command) =>
        Assert.Equal(command, SystemSetting.Of([path]).SingleOrDefault()?.Command);

    [Fact]
    public void Modules_and_the_firewall_come_before_the_kernel_settings_that_they_bring()
    {
        var settings = SystemSetting.Of(
            ["/etc/sysctl.conf", "/etc/udev/rules.d/60-watchdog.rules", "/etc/modules-load.d/softdog.conf"],
            ["haproxy.service", "firewalld.service"]);

        Assert.Equal(["kernel modules", "udev rules", "firewall", "kernel settings"], settings.Select(one => one.Name));
    }
}
