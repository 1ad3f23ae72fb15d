using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The newest archive has all files that the administrator has put on each host.</summary>
internal sealed partial class ConfigurationOmissions : Check<IReadOnlyDictionary<string, OtherFiles?>>
{
    private const string Expected = "nothing left out";
    private const int MostNamed = 10;

    public override string Id => "configuration.omissions";

    public override string Title => "The newest configuration archive leaves out none of the hosts' own files";

    public override string Tries => "Reads from each node's newest archive which files did not fit into it, and which "
        + "files of a former host have not been restored.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is { HostFiles: true } ? null : "configuration.hostFiles is not set";

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyDictionary<string, OtherFiles?> facts, CheckThresholds limits) =>
        facts.Count == 0
            ? [Verdict.Skipped(null, "there is no archive: see configuration.age")]
            : facts.SelectMany(one => Of(one.Key, one.Value, state.Topology.Configuration!.Directory));

    protected override async Task<IReadOnlyDictionary<string, OtherFiles?>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (archives, found) = (context.Deployment.Configuration, new Dictionary<string, OtherFiles?>());
        var names = state.Topology.Nodes.Select(node => node.Name).ToList();
        await foreach (var (_, manifest, failure) in
            archives.ReadAllAsync(archives.Directory(), cancellation).ConfigureAwait(false))
        {
            var nodes = manifest?.Nodes ?? (found.Count == 0 ? throw failure! : []);
            foreach (var node in nodes.Where(node => node.Read && names.Contains(node.Name)))
            {
                found.TryAdd(node.Name, node.Others);
            }

            if (found.Count == names.Count)
            {
                break;
            }
        }

        return found;
    }

    internal static IEnumerable<DrCheck> Of(string node, OtherFiles? files, string directory) => files switch
    {
        null =>
        [
            Verdict.Warn(
                node, Expected, "not archived", "its newest archive has only the files of its services",
                "Run Backup-DrConfiguration."),
        ],
        { LeftOut: [], Former: [] } => [Verdict.Pass(node, Expected, Expected)],
        { LeftOut: [] } => files.Former.Select(one => OfFormer(node, one, directory)),
        _ => files.Former.Select(one => OfFormer(node, one, directory)).Prepend(OfLeftOut(node, files.LeftOut)),
    };

    private static DrCheck OfLeftOut(string node, IReadOnlyList<LeftOutPath> paths)
    {
        var named = paths.Take(MostNamed).ToList();
        var include = Setting(named.Where(one => one.CanInclude));
        var reasons = paths.Select(one => SafeText.Of($"{one.Path} ({one.Reason})"));
        return Verdict.Warn(
            node,
            Expected,
            $"{paths.Count} left out",
            $"the archive lacks {NameList.Of(reasons, MostNamed)}",
            (include.Length == 0 ? "" : $"To archive this, add {include} to configuration.include. ")
            + $"To accept its loss, add {Setting(named)} to configuration.exclude. Then connect again, and run "
            + "Backup-DrConfiguration.");

        string Setting(IEnumerable<LeftOutPath> some) =>
            string.Join(", ", some.Select(one => $"\"{node}:{Special().Replace(one.Path, "*")}\""));
    }

    private static DrCheck OfFormer(string node, FormerFiles files, string directory) => Verdict.Warn(
        node,
        Expected,
        $"{files.Paths.Count} not restored",
        SafeText.Of($"only {files.Archive} has these files of the former host: {NameList.Of(files.Paths, 5)}"),
        $"Run {OtherFiles.Restore(node, Path.Combine(directory, files.Archive))}, and then Backup-DrConfiguration. "
        + $"If you do not need the files, run {LostServices.Accept([node])}. Until then, that archive is kept.");

    // These mean something else in a pattern, or in a quoted string of YAML.
    [GeneratedRegex("""[\[\\"\p{Cc}\uFFFD]+""")]
    private static partial Regex Special();
}
