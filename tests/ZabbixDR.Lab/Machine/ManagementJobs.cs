using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>
/// In a lab's shell, Install-DrSchedule puts the jobs of the management host on this machine, where they would outlive
/// the lab. The machine may also manage a real deployment, so only jobs whose topology is in the lab's folder go.
/// </summary>
internal static class ManagementJobs
{
    private const string Programs = "usr/local/libexec";

    public static async Task RemoveAsync(string root, string labFolder, CancellationToken cancellation)
    {
        foreach (var script in Containing($"\"{JsonEncodedText.Encode(labFolder)}/", Programs, "zabbixdr-*.module.ps1"))
        {
            var call = $"/{Programs}/{Path.GetFileNameWithoutExtension(script)} ";
            foreach (var file in Containing(call, "etc/cron.d", "zabbixdr-*")) Remove(file, Path.GetFileName(file));
            foreach (var service in Containing(call, "etc/systemd/system", "zabbixdr-*.service"))
            {
                var unit = Path.GetFileNameWithoutExtension(service);
                if (Directory.Exists(Path.Combine(root, "run/systemd/system")))
                    await new ExternalCommand("systemctl", "disable", "--now", $"{unit}.timer").RunAsync(cancellation);
                File.Delete(Path.ChangeExtension(service, "timer"));
                Remove(service, unit);
            }

            File.Delete(Path.ChangeExtension(script, null));
            File.Delete(script);
        }

        // With the log of its last run, the next lab would report a failed job.
        void Remove(string file, string unit)
        {
            var log = Path.Combine(root, "var/lib/zabbixdr/schedule", unit["zabbixdr-".Length..]);
            if (File.Exists(log)) File.Delete(log);
            File.Delete(file);
        }

        string[] Containing(string text, string folder, string pattern) => Array.FindAll(
            Directory.Exists(Path.Combine(root, folder)) ? Directory.GetFiles(Path.Combine(root, folder), pattern) : [],
            file => File.ReadAllText(file).Contains(text, StringComparison.Ordinal));
    }
}
