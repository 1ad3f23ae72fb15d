using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Packages;

/// <summary>Why the packages of a host are installed, and where they come from.</summary>
/// <param name="Release">The distribution and its major version, such as <c>debian 13</c>.</param>
/// <param name="Chosen">Those that were installed on purpose, or that no other package would bring back.</param>
/// <param name="Held">Those that are held at their version.</param>
/// <param name="Local">Those that came from a file, or that no source offers any more.</param>
/// <param name="Sources">The files that define the sources, and their keys.</param>
internal sealed record PackageOrigins(
    string Release,
    IReadOnlyList<string> Chosen,
    IReadOnlyList<string> Held,
    IReadOnlyList<string> Local,
    IReadOnlyList<PackageSource> Sources)
{
    private static readonly string s_script = NodeScript.Read("package-origins.sh");

    /// <summary>Asks the package manager; null if it does not answer. Only root may read some sources.</summary>
    public static async Task<PackageOrigins?> ReadAsync(
        INode node, IEnumerable<string> installed, CancellationToken cancellation)
    {
        // The user of a management host may have no sudo rights there.
        if (node.Definition == ConfigurationPaths.ThisMachine)
        {
            return null;
        }

        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", "")
        {
            User = "root",
            Title = "a script that lists the package sources",
            TimeLimit = TimeSpan.FromMinutes(1),
        };
        var (result, _) = await DrException.TryAsync(() => node.RunAsync(command, cancellation)).ConfigureAwait(false);
        return Parse(result?.Lines ?? [], installed);
    }

    internal static PackageOrigins? Parse(IEnumerable<string> lines, IEnumerable<string> installed)
    {
        var found = lines.Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1]);

        // A host whose package lists were deleted cannot tell what its sources offer.
        var offered = found["offered"].Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[^1]);
        var gone = Package.In(offered.Count == 0 ? [] : installed).Where(package =>
            !offered[package.Name].Any(version => version.StartsWith(package.Major ?? "", StringComparison.Ordinal)));
        return !found.Contains("chosen") ? null : new(
            found["release"].FirstOrDefault() ?? "",
            [.. found["chosen"].Order(StringComparer.Ordinal)],
            [.. found["held"]],
            [.. found["local"], .. gone.Select(package => package.Name)],
            [.. found["file"].Distinct().Select(PackageSource.Parse).Where(source => source.Content.Length > 0)]);
    }

    public bool IsWhole() => Release is not null
        && new[] { Chosen, Held, Local }.All(names => names?.All(name => name is not null) is true)
        && Sources?.All(source => source is { Path: not null, Content: not null }) is true;
}
