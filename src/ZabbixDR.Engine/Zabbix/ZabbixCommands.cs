namespace ZabbixDR.Engine.Zabbix;

/// <summary>The command lines in Zabbix's database: of scripts, media types and items.</summary>
internal static partial class ZabbixCommands
{
    private static readonly string s_script = EmbeddedText.Read("list-commands.sql");

    /// <summary>Asks the first server that answers. There are none if the topology has no server.</summary>
    /// <exception cref="DrException">That of the last server.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        IEnumerable<INode> nodes, PostgresSettings? server, CancellationToken cancellation)
    {
        DrException? failure = null;
        foreach (var node in nodes.Where(_ => server is not null))
        {
            (var output, failure) = await DrException.TryAsync(async () =>
            {
                var schema = await ZabbixSchema.RequireAsync(node, server!, cancellation).ConfigureAwait(false);
                var (script, limit) = (schema.SetVariable + s_script, TimeSpan.FromSeconds(30));
                return await new Psql(server!).WithScript("the search for Zabbix's scripts", script, limit)
                    .ReadAsync(node, cancellation).ConfigureAwait(false);
            }).ConfigureAwait(false);
            if (output is not null)
            {
                return Parse(output);
            }
        }

        return failure is null ? [] : throw failure;
    }

    /// <summary>A line with a macro is repeated for each path that the macro has on some host.</summary>
    private static List<string> Parse(string output)
    {
        var rows = output.Split('\n').Select(row => row.Split(' ', 2)).ToLookup(row => row[0], row => row[^1]);
        var macros = rows["macro"].Select(row => row.Split('\t')).ToLookup(row => row[0], row => row[^1]);
        var lines = rows["command"].SelectMany(text => LineBreak().Split(text))
            .Select(line => line.Replace(@"\t", " ", StringComparison.Ordinal)).Where(line => line.Length > 0).ToList();
        var expanded =
            from line in lines
            from macro in Macro().Matches(line)
            from value in macros[macro.Value]
            select line.Replace(macro.Value, value, StringComparison.Ordinal);
        return [.. lines.Union(expanded)];
    }

    [GeneratedRegex(@"\\[rn]")]
    private static partial Regex LineBreak();

    [GeneratedRegex(@"\{\$[^}]+\}")]
    private static partial Regex Macro();
}
