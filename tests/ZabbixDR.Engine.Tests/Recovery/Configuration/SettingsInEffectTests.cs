using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class SettingsInEffectTests
{
    [Theory]
    [InlineData("KernelSettings", "# only a comment\n\n; and another\n", true)]
    [InlineData("KernelSettings", " kernel.ostype =  Linux \nkernel/ostype=Linux", true)]
    [InlineData("KernelSettings", "kernel.ostype = Linux\nkernel.pid_max = 1\n", false)]
    [InlineData("KernelSettings", "kernel.no_such_key =\n", false)]
    [InlineData("KernelSettings", "net.ipv4.conf.*.rp_filter = 0\n", false)]
    [InlineData("KernelSettings", "-kernel.pid_max = 1\n", false)]
    [InlineData("Certificates", "-----BEGIN CERTIFICATE-----\n", false)]
    [InlineData("DeviceRules", "", false)]
    public async Task A_setting_is_left_out_only_if_the_host_is_known_to_have_it(string kind, string text, bool hasIt)
    {
        var (file, script) = (Path.GetTempFileName(), NodeScript.Read("apply-settings.sh"));
        await File.WriteAllTextAsync(file, text);
        await using var node = LocalNode.Here();
        var compare = new ObservingCommand("sh", "-c", script, "sh", "in-effect", kind, file);

        var result = await node.RunAsync(compare with { AcceptedExitCodes = [0, 1] }, default);

        File.Delete(file);
        Assert.Equal(hasIt, result.ExitCode == 0);
    }
}
