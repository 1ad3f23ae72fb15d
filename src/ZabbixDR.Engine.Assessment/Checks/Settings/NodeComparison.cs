using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation.Drift;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares the topology file with one node.</summary>
/// <param name="topology">The topology file.</param>
/// <checks commands="Test-DrTopology">
/// <check id="node.reachable">The node can be reached.</check>
/// <check id="node.machineId">The node's machine id matches the topology.</check>
/// <check id="node.roles">The services of the node's roles are running, and those of other roles are not.</check>
/// <check id="patroni.configFile">Patroni uses the configuration file that the topology names.</check>
/// <check id="patroni.name">Patroni's member name is the name of the node.</check>
/// <check id="patroni.namespace">Patroni's key prefix matches the topology.</check>
/// <check id="patroni.rest.port">The port of Patroni's REST API matches the topology.</check>
/// <check id="patroni.scope">Patroni's cluster name matches the topology.</check>
/// <check id="pooler.unit">The connection pooler is running.</check>
/// <check id="postgres.configDirectory">A single server's postgresql.conf is where the topology expects it.</check>
/// <check id="postgres.dataDirectory">Patroni or postgresql.conf names the topology's data directory.</check>
/// <check id="postgres.port">The port that Patroni sets for PostgreSQL matches the topology.</check>
/// <check id="postgres.version">The data directory's major version matches the topology.</check>
/// <check id="pgbackrest.cipherPass">
/// The repository is encrypted on the node if, and only if, the topology says so.
/// </check>
/// <check id="pgbackrest.configFile">pgBackRest's configuration file exists.</check>
/// <check id="pgbackrest.dataDirectory">pg1-path matches the data directory in the topology.</check>
/// <check id="pgbackrest.repository">The repository's type and path match the topology.</check>
/// <check id="pgbackrest.repository.bucket">The repository's bucket matches the topology.</check>
/// <check id="pgbackrest.repository.host">The node's repository host matches the topology.</check>
/// <check id="pgbackrest.stanza">pgBackRest's configuration has the stanza that the topology names.</check>
/// </checks>
internal sealed class NodeComparison(DrTopology topology)
{
    internal const string PgBackRestFileId = PgBackRestSettingsOfNode.FileId;
    private const string PoolerId = "pooler.unit";
    private const string MachineId = "node.machineId";
    private const string RolesId = "node.roles";

    /// <summary>Compares the node with the file.</summary>
    /// <exception cref="DrException">The node cannot be asked at all.</exception>
    public async Task<IReadOnlyList<DrCheck>> RunAsync(INode node, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var comparisons = new List<(string Id, Func<Task<IReadOnlyList<DrCheck>>> Compare)>();
        if (node.Definition.MachineId is { } machine)
        {
            comparisons.Add((MachineId, () => MachineAsync(node, machine, cancellation)));
        }

        comparisons.Add((RolesId, () => RolesAsync(node, paths, cancellation)));
        if (node.Definition.Roles.Contains(NodeRole.Postgres) && topology.Pooler is { } pooler)
        {
            comparisons.Add((PoolerId, () => PoolerAsync(node, pooler.Unit, cancellation)));
        }

        var checks = new List<DrCheck>
        {
            Verdict.Pass(node.Name, "reachable", $"reachable ({paths.Layout.Name})") with { Id = "node.reachable" },
        };
        foreach (var (id, compare) in comparisons)
        {
            checks.AddRange(await Verdict.OrUnknownAsync(id, node.Name, compare).ConfigureAwait(false));
        }

        var settings = await ReadNodeSettings.RunAsync(topology, node, null, null, cancellation).ConfigureAwait(false);
        return [.. checks, .. Compare(settings)];
    }

    private static async Task<IReadOnlyList<DrCheck>> MachineAsync(
        INode node, string expected, CancellationToken cancellation)
    {
        var actual = await NodeIdentity.ReadAsync(node, cancellation).ConfigureAwait(false);
        return [Verdict.Same(MachineId, node.Name, expected, actual)];
    }

    private static async Task<IReadOnlyList<DrCheck>> PoolerAsync(
        INode node, string unit, CancellationToken cancellation)
    {
        var shown = await UnitProperties.ReadAsync(node, unit, "ActiveState", cancellation).ConfigureAwait(false);
        return [Verdict.Same(PoolerId, node.Name, $"{unit} active", $"{unit} {shown["ActiveState"]}")];
    }

    // One command for all units. The services of the node's roles must run, and those of other roles must not.
    private static async Task<IReadOnlyList<DrCheck>> RolesAsync(
        INode node, NodePaths paths, CancellationToken cancellation)
    {
        NodeRole[] roles = [NodeRole.Postgres, NodeRole.Etcd, NodeRole.ZabbixServer];
        var units = roles.Select(role => paths.UnitOf(role)!).ToList();
        var shown = await UnitProperties.ReadAsync(node, units, "ActiveState", cancellation).ConfigureAwait(false);
        return
        [
            .. roles.Zip(units, shown.Select(unit => unit["ActiveState"]))
                .Select(found => CompareRole(node, found.First, found.Second, found.Third)).OfType<DrCheck>()
                .Select(check => check with { Id = RolesId }),
        ];
    }

    private static DrCheck? CompareRole(INode node, NodeRole role, string unit, string state)
    {
        const string Active = "active";
        var (name, actual) = (YamlSection.Dashed(role.ToString()), $"{unit} {state}");
        return (node.Definition.Roles.Contains(role), state == Active) switch
        {
            (true, true) => Verdict.Pass(node.Name, actual, actual),
            (true, false) => Verdict.Fail(
                node.Name,
                $"{unit} {Active}",
                actual,
                $"the node has the role {name} in the topology file, but {unit} is {state}",
                Verdict.CorrectEither),
            (false, true) => Verdict.Warn(
                node.Name,
                $"no {name}",
                actual,
                $"{unit} is running, but the node does not have the role {name} in the topology file",
                "Add the role, or stop the service."),
            _ => null,
        };
    }

    private static DrCheck Compare(string node, Setting setting)
    {
        var check = Verdict.Same(setting.CheckId!, node, setting.Stated, setting.Value);
        return setting switch
        {
            { CheckId: PgBackRestFileId, Value: null } => check with
            {
                Finding = $"pgBackRest is not set up on this node: there is no {setting.Stated}",
                Remediation = "Run Install-PgBackRestConfiguration. If the file is elsewhere, set "
                    + "pgbackrest.configFile in the topology file.",
            },

            // The packages install a sample file without a stanza.
            { CheckId: "pgbackrest.stanza", Value: null } => check with
            {
                Finding = $"pgBackRest is not set up on this node: its file has no stanza {setting.Stated}",
                Remediation = "Run Install-PgBackRestConfiguration -Merge. If the stanza has another name, correct "
                    + "pgbackrest.stanza in the topology file.",
            },
            _ => check,
        };
    }

    private IEnumerable<DrCheck> Compare(NodeSettings node)
    {
        return
        [
            .. from setting in node.Settings
               where setting.CheckId is not null
               select Of(setting.Repository, Compare(node.Name, setting)),
            .. from repository in node.Repositories
               from check in RetentionComparison.Of(node.Name, repository.Stated, repository.File)
               select Of(repository.Stated.Number, check),
            .. node.Unread.Select(part => Verdict.Unknown(part.Id, node.Name, part.Failure)),
        ];

        DrCheck Of(int? repository, DrCheck check) => repository is null || topology.PgBackRest!.OtherRepositories is []
            ? check
            : check with { Finding = $"repository {repository}: {check.Finding}" };
    }
}
