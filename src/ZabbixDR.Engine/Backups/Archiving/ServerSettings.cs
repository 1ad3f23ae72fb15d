namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>The archiving settings of a single server.</summary>
/// <param name="Active">The values in effect.</param>
/// <param name="Configured">The values that the next start would have.</param>
internal sealed record ServerSettings(
    IReadOnlyDictionary<string, string> Active, IReadOnlyDictionary<string, string> Configured)
{
    private const string Hints = "wal_log_hints";

    // Of several entries for a setting, the last one counts. The command line overrides every file. If archiving is
    // off, setting shows the command as (disabled), and only reset_val has it.
    private const string Query =
        """
        SELECT json_build_array(json_object_agg(name, reset_val), json_object_agg(name, coalesce(
            (SELECT file.setting FROM pg_file_settings file
             WHERE lower(file.name) = own.name AND own.source <> 'command line' ORDER BY seqno DESC LIMIT 1),
            CASE source WHEN 'configuration file' THEN boot_val ELSE reset_val END)))
        FROM pg_settings own
        WHERE name IN ('archive_mode', 'archive_command', 'archive_timeout', 'wal_level', 'wal_log_hints',
                       'data_checksums', 'archive_library')
        """;

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ServerSettings> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var query = Psql.OnCluster(deployment.Topology.Postgres!, Query);
        return Parse(await query.ReadAsync(node, cancellation).ConfigureAwait(false));
    }

    internal static ServerSettings Parse(string json)
    {
        var both = JsonSerializer.Deserialize<Dictionary<string, string>[]>(json)!;
        return new(both[0], both[1]);
    }

    /// <summary>The archive_library in effect, or else that after a reload. It exists from PostgreSQL 15 on.</summary>
    public string? Library => new[] { Active, Configured }.Select(one => one.GetValueOrDefault("archive_library"))
        .FirstOrDefault(library => !string.IsNullOrEmpty(library));

    /// <summary>The archive_command in effect and that of the next start; none while archiving stays off.</summary>
    public IEnumerable<string> Commands =>
        ArchivingTarget.IsOff(Active["archive_mode"]) && ArchivingTarget.IsOff(Configured["archive_mode"])
            ? []
            : [Active["archive_command"], Configured["archive_command"]];

    /// <summary>What ALTER SYSTEM must set, so that the server has the right settings after its next start.</summary>
    public List<PgSettingChange> Changes(ArchivingTarget target) => Wrong(Configured, target);

    /// <summary>The settings that are not in effect.</summary>
    public List<PgSettingChange> NotInEffect(ArchivingTarget target) => Wrong(Active, target);

    /// <summary>Whether PostgreSQL reads a setting only when it starts.</summary>
    public static bool NeedsRestart(PgSettingChange change) => change.Key is "archive_mode" or "wal_level" or Hints;

    private static List<PgSettingChange> Wrong(IReadOnlyDictionary<string, string> values, ArchivingTarget target)
    {
        var changes = target.Corrections(Current)
            .Select(one => new PgSettingChange(one.Name, Current(one.Name), $"{one.Value}")).ToList();

        // Without either, a change of a page need not be in the WAL as a whole. A temporary copy could then not leave
        // the history out (LeftOutFiles), and each undo would restore all of it.
        var lacksPages = Current("data_checksums") != "on" && Current(Hints) != "on";
        return lacksPages ? [.. changes, new(Hints, Current(Hints), "on")] : changes;

        // A file may spell a boolean in any of PostgreSQL's ways.
        string? Current(string name) => (name, values[name].ToLowerInvariant()) switch
        {
            (_, "") => null,
            ("archive_mode" or Hints, "on" or "true" or "yes" or "1") => "on",
            ("archive_command", _) => values[name],
            var (_, value) => value,
        };
    }
}
