namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Reads shell scripts that are sent to nodes from embedded files.</summary>
internal static class NodeScript
{
    /// <summary>Reads a file without its comments and without a newline at its end.</summary>
    public static string Read(string name, Type? beside = null)
    {
        var lines = EmbeddedText.Read(name, beside).Split('\n')
            .Where(line => line.Length > 0 && !line.TrimStart().StartsWith('#'));
        return string.Join('\n', lines);
    }
}
