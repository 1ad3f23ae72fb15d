using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>What one step leaves for a later one, on the node to recover. Only root can read it.</summary>
/// <param name="Extension">The end of the file's name.</param>
internal sealed record RunFile<T>(string Run, string Extension)
    where T : class
{
    private const int Largest = 256 << 20;

    /// <summary>The file's path.</summary>
    public string Path => $"{RunJournals.NodeFolder}/{Run}.{Extension}";

    /// <summary>Reads it; null if it does not exist.</summary>
    public async Task<T?> ReadAsync(INode node, CancellationToken cancellation)
    {
        try
        {
            var text = await NodeFiles.ReadTextAsync(node, Path, cancellation).ConfigureAwait(false);
            return text is null ? null : JsonSerializer.Deserialize<T>(text);
        }
        catch (DrException large) when (large.Id == nameof(NodeFileErrors.NodeFileTooLarge))
        {
            var content = await NodeFiles.ReadAsync(node, Path, Largest, cancellation).ConfigureAwait(false);
            return JsonSerializer.Deserialize<T>(content);
        }
    }

    /// <summary>Writes it.</summary>
    public Task WriteAsync(IChangingNode node, T content, CancellationToken cancellation) => NodeFiles.WriteAsync(
        node,
        Path,
        JsonSerializer.SerializeToUtf8Bytes(content),
        new FileAttributesOnNode("root", "root", UnixFileMode.UserRead | UnixFileMode.UserWrite),
        cancellation);
}
