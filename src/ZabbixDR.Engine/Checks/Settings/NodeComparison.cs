using System.Globalization;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares the topology file with one node.</summary>
/// <param name="topology">The topology file.</param>
/// <checks commands="Test-DrTopology">
/// <check id="node.reachable">The node can be reached.</check>
/// <check id="node.machineId">The node has the machine id of the topology.</check>
/// <check id="node.roles">The services of the node's roles run, and those of other roles do not.</check>
/// <check id="patroni.configFile">Patroni uses the configuration file that the topology names.</check>
/// <check id="patroni.name">Patroni's member name is the name of the node.</check>
/// <check id="patroni.namespace">Patroni uses the key prefix of the topology.</check>
/// <check id="patroni.rest.port">Patroni's REST API has the port of the topology.</check>
/// <check id="patroni.scope">Patroni has the cluster name of the topology.</check>
/// <check id="pooler.unit">The connection pooler runs.</check>
/// <check id="postgres.dataDirectory">Patroni uses the data directory of the topology.</check>
/// <check id="postgres.port">Patroni gives PostgreSQL the port of the topology.</check>
/// <check id="postgres.version">The data directory has the major version of the topology.</check>
/// <check id="pgbackrest.cipherPass">
/// The repository is encrypted on the node if, and only if, the topology says so.
/// </check>
/// <check id="pgbackrest.configFile">pgBackRest's configuration file exists.</check>
/// <check id="pgbackrest.dataDirectory">pg1-path is the data directory of the topology.</check>
/// <check id="pgbackrest.repository">The repository has the type and the path of the topology.</check>
/// <check id="pgbackrest.repository.bucket">The repository has the bucket of the topology.</check>
/// <check id="pgbackrest.repository.host">The node uses the repository host of the topology.</check>
/// <check id="pgbackrest.stanza">pgBackRest's configuration has the stanza of the topology.</check>
/// </checks>
internal sealed class NodeComparison(DrTopology topology)
{
    internal const string PgBackRestFileId = "pgbackrest.configFile";
    private const string PoolerId = "pooler.unit";
    private const string MachineId = "node.machineId";
    private const string RolesId = "node.roles";
    private const string PatroniFileId = "patroni.configFile";
    private const string VersionId = "postgres.version";

    /// <summary>Compares the node with the file.</summary>
    /// <exception cref="DrException">The node cannot be asked at all.</exception>
    public async Task<IReadOnlyList<DrCheck>> RunAsync(INode node, CancellationToken cancellation)
    {
        var layout = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = new NodePaths(topology, layout);
        var comparisons = new List<(string Id, Func<Task<IReadOnlyList<DrCheck>>> Compare)>();
        if (node.Definition.MachineId is { } machine)
        {
            comparisons.Add((MachineId, () => MachineAsync(node, machine, cancellation)));
        }

        comparisons.Add((RolesId, () => RolesAsync(node, paths, cancellation)));
        if (node.Definition.Roles.Contains(NodeRole.Postgres)
            && topology is { Postgres: { } postgres, Patroni: { } patroni })
        {
            comparisons.Add((PatroniFileId, () => PatroniAsync(node, paths, patroni, postgres, cancellation)));
            comparisons.Add((VersionId, () => VersionAsync(node, paths, postgres, cancellation)));
        }

        if (node.Definition.Roles.Contains(NodeRole.Postgres) && topology.Pooler is { } pooler)
        {
            comparisons.Add((PoolerId, () => PoolerAsync(node, pooler.Unit, cancellation)));
        }

        if (topology is { PgBackRest: { } settings, Postgres: { } server }
            && RepositoryHost.Works(topology, node.Definition))
        {
            var user = node.Definition.Roles.Contains(NodeRole.Postgres) ? server.User : settings.HostUser;
            comparisons.Add((PgBackRestFileId, () => PgBackRestAsync(node, paths, settings, user, cancellation)));
        }

        var checks = new List<DrCheck>
        {
            Comparison.Pass("node.reachable", node.Name, "reachable", $"reachable ({layout.Name})"),
        };
        foreach (var (id, compare) in comparisons)
        {
            checks.AddRange(await Comparison.OrUnknownAsync(id, node.Name, compare).ConfigureAwait(false));
        }

        return checks;
    }

    private static async Task<IReadOnlyList<DrCheck>> MachineAsync(
        INode node, string expected, CancellationToken cancellation)
    {
        var actual = await NodeIdentity.ReadAsync(node, cancellation).ConfigureAwait(false);
        return [Comparison.Same(MachineId, node.Name, expected, actual)];
    }

    private static async Task<IReadOnlyList<DrCheck>> PoolerAsync(
        INode node, string unit, CancellationToken cancellation)
    {
        var command = new ObservingCommand("systemctl", "show", "--property=ActiveState", "--value", unit);
        var state = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Output.Trim();
        return [Comparison.Same(PoolerId, node.Name, $"{unit} active", $"{unit} {state}")];
    }

    // One command for all units. The services of the node's roles must run, and those of other roles must not.
    private static async Task<IReadOnlyList<DrCheck>> RolesAsync(
        INode node, NodePaths paths, CancellationToken cancellation)
    {
        NodeRole[] roles = [NodeRole.Postgres, NodeRole.Etcd, NodeRole.ZabbixServer];
        var units = roles.Select(role => paths.UnitOf(role)!).ToList();
        var command = new ObservingCommand("systemctl", ["show", "--property=ActiveState", "--value", .. units]);
        var shown = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var states = shown.Lines.Where(line => line.Length > 0);
        return
        [
            .. roles.Zip(units, states)
                .Select(found => CompareRole(node, found.First, found.Second, found.Third)).OfType<DrCheck>(),
        ];
    }

    private static DrCheck? CompareRole(INode node, NodeRole role, string unit, string state)
    {
        const string Active = "active";
        var (name, actual) = (YamlSection.Dashed(role.ToString()), $"{unit} {state}");
        return (node.Definition.Roles.Contains(role), state == Active) switch
        {
            (true, true) => Comparison.Pass(RolesId, node.Name, actual, actual),
            (true, false) => Comparison.Fail(
                RolesId,
                node.Name,
                $"{unit} {Active}",
                actual,
                $"the node has the role {name} in the topology file, but {unit} is {state}"),
            (false, true) => Comparison.Warn(
                RolesId,
                node.Name,
                $"no {name}",
                actual,
                $"{unit} runs, but the node does not have the role {name} in the topology file",
                "Add the role, or stop the service."),
            _ => null,
        };
    }

    private static async Task<IReadOnlyList<DrCheck>> PatroniAsync(
        INode node, NodePaths paths, PatroniSettings patroni, PostgresSettings postgres, CancellationToken cancellation)
    {
        var unit = await PatroniUnit.ReadAsync(node, paths.PatroniUnit, cancellation).ConfigureAwait(false);
        var path = unit.ConfigFile ?? paths.PatroniConfigFile;
        var found = await PatroniOnNode.ReadAsync(node, unit, paths.PatroniConfigFile, cancellation)
            .ConfigureAwait(false);
        if (found is not { File: var file })
        {
            return [Same(PatroniFileId, path, null)];
        }

        var port = file.PostgresPort ?? new PostgresSettings { Version = 0 }.Port;
        return
        [
            Same(PatroniFileId, paths.PatroniConfigFile, path),
            Same("patroni.name", node.Name, file.Name),
            Same("patroni.scope", patroni.Scope, file.Scope),
            Same("patroni.namespace", patroni.Namespace.TrimEnd('/'), file.Namespace ?? "/service"),
            Same("patroni.rest.port", Text(patroni.RestPort), Text(file.RestPort)),
            Same("postgres.dataDirectory", paths.PostgresDataDirectory, file.DataDirectory),
            Same("postgres.port", Text(postgres.Port), Text(port)),
        ];

        DrCheck Same(string key, string? expected, string? actual) =>
            Comparison.Same(key, node.Name, expected, actual);
    }

    private static async Task<IReadOnlyList<DrCheck>> VersionAsync(
        INode node, NodePaths paths, PostgresSettings postgres, CancellationToken cancellation)
    {
        var path = $"{paths.PostgresDataDirectory}/PG_VERSION";
        var actual = await NodeFiles.ReadTextAsync(node, path, cancellation, postgres.User).ConfigureAwait(false);
        return [Comparison.Same(VersionId, node.Name, Text(postgres.Version), actual?.Trim())];
    }

    private async Task<IReadOnlyList<DrCheck>> PgBackRestAsync(
        INode node, NodePaths paths, PgBackRestSettings settings, string user, CancellationToken cancellation)
    {
        var sources = await PgBackRestSources.ReadAsync(node, paths.PgBackRestConfigFiles, user, cancellation)
            .ConfigureAwait(false);
        if (sources.Whole is not { } text)
        {
            var expected = string.Join(" or ", paths.PgBackRestConfigFiles);
            return [Comparison.Same(PgBackRestFileId, node.Name, expected, null)];
        }

        PgBackRestFile Of(RepositorySettings one) => PgBackRestFile.Parse(text, settings.Stanza, one.Number);
        return
        [
            Comparison.Pass(PgBackRestFileId, node.Name, sources.Path, sources.Path),
            .. CompareStanza(node, settings, paths, Of(settings.Repository)),
            .. settings.Repositories.SelectMany(one => CompareRepository(node, one, Of(one))
                .Select(check => settings.OtherRepositories.Count == 0
                    ? check
                    : check with { Finding = $"repository {one.Number}: {check.Finding}" })),
        ];
    }

    private static IEnumerable<DrCheck> CompareStanza(
        INode node, PgBackRestSettings settings, NodePaths paths, PgBackRestFile file)
    {
        var stanzas = file.Stanzas.Count == 0 ? null : string.Join(", ", file.Stanzas);
        var actual = file.Stanzas.Contains(settings.Stanza) ? settings.Stanza : stanzas;
        yield return Comparison.Same("pgbackrest.stanza", node.Name, settings.Stanza, actual);
        if (node.Definition.Roles.Contains(NodeRole.Postgres)
            && file.DataDirectories.TryGetValue(settings.Stanza, out var directory))
        {
            yield return Comparison.Same(
                "pgbackrest.dataDirectory", node.Name, paths.PostgresDataDirectory, directory);
        }
    }

    private IEnumerable<DrCheck> CompareRepository(INode node, RepositorySettings repository, PgBackRestFile file)
    {
        if (repository.Host is { } host && host != node.Name)
        {
            // Only the repository host knows the path and the retention. Another repository host knows nothing of it.
            var address = topology.Nodes.First(one => one.Name == host).Address;
            return node.Definition.Roles.Contains(NodeRole.Postgres)
                ? [Same("repository.host", address, file.RepositoryHost)]
                : [];
        }

        var type = repository.Type == RepositoryType.S3 ? "s3" : "posix";
        DrCheck[] bucket = repository.Bucket is null
            ? []
            : [Same("repository.bucket", repository.Bucket, file.Bucket)];

        // With a repository host, pgBackRest takes the type and the path from there.
        var actual = file.RepositoryHost is { } other ? $"on {other}" : $"{file.RepositoryType} {file.RepositoryPath}";
        return
        [
            Same("repository", $"{type} {repository.Path}", actual),
            .. bucket,
            .. RetentionComparison.Of(node.Name, repository, file),
            Same("cipherPass", Encrypted(repository.CipherPass is not null), Encrypted(file.IsEncrypted)),
        ];

        DrCheck Same(string key, string? expected, string? actual) =>
            Comparison.Same($"pgbackrest.{key}", node.Name, expected, actual);
    }

    private static string Encrypted(bool isEncrypted) => isEncrypted ? "encrypted" : "not encrypted";

    private static string? Text(int? number) => number?.ToString(CultureInfo.InvariantCulture);
}
