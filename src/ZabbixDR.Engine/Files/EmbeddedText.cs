namespace ZabbixDR.Engine.Files;

/// <summary>Reads scripts for nodes that are embedded resources.</summary>
internal static class EmbeddedText
{
    /// <summary>Reads a script by its file name, with the line ends of a node whatever the build had.</summary>
    /// <param name="name">The file name.</param>
    /// <param name="beside">A type of the project that has the file; null for this project.</param>
    public static string Read(string name, Type? beside = null)
    {
        using var stream = (beside ?? typeof(EmbeddedText)).Assembly.GetManifestResourceStream(name)
            ?? throw new ArgumentException($"There is no script {name}.", nameof(name));
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().Replace("\r\n", "\n", StringComparison.Ordinal);
    }

    /// <summary>Reads SQL as one line, without its lines of comment.</summary>
    public static string ReadAsLine(string name) => string.Join(
        ' ', Read(name).Split('\n', StringSplitOptions.TrimEntries).Where(line => line is [not '-', ..]));
}
