using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Forgotten copies of the database take the space that the next drill or recovery needs.</summary>
internal sealed class LeftoversRemoved : NodeCheck<IReadOnlyList<string>>
{
    // Until then, the operator may want to undo the recovery or the upgrade.
    private const int GraceDays = 14;
    private const string Expected = "no dead copy and no old data directory";

    private static readonly string s_script =
        CopyPlace.DeadCopies + NodeScript.Read("list-leftovers.sh", typeof(LeftoversRemoved));

    public override string Id => "recovery.leftovers";

    public override string Title => "No forgotten copy of the database takes up disk space";

    public override string Tries =>
        "Looks beside the data directory for the copies of dead drills, and for data that a recovery or a major "
        + $"upgrade left more than {GraceDays} days ago.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override DrCheck Evaluate(DrTopologyNode node, IReadOnlyList<string> facts, CheckThresholds limits)
    {
        var found = facts.Select(line => line.Split(' ', 3)).DistinctBy(words => words[2]).ToList();
        var names = string.Join(", ", found.Select(
            words => $"{words[2]} ({ByteSize.ToText(long.Parse(words[1], CultureInfo.InvariantCulture))})"));
        var remedies = found.GroupBy(words => words[0], words => words[2]).Select(paths => paths.Key switch
        {
            "copy" => $"A drill removes the copies of dead ones: Invoke-PgRestoreDrill -Node {node.Name}.",
            "kept" => "Get-PgKeptData lists the data that recoveries have kept, and Remove-PgKeptData removes it.",
            _ => $"If you no longer need the data of another version, delete {string.Join(", ", paths)}.",
        });
        return found is []
            ? Verdict.Pass(node.Name, Expected, "none")
            : Verdict.Warn(node.Name, Expected, names, $"old data takes up space: {names}", string.Join(' ', remedies));
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) =>
        [.. DrillRecords.NodesOf(context.Deployment)];

    protected override async Task<IReadOnlyList<string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var data = paths.PostgresDataDirectory!.TrimEnd('/');
        var (before, after) = PostgresPrograms.Around(data, topology.Postgres!.Version) ?? ("", "");
        var list = new ObservingCommand("sh", "-c", s_script, "sh", data, before, after, $"{GraceDays}")
        {
            User = "root",
            Title = "the search for old copies of the database",
        };
        return (await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines;
    }
}
