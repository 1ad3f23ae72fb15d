namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The packages of glibc and ICU, by which PostgreSQL sorts text.</summary>
internal static partial class CollationLibraries
{
    /// <summary>The releases that an old host had and a new one lacks. A distribution's patches do not count.</summary>
    public static IEnumerable<string> Lost(IEnumerable<string> old, IEnumerable<string> now) => In(old).Except(In(now))
        .Select(library => $"{library} (indexes of text may need REINDEX: see Test-DrReadiness cluster.collation)");

    private static IEnumerable<string> In(IEnumerable<string> packages) =>
        packages.Select(package => Release().Match(package)).Where(match => match.Success).Select(match => match.Value);

    [GeneratedRegex(@"^(libc6|glibc|libicu\d*) [\d:.]+")]
    private static partial Regex Release();
}
