using System.Net;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The runbook that Export-DrRunbook has written is complete, and agrees with the topology.</summary>
internal sealed class RunbookCurrent : Check<string?>
{
    private const string Expected = "complete, with every node";

    public override string Id => "runbook.current";

    public override string Title => "The recovery procedures are documented for these nodes";

    public override string Tries =>
        "Reads the runbook on the management host, and compares its nodes and PostgreSQL's programs with the topology.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Readiness?.Runbook is null ? Sections.Missing("readiness.runbook") : null;

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, string? facts, CheckThresholds limits) =>
        [Evaluate(state.Topology, state.Topology.Readiness!.Runbook!, facts)];

    protected override Task<string?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        Task.Run(() => Read(state.Topology.Readiness!.Runbook!), cancellation);

    private static string? Read(string directory)
    {
        try
        {
            var pages = SmallFile.ReadText(Path.Combine(directory, "runbook.html"), SmallFile.OwnFileLimit);
            var cover = SmallFile.ReadText(Path.Combine(directory, "README.md"), SmallFile.OwnFileLimit);
            return pages.Length > 0 ? cover + WebUtility.HtmlDecode(pages) : null;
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

    /// <summary>The result for the cover page and the text after it, which is null if there is no runbook.</summary>
    internal static DrCheck Evaluate(DrTopology topology, string directory, string? runbook)
    {
        var remedy = $"Run Export-DrRunbook {PowerShellText.Quote(directory)} -Force, and replace the printed copies.";
        if (runbook is null)
        {
            return Verdict.Fail(null, Expected, "none", $"there is no runbook in {directory}", remedy);
        }

        // Without Markdown's escapes.
        var text = runbook.Replace("\\", "", StringComparison.Ordinal);
        var hasSites = !text.Contains("| host | address |", StringComparison.Ordinal);
        var others = topology.Nodes.Where(node => !text.Contains(Row(node), StringComparison.Ordinal))
            .Select(node => node.Name).ToList();
        if (others.Count > 0)
        {
            var place = hasSites ? "site or address" : "address";
            var finding = $"the runbook lacks {string.Join(", ", others)}, or has a different {place}";
            return Verdict.Fail(null, Expected, "outdated", finding, remedy);
        }

        if (topology.Postgres is { } postgres && !HasProgramsOf(topology, text))
        {
            var finding = $"the runbook's commands do not have the paths of PostgreSQL {postgres.Version}";
            return Verdict.Fail(null, Expected, "outdated", finding, remedy);
        }

        return text.Contains("**Incomplete:**", StringComparison.Ordinal)
            ? Verdict.Warn(null, Expected, "incomplete", "the runbook lacks commands: its first page says why", remedy)
            : Verdict.Pass(null, Expected, directory);

        string Row(DrTopologyNode node) => $"| {node.Name} | {(hasSites ? $"{node.Site} | " : "")}{node.Address} |";
    }

    // The check reads no node, so the default of either platform counts. An incomplete runbook may have no pg_ctl.
    private static bool HasProgramsOf(DrTopology topology, string text) =>
        !text.Contains("/pg_ctl", StringComparison.Ordinal)
        || new[] { PlatformLayout.Debian, PlatformLayout.RedHat }.Any(platform => text.Contains(
            $"{new NodePaths(topology, platform).PostgresBinDirectory}/pg_ctl", StringComparison.Ordinal));
}
