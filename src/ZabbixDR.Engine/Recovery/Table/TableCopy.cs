using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>The table in the copy.</summary>
/// <param name="Copy">The copy of the database.</param>
/// <param name="Request">The user's request.</param>
internal sealed record TableCopy(DatabaseCopy Copy, TableRequest Request)
{
    private static readonly string s_find = EmbeddedText.Read("find-table.sql");
    private static readonly string s_prepare = EmbeddedText.Read("prepare-table.sql");

    private string OldName => Request.Quote(Request.OldName);

    /// <summary>This table, or the one in public if only that schema has a table that was named without one.</summary>
    public async Task<TableCopy> LocateAsync(CancellationToken cancellation)
    {
        if (Request.InPublic is not { } other)
        {
            return this;
        }

        var isOnlyThere = await Copy.AskAsync(
            "SELECT to_regclass(:'table') IS NULL AND to_regclass(:'other') IS NOT NULL",
            cancellation,
            ("table", OldName),
            ("other", other.Quote(other.OldName))).ConfigureAwait(false);
        return isOnlyThere == "t" ? this with { Request = other } : this;
    }

    /// <summary>Reads the facts about the table, and refuses one that cannot be restored alone.</summary>
    /// <exception cref="DrException"><c>TableMissing</c>, <c>TableUnfit</c>, <c>TableRunsFunctions</c>.</exception>
    public async Task<TableFacts> FindAsync(CancellationToken cancellation)
    {
        var answer = await Copy.AskAsync(s_find, cancellation, ("table", OldName)).ConfigureAwait(false);
        var facts = answer.Length == 0
            ? throw TableErrors.TableMissing(Copy.Node, Request)
            : JsonSerializer.Deserialize<TableFacts>(answer)!;
        if (facts.Problem is not null)
        {
            throw TableErrors.TableUnfit(Copy.Node, Request, facts.Problem);
        }

        var tables = JsonSerializer.Serialize(facts.Family.Concat(facts.Partners));
        var functions = await Copy.AskAsync(OwnerFunctions.Script, cancellation, ("tables", tables))
            .ConfigureAwait(false);
        return functions.Length == 0
            ? facts
            : throw TableErrors.TableRunsFunctions(Copy.Node, Request, functions.ReplaceLineEndings(", "));
    }

    /// <summary>Gives the table its name in production, and takes its foreign keys off.</summary>
    public async Task<PreparedTable> PrepareAsync(CancellationToken cancellation)
    {
        var answer = await Copy.AskAsync(s_prepare, cancellation, ("table", OldName), ("name", Request.Name))
            .ConfigureAwait(false);
        return JsonSerializer.Deserialize<PreparedTable>(answer)!;
    }

    /// <summary>Returns the statements that make the tables without their rows.</summary>
    /// <param name="tables">The tables.</param>
    /// <param name="section">pre-data: tables, owners and grants. post-data: indexes and triggers.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<string> DumpAsync(IEnumerable<string> tables, string section, CancellationToken cancellation)
    {
        var server = Copy.Server;
        string[] arguments =
        [
            "-h", server.SocketDirectory, "-p", $"{server.Port}", "-d", Psql.Connection(server, server.Database),
            "--no-publications", "--strict-names", $"--section={section}",
            .. tables.SelectMany(table => new[] { "-t", table }),
        ];
        var dump = new ObservingCommand($"{Copy.BinDirectory}/pg_dump", arguments) { User = server.User };
        var lines = (await Copy.Node.RunAsync(dump, cancellation).ConfigureAwait(false)).Lines;

        // A psql that is older than this pg_dump does not know these two commands.
        return string.Join('\n', lines.Where(line =>
            !line.StartsWith(@"\restrict ", StringComparison.Ordinal)
            && !line.StartsWith(@"\unrestrict ", StringComparison.Ordinal)));
    }
}
