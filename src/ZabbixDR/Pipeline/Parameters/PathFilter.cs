using ZabbixDR.Engine.Recovery.Configuration;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Selects paths on nodes by name or pattern. A directory selects everything below it.</summary>
internal static class PathFilter
{
    /// <param name="name">An absolute path or pattern.</param>
    public static NamedPath Of(string name)
    {
        name = name.TrimEnd('/');
        var pattern = WildcardPattern.Get(name, WildcardOptions.None);
        // A name may contain a bracket and not be meant as a pattern.
        return new NamedPath(name, path => WithParents(path).Any(part => part == name || pattern.IsMatch(part)));
    }

    private static IEnumerable<string> WithParents(string path)
    {
        for (var end = path.Length; end > 0; end = path.LastIndexOf('/', end - 1))
        {
            yield return path[..end];
        }
    }
}
