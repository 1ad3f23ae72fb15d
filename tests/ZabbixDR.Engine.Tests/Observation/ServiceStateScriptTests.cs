using System.Globalization;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class ServiceStateScriptTests : IDisposable
{
    private const string Off = "PGOPTIONS=-c synchronous_commit=off";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-units-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("sh", "", null, "-")]
    [InlineData("sh", $"A=* \"{Off}\"", null, "off")]
    [InlineData("sh", $"\"{Off}\"", "# nothing", "off")]
    [InlineData("sh", "", $"  #{Off}", "-")]
    [InlineData("sh", $"\"{Off}\"", "PGOPTIONS='--synchronous-commit=local'", "local")]
    [InlineData("bash", $"\"{Off}\"", "PGOPTIONS='--synchronous-commit=local'", "local")]
    public async Task The_last_value_counts_and_no_unit_inherits_from_the_one_before(
        string shell, string variables, string? file, string expected)
    {
        var files = file is null
            ? ""
            : $"EnvironmentFiles={_folder}/missing (ignore_errors=yes)\n"
                + $"EnvironmentFiles={_folder} (ignore_errors=yes)\n"
                + $"EnvironmentFiles={Write("our * settings", file)} (ignore_errors=no)\n";
        Write("a", $"NRestarts=2\nEnvironment={variables}\n{files}ActiveState=active\nActiveEnterTimestampMonotonic=0");
        Write("b", "Environment=\nActiveState=inactive\nActiveEnterTimestampMonotonic=5000000\n"
            + "SubState=dead\nDropInPaths=/run/a.conf /etc/systemd/system/b.d/zabbixdr-fence.conf");
        File.SetUnixFileMode(
            Write("systemctl", $"#!/bin/sh\nshift $(($# - 1)); cat {_folder}/$1"),
            UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var command = new ObservingCommand(
            "env", $"PATH={_folder}:/usr/bin:/bin", shell, "-c", EmbeddedText.Read("service-state.sh"), "sh", "a", "b");

        var units = (await LocalNode.Here().RunAsync(command, default)).Lines.Select(line => line.Split(' ')).ToList();

        Assert.Equal(
            [$"active 2 {expected}", "inactive 0 -"], units.Select(unit => $"{unit[0]} {unit[2]} {unit[3]}"));
        Assert.Equal(["- -", "dead blocked"], units.Select(unit => $"{unit[4]} {unit[6]}"));
        var ages = units.ConvertAll(unit => long.Parse(unit[1], CultureInfo.InvariantCulture));
        Assert.Equal(5, ages[0] - ages[1]);
    }

    [Theory]
    [InlineData("activating", "auto-restart", 1, 9, true)]
    [InlineData("activating", "auto-restart-queued", 1, 9, true)]
    [InlineData("activating", "start", 40, 1, true)]
    [InlineData("active", "running", 40, 1, true)]
    [InlineData("active", "running", 40, 30, false)]
    [InlineData("active", "running", 40, -9000, false)]
    [InlineData("activating", "start", 1, 1, false)]
    [InlineData("failed", "failed", 5, 1, false)]
    public void A_restart_loop_is_seen_in_each_of_its_phases(
        string state, string substate, int restarts, int seconds, bool isLooping)
    {
        var line = $"{state} 9000 {restarts} - {substate} {seconds} -";

        Assert.Equal(isLooping, ServiceReading.Parse(NodeRole.Etcd, "etcd.service", line.Split(' ')).IsLooping);
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text + "\n");
        return path;
    }
}
