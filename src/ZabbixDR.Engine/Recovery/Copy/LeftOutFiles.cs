namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// The files of a backup set that a copy does without. A sparse file stands for each. The replay does not need their
/// content, because the WAL has the whole page at its first change after a checkpoint.
/// </summary>
/// <param name="Files">Only files that production's catalog knows. Any other may be a table that is read.</param>
/// <param name="WhyNone">Why such a copy cannot be trusted; null if it can.</param>
internal sealed partial record LeftOutFiles(IReadOnlyList<LeftOutFiles.SparseFile> Files, string? WhyNone = null)
{
    // A smaller file is restored as quickly as it is left out.
    private const long SmallestFile = 64 * 1024;

    // The manifest also has a passphrase, which must stay on the node.
    private const string ReadManifest =
        """
        "$@" | grep -E '^backup-timestamp-copy-start=|^(pg_data/base|pg_tblspc)/.*"(size":[0-9]{5}|tablespace-name")'
        """;

    // Without checksums and wal_log_hints, VACUUM marks a page as visible without its image (log_heap_visible).
    private const string FindObstacle =
        """
        SELECT CASE WHEN current_setting('full_page_writes') = 'off' THEN 'full_page_writes is off'
            WHEN current_setting('data_checksums') = 'off' AND current_setting('wal_log_hints') = 'off'
            THEN 'the cluster has neither data checksums nor wal_log_hints' ELSE 'none' END;

        """;

    private static readonly string s_list = EmbeddedText.Read("list-files.sql");

    public long Bytes => Files.Sum(file => file.Size);

    /// <summary>The input of temporary-copy.sh.</summary>
    public string Lines => string.Concat(Files.Select(file => $"{file.Size} {file.Time} {file.Path}\n"));

    /// <summary>Finds the large files of all tables but some, which a condition on pg_class selects.</summary>
    public static async Task<LeftOutFiles> FindAsync(
        DeploymentSession deployment, INode primary, PgBackRestBackup set, string tables,
        CancellationToken cancellation)
    {
        if (set.IsOfEarlierDatabase)
        {
            return new([], "the backup set is of an earlier database");
        }

        var server = deployment.Topology.Postgres!;
        var script = FindObstacle + ListUnread(tables);
        var unread = (await new Psql(server).WithScript("the list of the tables' files", script)
            .ReadAsync(primary, cancellation).ConfigureAwait(false)).Split('\n');
        if (unread[0] != "none")
        {
            return new([], unread[0]);
        }

        string[] get =
        [
            .. deployment.PgBackRest.RepositoryCommand(primary, set.Repository),
            "repo-get", $"backup/{set.Stanza}/{set.Label}/backup.manifest",
        ];
        var read = new ObservingCommand("sh", ["-c", ReadManifest, "sh", .. get])
        {
            User = server.User,
            TimeLimit = TimeSpan.FromMinutes(5),
            Title = $"the reading of the manifest of {set.Label}",
        };
        var manifest = new List<string>();
        var (_, failure) = await DrException.TryAsync(() => primary.RunAsync(read, manifest.Add, cancellation))
            .ConfigureAwait(false);
        return failure is null ? Choose(manifest, [.. unread]) : new([], failure.Finding);
    }

    /// <summary>The script that prints the paths of the files of all tables but some.</summary>
    public static string ListUnread(string tables) =>
        $"{Variables(tables, isRead: false)}SELECT file FROM (\n{s_list}) files";

    /// <summary>Chooses among the lines of a manifest, by the paths that pg_relation_filepath returns.</summary>
    public static LeftOutFiles Choose(IReadOnlyList<string> manifest, HashSet<string> unread)
    {
        const string CopyStart = "backup-timestamp-copy-start=";
        var start = manifest.FirstOrDefault(line => line.StartsWith(CopyStart, StringComparison.Ordinal));
        if (!long.TryParse(start?[CopyStart.Length..], CultureInfo.InvariantCulture, out var copiedAt))
        {
            return new([], "the manifest of the backup set has an unknown format");
        }

        var folders = manifest.Select(line => Tablespace().Match(line)).Where(match => match.Success)
            .ToDictionary(match => match.Groups["root"].Value, match => $"tablespaces/{match.Groups["name"]}");
        folders["base"] = "data/base";
        var files =
            from line in manifest
            let parts = RelationFile().Match(line).Groups
            let relation = $"{parts["root"]}{parts["file"]}"
            where unread.Contains(relation) && folders.ContainsKey(parts["root"].Value)
            let facts = JsonSerializer.Deserialize<JsonElement>(parts["facts"].Value)
            select new SparseFile(
                relation, $"{folders[parts["root"].Value]}{parts["file"]}{parts["segment"]}",
                facts.GetProperty("size").GetInt64(), facts.GetProperty("timestamp").GetInt64());

        // pgBackRest does not trust the time of a file that was written while the backup copied, and restores it.
        return new([.. files.Where(file => file.Size >= SmallestFile && file.Time < copiedAt)]);
    }

    /// <summary>Whether a failure may come from a file that was left out.</summary>
    public bool MayExplain(string failure) => Files.Count > 0 && Symptom().IsMatch(failure);

    /// <summary>
    /// The script that fails if a table that is read lacks a file. Production's catalog cannot rule that out: the file
    /// may have had another table's name then.
    /// </summary>
    public string Guard(string tables)
    {
        var files = string.Join(',', Files.Select(file => file.Relation).Distinct());
        return $$"""
            {{Variables(tables, isRead: true)}}
            SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''table %% was left out [LeftOut]'', %L; END', name))
            FROM (
            {{s_list}}) files JOIN unnest('{{{files}}}'::text[]) file USING (file) LIMIT 1 \gexec

            """;
    }

    private static string Variables(string tables, bool isRead) =>
        $"SELECT {SqlText.Literal(tables)} AS wanted, '{isRead}' AS is_read \\gset\n{Hypertables.Parts}";

    [GeneratedRegex("""^(?<root>pg_tblspc/\d+)=.*"tablespace-name":"(?<name>[\w-]+)",""")]
    private static partial Regex Tablespace();

    [GeneratedRegex(@"^(pg_data/)?(?<root>base|pg_tblspc/\d+)(?<file>[/\w]+/\d+)(?<segment>\.\d+)?=(?<facts>\{.*\})$")]
    private static partial Regex RelationFile();

    [GeneratedRegex(@"\[LeftOut\]|invalid page|unexpected zero page|PANIC")]
    private static partial Regex Symptom();

    /// <param name="Relation">The path of its relation's first file, as PostgreSQL knows it.</param>
    /// <param name="Path">Its path below the directory of the copy.</param>
    /// <param name="Size">Its size in the manifest.</param>
    /// <param name="Time">Its time in the manifest, in seconds since 1970.</param>
    internal sealed record SparseFile(string Relation, string Path, long Size, long Time);
}
