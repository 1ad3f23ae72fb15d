using System.Text.Json.Nodes;
using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>The symbolic links in the data directory of a backup set, without those of tablespaces.</summary>
/// <param name="Wal">The target of pg_wal; null if it was a folder.</param>
/// <param name="Others">The other links, each as NAME=TARGET. They are read only if pg_wal was a link.</param>
internal sealed record SetLinks(string? Wal, IReadOnlyList<string> Others)
{
    private const string Data = "pg_data/";
    private const string Destination = """={"destination":""";

    public static async Task<SetLinks> ReadAsync(
        PgBackRestCommands commands, INode node, int repository, string set, CancellationToken cancellation)
    {
        var info = await node.RunAsync(commands.Info(repository, set), cancellation).ConfigureAwait(false);
        var links = (JsonNode.Parse(SafeText.OfJson(ConsoleLine.AnswerOf(info)))?[0]?["backup"]?.AsArray() ?? [])
            .SelectMany(backup => backup?["link"]?.AsArray() ?? []).ToList();
        var wal = links.Find(link => $"{link?["name"]}" == "pg_wal")?["destination"]?.ToString();
        if (wal is null || links.Count == 1)
        {
            return new(wal, []);
        }

        // info names the link of a file after its target (backupListAdd in info.c), and a restore refuses that name.
        var search = commands.SearchManifest(repository, set, Destination);
        return new(wal, OthersIn((await node.RunAsync(search, cancellation).ConfigureAwait(false)).Lines));
    }

    /// <summary>Reads the lines of a manifest's section target:link.</summary>
    public static IReadOnlyList<string> OthersIn(IEnumerable<string> lines) =>
    [
        .. from line in lines
           let end = line.IndexOf(Destination, StringComparison.Ordinal)
           where end > 0 && line.StartsWith(Data, StringComparison.Ordinal)
           let name = line[Data.Length..end]
           where name.Split('/')[0] is not ("pg_wal" or "pg_tblspc")
           select $"{name}={JsonNode.Parse(line[(end + 1)..])!["destination"]}",
    ];

    /// <summary>
    /// The options of a restore that keeps the links, but makes a folder of pg_wal. Its link may have changed since
    /// the backup, and pgBackRest would delete all other files on its volume, or fail at lost+found.
    /// </summary>
    public IReadOnlyList<string> Options => this switch
    {
        { Wal: null } => ["--link-all"],
        { Others: [] } => ["--no-link-all", "--reset-link-map"],
        _ => ["--no-link-all", .. Others.Select(link => $"--link-map={link}")],
    };
}
