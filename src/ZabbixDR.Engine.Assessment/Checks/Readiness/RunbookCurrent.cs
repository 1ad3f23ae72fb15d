using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The runbook that Export-DrRunbook has written is complete, and has the nodes of the topology.</summary>
internal sealed class RunbookCurrent : Check<string?>
{
    private const string Expected = "complete, with every node";

    public override string Id => "runbook.current";

    public override string Title => "The recovery procedures are documented for these nodes";

    public override string Tries =>
        "Reads the runbook on the management host, and compares its nodes with the topology.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Readiness?.Runbook is null ? Sections.Missing("readiness.runbook") : null;

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, string? facts, CheckThresholds limits) =>
        [Evaluate(state.Topology, state.Topology.Readiness!.Runbook!, facts)];

    protected override async Task<string?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var directory = state.Topology.Readiness!.Runbook!;
        try
        {
            var isThere = new FileInfo(Path.Combine(directory, "runbook.html")) is { Exists: true, Length: > 0 };
            var cover = await File.ReadAllTextAsync(Path.Combine(directory, "README.md"), cancellation)
                .ConfigureAwait(false);
            return isThere ? cover : null;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the runbook", directory, error);
        }
    }

    /// <summary>The result for the cover page, which is null if there is no runbook.</summary>
    internal static DrCheck Evaluate(DrTopology topology, string directory, string? cover)
    {
        var remedy = $"Run Export-DrRunbook {PowerShellText.Quote(directory)} -Force, and replace the printed copies.";
        if (cover is null)
        {
            return Verdict.Fail(null, Expected, "none", $"there is no runbook in {directory}", remedy);
        }

        // Without Markdown's escapes.
        var text = cover.Replace("\\", "", StringComparison.Ordinal);
        var hasSites = !text.Contains("| host | address |", StringComparison.Ordinal);
        var others = topology.Nodes.Where(node => !text.Contains(Row(node), StringComparison.Ordinal))
            .Select(node => node.Name).ToList();
        if (others.Count > 0)
        {
            var place = hasSites ? "site or address" : "address";
            var finding = $"the runbook lacks {string.Join(", ", others)}, or has a different {place}";
            return Verdict.Fail(null, Expected, "outdated", finding, remedy);
        }

        return text.Contains("**Incomplete:**", StringComparison.Ordinal)
            ? Verdict.Warn(null, Expected, "incomplete", "the runbook lacks commands: its first page says why", remedy)
            : Verdict.Pass(null, Expected, directory);

        string Row(DrTopologyNode node) => $"| {node.Name} | {(hasSites ? $"{node.Site} | " : "")}{node.Address} |";
    }
}
