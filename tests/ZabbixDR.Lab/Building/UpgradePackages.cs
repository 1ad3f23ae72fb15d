namespace ZabbixDR.Lab;

/// <summary>What a test upgrades the hosts of trixie to. A lab has no way out, so these are fetched first.</summary>
internal static class UpgradePackages
{
    public const int PostgresVersion = 18;

    private static readonly string[] s_ofNextRelease =
        ["base-files", "libc6", "libc-bin", "libc-gconv-modules-extra", "libc-l10n", "locales"];

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(20);

    /// <summary>The PostgreSQL hosts share this folder, so a host that replaces one has the programs too.</summary>
    public static string PostgresPrefix => $"/mnt/backup/postgresql-{PostgresVersion}";

    public static string Postgres => Path.Combine(LabHome.Tools, $"postgresql-{PostgresVersion}");

    /// <summary>The packages with the glibc and the os-release of Debian's next release.</summary>
    public static string NextRelease => Path.Combine(LabHome.Tools, "next-release");

    public static async Task EnsureAsync(Phases phases, CancellationToken cancellation)
    {
        using var held = await LabLock.TakeAsync("prerequisites", s_limit, cancellation);
        if (!File.Exists(Path.Combine(Postgres, "bin", "pg_upgrade")))
        {
            await Prerequisites.FetchFromCondaAsync(
                $"postgresql={PostgresVersion}", Postgres, ["--relocate-prefix", PostgresPrefix], phases, cancellation);
        }

        if (Directory.Exists(NextRelease)) return;
        var part = $"{NextRelease}.part";
        await phases.RunAsync(
            "fetching glibc of Debian's next release",
            () => DebianArchive.DownloadAsync("forky", s_ofNextRelease, part, cancellation));
        Directory.Move(part, NextRelease);
    }
}
