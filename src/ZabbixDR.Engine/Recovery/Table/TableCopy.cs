using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>The table in the copy.</summary>
/// <param name="Copy">The copy of the database.</param>
/// <param name="Request">The user's request.</param>
internal sealed record TableCopy(DatabaseCopy Copy, TableRequest Request)
{
    private const string Restrict = @"\restrict ";
    private static readonly string s_prepare = EmbeddedText.Read("prepare-table.sql");

    /// <summary>Gives the table its name in production, and takes its foreign keys off.</summary>
    public async Task<PreparedTable> PrepareAsync(TableFacts facts, CancellationToken cancellation)
    {
        var answer = await Copy.AskAsync(
            s_prepare,
            cancellation,
            ("table", Request.Quote(Request.OldName)),
            ("name", Request.Name),
            ("is_hypertable", $"{facts.Conversion is not null}")).ConfigureAwait(false);
        return JsonSerializer.Deserialize<PreparedTable>(answer)!;
    }

    /// <summary>Returns the statements that make the tables without their rows.</summary>
    /// <param name="section">pre-data: tables, owners and grants. post-data: indexes and triggers.</param>
    public async Task<string> DumpAsync(IEnumerable<string> tables, string section, CancellationToken cancellation)
    {
        var server = Copy.Server;
        string[] arguments =
        [
            "-h", server.SocketDirectory, "-p", $"{server.Port}", "-d", Psql.Connection(server, server.Database),
            "--no-publications", "--strict-names", $"--section={section}",
            .. tables.SelectMany(table => new[] { "-t", table }),
        ];
        var dump = new ObservingCommand($"{Copy.BinDirectory}/pg_dump", arguments)
        {
            User = server.User,
            TimeLimit = Copy.TimeLimit,
        };
        using var text = new MemoryStream();
        await Copy.Node.RunAsync(dump, text, cancellation).ConfigureAwait(false);
        return WithoutRestriction(Encoding.UTF8.GetString(text.ToArray()));
    }

    /// <summary>
    /// Removes the two commands around a dump that a psql older than pg_dump does not know. Their key is random, so no
    /// line of a default or a comment equals them.
    /// </summary>
    internal static string WithoutRestriction(string dump)
    {
        var lines = dump.Split('\n');
        var first = Array.Find(lines, line => line.Length > 0 && !line.StartsWith("--", StringComparison.Ordinal));
        return first is not null && first.StartsWith(Restrict, StringComparison.Ordinal)
            ? string.Join('\n', lines.Where(line => line != first && line != $@"\un{first[1..]}"))
            : dump;
    }
}
