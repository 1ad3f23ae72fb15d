namespace ZabbixDR.Lab;

/// <summary>
/// Zabbix's server of two major versions, for a real upgrade. A lab has no way out, so they are fetched first.
/// </summary>
internal static class ZabbixPackages
{
    private const string Server = "zabbix-server-pgsql";

    /// <summary>It has the folders 6.0, 7.0 and libraries. Debian 13 needs the libraries to run 6.0.</summary>
    public static string Folder => Path.Combine(LabHome.Tools, "zabbix-releases");

    public static async Task EnsureAsync(Phases phases, CancellationToken cancellation)
    {
        using var held = await LabLock.TakeAsync("prerequisites", TimeSpan.FromMinutes(20), cancellation);
        if (Directory.Exists(Folder)) return;
        var part = $"{Folder}.part";
        await phases.RunAsync("fetching Zabbix 6.0 and 7.0", async () =>
        {
            await FetchAsync("bookworm", Server, "6.0");
            await FetchAsync("bookworm", "libldap-2.5-0", "libraries/bookworm");
            await FetchAsync("trixie", "libevent-2.1-7t64", "libraries/trixie");
            await FetchAsync("trixie", Server, "7.0");
        });
        Directory.Move(part, Folder);

        Task FetchAsync(string release, string package, string folder) =>
            DebianArchive.DownloadAsync(release, [package], Path.Combine(part, folder), cancellation);
    }
}
