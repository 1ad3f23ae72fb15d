using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>The programs that the module runs on a node are installed.</summary>
internal sealed class NodeProgramsPresent(LayoutAdvice advice) : NodeCheck<IReadOnlyDictionary<string, string>>
{
    // Without script(1), a read-only command under sudo may outlive a connection that breaks.
    private const string Recommended = "script";
    // A recovery measures with it how far the WAL goes. It is among PostgreSQL's programs, and not in the PATH.
    private const string WalDump = "pg_waldump";

    private const string InstallRecommended = "Install it (bsdutils, util-linux or util-linux-script). "
        + "It terminates commands that run under sudo when the connection is lost.";

    private static readonly string[] s_everywhere = ["systemctl", "sudo", "tar"];

    public override string Id => "node.programs";

    public override string Title => "The programs that the module needs are installed";

    public override string Tries =>
        "Looks for the programs of each node's roles in the PATH of the login user, and for pg_waldump among "
            + "PostgreSQL's programs. Asks for their versions.";

    public override DrCheck Evaluate(
        DrTopologyNode node, IReadOnlyDictionary<string, string> facts, CheckThresholds limits)
    {
        var needed = Needed(node.Roles);
        var expected = string.Join(", ", needed.Select(Either));
        var actual = string.Join("; ", facts.Where(program => program.Key != Recommended)
            .Select(program => program.Value.Length > 0 ? program.Value : program.Key));
        var missing = needed.Where(programs => !programs.Any(facts.ContainsKey)).Select(Either).ToList();
        if (missing.Count > 0)
        {
            var remedy = missing is [WalDump]
                ? "Install it among PostgreSQL's programs, or correct postgres.binDirectory in the topology file."
                : "Install what is missing, or add its directory to the PATH of the login user.";
            var finding = $"not installed: {string.Join(", ", missing)}";
            return Verdict.Fail(node.Name, expected, actual, finding, remedy);
        }

        return facts.ContainsKey(Recommended)
            ? Verdict.Pass(node.Name, expected, actual)
            : Verdict.Warn(node.Name, expected, actual, $"not installed: {Recommended}", InstallRecommended);
    }

    protected override async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var names = Needed(node.Definition.Roles).SelectMany(programs => programs).Append(Recommended);
        var paths = await context.Deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var bin = paths.PostgresBinDirectory;
        var found = await NodePrograms
            .FindAsync(node, names.Select(name => name == WalDump ? $"{bin}/{name}" : name), cancellation)
            .ConfigureAwait(false);
        return found.ToDictionary(one => UnixPath.Name(one.Key), one => one.Value, StringComparer.Ordinal);
    }

    private List<string[]> Needed(IReadOnlyList<NodeRole> roles)
    {
        var needed = s_everywhere.Select(program => new[] { program }).ToList();
        if (roles.Contains(NodeRole.Postgres) || roles.Contains(NodeRole.Repository))
        {
            needed.Add(["pgbackrest"]);
        }

        if (roles.Contains(NodeRole.Postgres))
        {
            needed.AddRange(advice.Programs.Append(WalDump).Select(program => new[] { program }));
        }

        if (roles.Contains(NodeRole.Etcd))
        {
            // To restore a snapshot: etcdutl since etcd 3.5, etcdctl before. And to rename the data directory.
            needed.AddRange([["etcdutl", "etcdctl"], ["perl", "python3"]]);
        }

        return needed;
    }

    private static string Either(string[] programs) => string.Join(" or ", programs);
}
