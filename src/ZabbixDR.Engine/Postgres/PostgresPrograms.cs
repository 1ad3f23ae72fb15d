namespace ZabbixDR.Engine.Postgres;

/// <summary>Finds the programs of another major version of PostgreSQL than the topology's.</summary>
internal static class PostgresPrograms
{
    // The name of a folder proves nothing, and a package for clients has no server.
    private const string Script =
        """
        for bin in "$2$1"*"$3" "$4"; do
            if [ ! -x "$bin/pg_ctl" ] || [ ! -x "$bin/pg_dump" ]; then continue; fi
            case $("$bin/postgres" --version 2>/dev/null) in *") $1"[!0-9]*) echo "$bin"; break ;; esac
        done
        """;

    public static int VersionOf(PgBackRestBackup set) =>
        int.Parse(set.DatabaseVersion.Split('.')[0], CultureInfo.InvariantCulture);

    /// <summary>Looks in the topology's folder with the other version in its name, and in the packages'.</summary>
    /// <returns>The folder; null if the node has none.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<string?> FindAsync(
        PostgresSettings postgres, INode node, PlatformLayout layout, int version, CancellationToken cancellation)
    {
        var packaged = layout.PostgresBinDirectory(version);
        var (before, after) = Around(postgres.BinDirectory ?? "", postgres.Version) ?? Around(packaged, version)!.Value;

        // Not as root: PostgreSQL's user may own these programs.
        var find = new ObservingCommand("sh", "-c", Script, "sh", $"{version}", before, after, packaged)
        {
            User = postgres.User,
            Title = $"the search for the programs of PostgreSQL {version}",
        };
        return (await node.RunAsync(find, cancellation).ConfigureAwait(false)).Lines is [var bin] ? bin : null;
    }

    /// <summary>The parts of a path before and after a version, such as 17 or 17.4; null if it has none.</summary>
    public static (string Before, string After)? Around(string path, int version) =>
        Regex.Match(path, $@"(?<![\d.]){version}(\.\d+)?(?!\d)") is { Success: true } found
            ? (path[..found.Index], path[(found.Index + found.Length)..])
            : null;

    /// <summary>The advice for a node that lacks them.</summary>
    public static string Advice(PlatformLayout layout, int version) =>
        $"install {layout.PostgresPackages(version)}, and the database's extensions for that version, such as "
        + $"TimescaleDB, or make {layout.PostgresBinDirectory(version)} a link to its programs";
}
