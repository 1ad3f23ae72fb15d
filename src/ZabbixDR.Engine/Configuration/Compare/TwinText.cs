namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Replaces what must differ between two nodes with the same roles: their own names and addresses. A line that names
/// both nodes, such as a list of all members, stays as it is: it must be the same on both.
/// </summary>
internal static class TwinText
{
    /// <summary>Returns the content for the comparison.</summary>
    /// <param name="content">The content of a file.</param>
    /// <param name="own">The node of the file.</param>
    /// <param name="other">The node with which it is compared.</param>
    public static byte[] Of(byte[] content, DrTopologyNode own, DrTopologyNode other)
    {
        if (TextDifference.Read(content) is not { } text)
        {
            return content;
        }

        var lines = text.Split('\n')
            .Select(line => Names(line, other.Name) || Names(line, other.Address) ? line : Replace(line, own));
        return Encoding.UTF8.GetBytes(string.Join('\n', lines));
    }

    private static string Replace(string line, DrTopologyNode own) =>
        Regex.Replace(Regex.Replace(line, Word(own.Name), "{node}"), Word(own.Address), "{address}");

    private static bool Names(string line, string name) => Regex.IsMatch(line, Word(name));

    // Node pg-1 is not named by pg-10 or by my.pg-1.
    private static string Word(string name) => $@"(?<![\w.-]){Regex.Escape(name)}(?![\w-]|\.\w)";
}
