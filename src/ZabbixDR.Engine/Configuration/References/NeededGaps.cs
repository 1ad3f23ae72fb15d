using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>The files that Zabbix needs on a node, and that a rebuild from its archive would not restore.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Lacking">Those that a new archive with configuration.hostFiles would have.</param>
/// <param name="TooLarge">Those that only configuration.include takes.</param>
internal sealed record NeededGaps(string Node, IReadOnlyList<string> Lacking, IReadOnlyList<string> TooLarge)
{
    private const int MostNamed = 30;

    /// <summary>Why the answer is not known.</summary>
    public DrException? Failure { get; init; }

    /// <summary>Continues a search from the node's services, as a backup with configuration.hostFiles does.</summary>
    public static async Task<NeededGaps> FindAsync(
        ReferenceSearch search,
        ConfigurationSource source,
        ManifestNode archived,
        IReadOnlyList<string> commands,
        CancellationToken cancellation)
    {
        var (needed, failure) = await DrException.TryAsync(() => search.FollowNeedsAsync(commands, cancellation))
            .ConfigureAwait(false);
        if (needed is null)
        {
            return new(source.Node.Name, [], []) { Failure = failure };
        }

        var tree = new PathTree(archived.Entries);
        var restored = new PathPatterns(source.With(archived.References).Paths.Select(path => path.Path));
        var lacking =
            from used in search.Usage.Paths
            let found = used.Found
            where used.User == PathUser.Other && search.Usage.IsArchived(found.Real)
            where found.Mention.Use is PathUse.Own
                || (found.Kind != FoundKind.Folder && found.Mention.Use is not (PathUse.Output or PathUse.Key))
            where !NeededFiles.IsOfModule(found.Real) && !NeededFiles.IsOfModule(found.Mention.File)
            where !Has(found.Mention.Path) && needed.Content.GetValueOrDefault(found.Mention.Path)?.All(Has) is not true
            select found.Real;
        return new(source.Node.Name, Names(lacking), Names(needed.LeftOut.Where(path => !Has(path))));

        // A renewed certificate has a new file behind its link. The archive's link and file still work together.
        bool Has(string path) => tree.Resolve(path) is var real && tree[real] is not null
            && (restored.Include(real) || restored.Include(path));

        static List<string> Names(IEnumerable<string> paths) =>
            PathProbe.TopMost([.. paths.Distinct().Order(StringComparer.Ordinal)]).ConvertAll(one => SafeText.Of(one));
    }

    /// <summary>What readiness reports, each with its remedy.</summary>
    public IEnumerable<(string Finding, string Remedy)> Findings(DrTopology topology)
    {
        const string Include = "add the files to configuration.include. Then run Backup-DrConfiguration.";
        if (Lacking.Count > 0)
        {
            var remedy = topology.Configuration switch
            {
                { HostFiles: true } => "Run Backup-DrConfiguration.",
                { Key: null } => $"Set configuration.key, which turns hostFiles on, or {Include}",
                _ => $"Set configuration.hostFiles: true, or {Include}",
            };
            var files = NameList.Of(Lacking, MostNamed);
            yield return ($"a rebuilt {Node} would lack files that Zabbix needs: {files}", remedy);
        }

        if (TooLarge.Count > 0)
        {
            yield return (
                $"Zabbix's scripts on {Node} use what a rebuild does not restore: {NameList.Of(TooLarge, MostNamed)}",
                $"A folder is left out if it is over {ByteSize.ToText(NeededFiles.LargestFolder)}, or has Patroni's "
                    + "own modules. Add it to configuration.include, or accept that with configuration.exclude. Then "
                    + "run Backup-DrConfiguration.");
        }

        if (Failure is { } failure)
        {
            yield return ($"the files that Zabbix needs are not all known: {failure.Finding}", failure.Remedy);
        }
    }
}
