namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>A command must fit into one SSH packet, so a long list of paths is divided among several.</summary>
internal static class PathBatches
{
    // The rest of the packet is for the script and for quoting.
    private const int Largest = 20 * 1024;

    public static IEnumerable<string[]> Of(IEnumerable<string> paths)
    {
        var (batch, size) = (new List<string>(), 0);
        foreach (var path in paths)
        {
            var length = Encoding.UTF8.GetByteCount(path) + 10 + (16 * path.Count(letter => letter == '\''));
            if (size + length > Largest && batch.Count > 0)
            {
                yield return [.. batch];
                (batch, size) = ([], 0);
            }

            batch.Add(path);
            size += length;
        }

        if (batch.Count > 0)
        {
            yield return [.. batch];
        }
    }
}
