using System.Formats.Tar;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>
/// The scripts that carry history on the node. Read Scripts/carry-history.sql first: it is the procedure. No row passes
/// through this machine.
/// </summary>
internal static class HistoryScript
{
    /// <summary>The exit code if another command uses the kept data.</summary>
    public const int InUse = 9;

    private static readonly string s_shell = StandaloneServer.Functions + NodeScript.Read("carry-history.sh");

    private static readonly string[] s_files =
    [
        "carry-history.sql", "begin-guarded.sql", "read-kept-schema.sql", "pair-items.sql", "compare-history.sql",
        "add-partitions.sql", "carry-slice.sql", "carry-log-positions.sql", "carry-trends.sql", "write-trends.sql",
        "complete-trends.sql", "count-history.sql", "check-space.sql", "use-compression.sql", "compare-backlog.sql",
    ];

    // It has no limit of its own: its time grows with the data, and it reports its progress.
    private static readonly TimeSpan s_limit = TimeSpan.FromDays(30);

    /// <summary>The command that runs the scripts in a folder, and the server on the kept data meanwhile.</summary>
    public static ChangingCommand Command(StandaloneServer kept, string folder) => new(
        "sh",
        [
            "-c", s_shell, "zabbixdr", folder, kept.DataDirectory, Psql.Address(kept.Reached),
            Psql.Address(kept.Settings), .. kept.Command,
        ])
    {
        User = kept.Settings.User,
        TimeLimit = s_limit,
        AcceptedExitCodes = [0, InUse],
        Title = $"the script that carries history from {kept.DataDirectory}",
    };

    /// <summary>The scripts as a tar archive, in a folder of that name. They are too long for a command line.</summary>
    public static MemoryStream Archive(string folder, ZabbixSchema schema, string settings)
    {
        var hex = Convert.ToHexString(Encoding.UTF8.GetBytes(settings));
        (string Name, string Text)[] files =
        [
            .. s_files.Select(name => (name, OwnerFunctions.ReadWith(name))),
            ("schemas.sql", $"COPY ({ZabbixSchema.Query}) TO STDOUT"),
            ("settings.sql", $"{schema.SetVariable}SELECT convert_from('\\x{hex}', 'UTF8') AS settings \\gset"),
        ];
        var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, TarEntryFormat.Ustar, leaveOpen: true))
        {
            foreach (var file in files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(file.Text + "\n"));
                writer.WriteEntry(
                    new UstarTarEntry(TarEntryType.RegularFile, $"{folder}/{file.Name}") { DataStream = content });
            }
        }

        archive.Position = 0;
        return archive;
    }

    /// <summary>The scripts' variable <c>settings</c>.</summary>
    public static string Settings(HistorySource source, IEnumerable<ValueTable> tables, bool mayRestart) =>
        JsonSerializer.Serialize(new
        {
            After = Seconds(source.After),
            Earliest = Seconds(source.Earliest),
            Target = Seconds(source.Target),
            MayRestart = mayRestart,

            // The item, the clock and the nanoseconds take 25 characters.
            RowBytes = DiskNeed.RowOverhead + 25,
            Excluded =
                from text in source.Excluded
                let parts = text.Split('/', 3)
                select new { Text = text, Host = Like(parts[1]), Key = Like(parts[2]) },
            Tables =
                from table in tables
                let periods = table.IsHypertable ? null : table.Periods
                select new { table.Name, table.IsTrend, table.IsHypertable, Periods = periods },
        });

    // Zabbix's times have 32 bits, and the scripts add some hours to them.
    private static long Seconds(DateTimeOffset time) => Math.Clamp(time.ToUnixTimeSeconds(), 0, int.MaxValue - 86400);

    // Keys are full of brackets, so the asterisk is the only wildcard, as in Zabbix's own item filters.
    private static string Like(string pattern) => string.Concat(pattern.Select(letter => letter switch
    {
        '*' => "%",
        '%' or '_' or '\\' => $"\\{letter}",
        _ => $"{letter}",
    }));
}
