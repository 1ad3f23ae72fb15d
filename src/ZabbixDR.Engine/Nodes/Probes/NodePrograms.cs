namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>Finds programs on a node.</summary>
public static class NodePrograms
{
    // All of these programs print their version on the first line. Programs for administrators are in the sbin folders.
    private const string Script =
        """
        PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin
        for name; do
          command -v "$name" >/dev/null || continue
          case $name in pgbackrest|patronictl|etcdctl|etcdutl) ask=version ;; *) ask=--version ;; esac
          printf '%s\t%s\n' "$name" "$("$name" $ask </dev/null 2>/dev/null | head -n 1)"
        done
        """;

    /// <summary>Returns the installed programs with their version lines. Several roles may name the same one.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyDictionary<string, string>> FindAsync(
        INode node, IEnumerable<string> names, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", Script, "zabbixdr", .. names.Distinct()])
        {
            Title = "a script that looks for programs",
        };
        var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        return lines.Select(line => line.Split('\t', 2))
            .ToDictionary(parts => parts[0], parts => parts[^1].Trim(), StringComparer.Ordinal);
    }
}
