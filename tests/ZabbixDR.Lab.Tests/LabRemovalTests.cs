namespace ZabbixDR.Lab.Tests;

public sealed class LabRemovalTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("lab-removal-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_home_with_other_files_is_refused()
    {
        Write("labs/default/lab.json", "{}");
        LabHome.RequireDedicated(_root);

        Write("photos/one.png", "");

        Assert.Matches("contains photos", Assert.Throws<LabException>(() => LabHome.RequireDedicated(_root)).Message);
    }

    [Fact]
    public async Task Only_the_jobs_of_the_lab_are_removed_from_this_machine()
    {
        WriteJobs("lab-2", "/labs/test2");
        var others = ListFiles();
        WriteJobs("lab", "/labs/test");

        await ManagementJobs.RemoveAsync(_root, "/labs/test", CancellationToken.None);

        Assert.Equal(others, ListFiles());
    }

    private void WriteJobs(string deployment, string folder)
    {
        var program = $"usr/local/libexec/zabbixdr-{deployment}.module";
        Write(program, "");
        Write($"{program}.ps1", $$"""$run = ConvertFrom-Json '{"Topology":"{{folder}}/operator/zabbixdr.yaml"}'""");
        Write($"etc/cron.d/zabbixdr-{deployment}-readiness", $"0 * * * * root /{program} readiness");
        Write($"etc/systemd/system/zabbixdr-{deployment}-readiness.service", $"ExecStart=/{program} readiness");
        Write($"etc/systemd/system/zabbixdr-{deployment}-readiness.timer", "");
        Write($"var/lib/zabbixdr/schedule/{deployment}-readiness", "");
    }

    private List<string> ListFiles() =>
        [.. Directory.EnumerateFiles(_root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private void Write(string path, string text)
    {
        var file = Path.Combine(_root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
