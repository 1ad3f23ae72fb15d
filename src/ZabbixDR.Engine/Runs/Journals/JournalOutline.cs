namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>
/// Reduces a journal to the plan without its steps, and the lines that take the lock or close the run. That is a
/// journal too. It tells what the run was, when it held the lock and how it ended, but not what it has changed.
/// </summary>
internal static class JournalOutline
{
    private static readonly string s_program = NodeScript.Read("outline-journals.awk");

    /// <summary>The outline of a journal of this machine.</summary>
    public static string Of(ReadOnlySpan<byte> journal)
    {
        var outline = new StringBuilder();
        for (var end = journal.IndexOf((byte)'\n'); end >= 0; end = journal.IndexOf((byte)'\n'))
        {
            var line = journal[..end];
            journal = journal[(end + 1)..];
            if (line.IndexOf("\"event\":\"Planned\""u8) >= 0)
            {
                var steps = line.IndexOf(",\"steps\":["u8);
                outline.Append(steps < 0 ? "" : $"{Encoding.UTF8.GetString(line[..steps])},\"steps\":[]}}}}\n");
            }
            else if (line.IndexOf("\"event\":\"Taken\""u8) >= 0 || line.IndexOf("\"event\":\"Closed\""u8) >= 0)
            {
                outline.Append(Encoding.UTF8.GetString(line)).Append('\n');
            }
        }

        return outline.ToString();
    }

    /// <summary>The outlines of all journals in a node's folder, by run. That of an oversized file is empty.</summary>
    public static async Task<IReadOnlyList<(string Run, string Outline)>> ReadOnAsync(
        INode node, string folder, CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(node, folder, cancellation, user: null).ConfigureAwait(false) is null)
        {
            return [];
        }

        string[] arguments =
        [
            $"{folder}/", "-maxdepth", "1", "-type", "f", "-name", $"*{RunJournals.Extension}", "-printf", @"%p\t\n",
            "-size", $"-{RunJournals.Largest + 1}c", "-exec", "awk", s_program, "{}", "+",
        ];
        var command = new ObservingCommand("find", arguments)
        {
            IsSteady = true,
            Title = $"a script that lists the journals in {folder}",
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return
        [
            .. from line in Encoding.UTF8.GetString(result.Bytes).Split('\n')
               let tab = line.IndexOf('\t', StringComparison.Ordinal)
               where tab > 0
               group line[(tab + 1)..] by line[..tab] into file
               select (UnixPath.Stem(file.Key), string.Join('\n', file) + "\n"),
        ];
    }
}
