using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>
/// Compares pgBackRest's configuration on the nodes with the topology, and between the nodes. Secrets are masked on the
/// node. They are compared only if the login user can read the file, and never shown.
/// </summary>
/// <checks commands="Test-PgBackRestConfiguration">
/// <check id="pgbackrest.config.accepted">pgBackRest accepts every option.</check>
/// <check id="pgbackrest.config.duplicate">No option is set twice.</check>
/// <check id="pgbackrest.config.file">The configuration file can be read.</check>
/// <check id="pgbackrest.config.nodes">The PostgreSQL nodes have the same options.</check>
/// <check id="pgbackrest.config.option">An option has the value that the topology requires.</check>
/// <check id="pgbackrest.config.owner">The file belongs to pgBackRest's user and has mode 0640.</check>
/// </checks>
/// <checks commands="Test-PgBackRestConfiguration Test-DrTopology">
/// <check id="pgbackrest.config.environment">
/// No PGBACKREST_ variable in /etc/environment or Patroni's unit contradicts the topology.
/// </check>
/// <check id="pgbackrest.config.secret">A secret on the node matches the one in the topology.</check>
/// </checks>
public static class ComparePgBackRestConfiguration
{
    private const string Prefix = "pgbackrest.config.";
    private const string FileId = Prefix + "file";
    private const string SecretId = Prefix + "secret";
    private const string DuplicateId = Prefix + "duplicate";
    private const string AcceptedId = Prefix + "accepted";
    private const string EnvironmentId = Prefix + "environment";
    private const string NodesId = Prefix + "nodes";
    private const string RetentionRemedy = "If the node's retention is the right one, correct the topology file. "
        + "Otherwise run Install-PgBackRestConfiguration -Merge. It lists the backups that a shorter retention "
        + "removes, and asks.";

    /// <summary>Compares the configurations.</summary>
    /// <param name="throttleLimit">The number of nodes to ask in parallel.</param>
    /// <param name="timeLimit">The longest time for one query to pgBackRest.</param>
    /// <exception cref="DrException"><c>SectionMissing</c>.</exception>
    public static async Task<IReadOnlyList<DrCheck>> RunAsync(
        DeploymentSession deployment,
        IEnumerable<INode> nodes,
        int throttleLimit,
        TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        _ = deployment.PgBackRest;
        var (checks, found) = (new List<DrCheck>(), new List<PgBackRestOnNode>());
        var names = new List<string>();
        var outcomes = nodes.ForEachAsync(
            (node, stop) => CompareAsync(deployment, node, timeLimit, stop), throttleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            var node = outcome.Node;
            checks.AddRange(outcome.Value.Checks ?? [Comparison.Unknown(FileId, node.Name, outcome.Failure!)]);

            // A repository host needs other options than the servers.
            if (outcome.Value.Configuration is { } configuration
                && !RepositoryHost.IsHost(deployment.Topology, node.Definition))
            {
                names.Add(node.Name);
                found.Add(configuration);
            }
        }

        return found.Count > 1 ? [.. checks, .. CompareNodes(names, found)] : checks;
    }

    /// <summary>Compares the topology with a node's secrets, and with the variables that override its file.</summary>
    internal static async Task<IReadOnlyList<DrCheck>> CompareSecretsAndVariablesAsync(
        DeploymentSession deployment, INode node, string path, CancellationToken cancellation) =>
    [
        .. await Comparison.OrUnknownAsync(
            SecretId, node.Name, () => SecretsAsync(deployment, node, path, cancellation)).ConfigureAwait(false),
        .. await Comparison.OrUnknownAsync(
            EnvironmentId, node.Name, () => EnvironmentAsync(deployment, node, cancellation)).ConfigureAwait(false),
    ];

    private static async Task<(List<DrCheck>? Checks, PgBackRestOnNode? Configuration)> CompareAsync(
        DeploymentSession deployment, INode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var (client, name) = (deployment.PgBackRest.Within(timeLimit), node.Name);
        var configuration = await PgBackRestOnNode.ReadAsync(deployment, node, cancellation).ConfigureAwait(false);
        var path = configuration.Path;
        var user = client.UserOn(node.Definition);
        var reader = client.ConfigurationOn(node);
        var access = await reader.DescribeAsync(path, cancellation).ConfigureAwait(false);
        var entries = await PgBackRestEntries.WithoutSecretsAsync(deployment, node, cancellation).ConfigureAwait(false);
        var secrets = await CompareSecretsAndVariablesAsync(deployment, node, path, cancellation).ConfigureAwait(false);
        var accepted = await Comparison.OrUnknownAsync(
            AcceptedId,
            name,
            async () => [Accepted(name, await reader.ComplaintsAsync(cancellation).ConfigureAwait(false))])
            .ConfigureAwait(false);
        return (
            [
                Comparison.Pass(FileId, name, null, path),
                Comparison.Same(Prefix + "owner", name, $"{user}:{user} 640", access),
                .. entries.Where(entry => entry is { IsDefault: false, IsSecret: false })
                    .Select(entry => Option(name, entry, entry.ValueIn(configuration.Text, client.Stanza))),
                .. secrets,
                Duplicates(name, configuration.Text),
                .. accepted,
            ],
            configuration);
    }

    private static async Task<IReadOnlyList<DrCheck>> EnvironmentAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        const string Expected = "no variable that contradicts the topology file";
        var entries = await PgBackRestEntries.WithoutSecretsAsync(deployment, node, cancellation).ConfigureAwait(false);
        var (conflicts, failure) = await DrException
            .TryAsync(() => PgBackRestEnvironment.FindConflictsAsync(deployment.Topology, node, entries, cancellation))
            .ConfigureAwait(false);
        var actual = string.Join(", ", conflicts ?? []);
        var check = conflicts switch
        {
            null when failure!.Kind == DrErrorKind.Permission =>
                Verdict.Skipped(node.Name, "the login user cannot read Patroni's settings") with { Id = EnvironmentId },
            null => Comparison.Unknown(EnvironmentId, node.Name, failure!),
            [] => Comparison.Pass(EnvironmentId, node.Name, Expected, Expected),
            _ => Comparison.Fail(
                EnvironmentId, node.Name, Expected, actual, $"{actual} overrides pgBackRest's configuration") with
            {
                Remediation = "Remove the variable, or correct the topology file.",
            },
        };
        return [check];
    }

    private static DrCheck Option(string node, ConfigurationEntry entry, string? value)
    {
        const string Id = Prefix + "option";
        var expected = $"{entry.Name}={entry.Value}";
        if (entry.IsMetBy(value))
        {
            return Comparison.Pass(Id, node, expected, expected);
        }

        var actual = value is null ? "absent" : $"{entry.Name}={value}";
        var finding = $"{entry.Name} is {value ?? "absent"}, but the topology file requires {entry.Value}";
        var isProtected = entry.Name.Split('-') is [['r', 'e', 'p', 'o', ..], "type"]
            && HostOptions.IsProtectedType(value);
        return Comparison.Fail(Id, node, expected, actual, finding) with
        {
            Remediation = entry.Name switch
            {
                _ when isProtected => HostOptions.TypeRemedy(entry.Name, value!),
                _ when entry.Name.Contains("-retention-", StringComparison.Ordinal) => RetentionRemedy,
                _ => "Run Install-PgBackRestConfiguration, or correct the topology file.",
            },
        };
    }

    private static async Task<IReadOnlyList<DrCheck>> SecretsAsync(
        DeploymentSession deployment, INode node, string path, CancellationToken cancellation)
    {
        string text;
        try
        {
            var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
            var files = new NodePaths(deployment.Topology, platform).PgBackRestConfigFiles;
            var user = deployment.PgBackRest.UserOn(node.Definition);
            var sources = await PgBackRestSources.ReadAsync(node, files, user, cancellation).ConfigureAwait(false);
            text = sources.Whole ?? "";
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Permission)
        {
            var finding = $"the login user cannot read the secrets in {path}; the other options were compared";
            return [Verdict.Skipped(node.Name, finding) with { Id = SecretId }];
        }

        var configured = ConfigurationText.Parse(text);
        var entries = await PgBackRestEntries.OfAsync(deployment, node, cancellation).ConfigureAwait(false);
        return
        [
            .. entries.Where(entry => entry.IsSecret)
                .Select(entry => Secret(node.Name, entry, entry.ValueIn(configured, deployment.PgBackRest.Stanza))),
        ];
    }

    private static DrCheck Secret(string node, ConfigurationEntry entry, string? value)
    {
        var expected = $"{entry.Name} as in the topology file";
        if (value == entry.Value)
        {
            return Comparison.Pass(SecretId, node, expected, expected);
        }

        var (actual, finding) = value is null
            ? ("absent", $"{entry.Name} is absent")
            : ("different", $"{entry.Name} is not the secret in the topology file");
        return Comparison.Fail(SecretId, node, expected, actual, finding) with
        {
            Remediation = "Correct the secret, or run Install-PgBackRestConfiguration. "
                + "It tests that the secret opens the repository before it writes the file.",
        };
    }

    private static DrCheck Duplicates(string node, ConfigurationText text)
    {
        const string Expected = "each option once";
        var duplicates = text.Options.GroupBy(option => (option.Section, option.Name))
            .Where(same => same.Count() > 1 && !OptionNames.IsList(same.Key.Name))
            .Select(same => $"[{same.Key.Section}] {same.Key.Name}").ToList();
        return duplicates.Count == 0
            ? Comparison.Pass(DuplicateId, node, Expected, Expected)
            : Comparison.Warn(
                DuplicateId,
                node,
                Expected,
                string.Join(", ", duplicates),
                "pgBackRest rejects an option that is set twice. It reads pgbackrest.conf and conf.d together",
                "Remove one of them.");
    }

    private static DrCheck Accepted(string node, IReadOnlyList<string> complaints)
    {
        const string Expected = "accepted by pgBackRest";
        var actual = string.Join("; ", complaints);
        return complaints.Count == 0
            ? Comparison.Pass(AcceptedId, node, Expected, Expected)
            : Comparison.Fail(AcceptedId, node, Expected, actual, $"pgBackRest reports: {actual}") with
            {
                Remediation = "Remove the option, or install a pgBackRest version that supports it.",
            };
    }

    // The options in the topology were compared with it. This finds differences in all others too, except in
    // pg2-host and its like: for backup-standby, each server names the other one.
    private static IEnumerable<DrCheck> CompareNodes(List<string> names, List<PgBackRestOnNode> found)
    {
        const string Expected = "the same on each node";
        var differing = found
            .SelectMany(one => one.Text.Options.Select(option => (option.Section, option.Name))).Distinct()
            .Where(option => option.Name.Split('-') is not [['p', 'g', ..], "host"])
            .Where(option => found.Select(one => one.Text.Find(option.Section, option.Name)).Distinct().Count() > 1)
            .ToList();
        return differing.Count == 0
            ? [Comparison.Pass(NodesId, null, Expected, Expected)]
            : differing.Select(option =>
            {
                var values = found.Select(one => one.Text.Find(option.Section, option.Name) ?? "absent");
                var actual = string.Join("; ", names.Zip(values, (name, value) => $"{name}: {value}"));
                var finding = $"[{option.Section}] {option.Name} differs between the nodes";
                return Comparison.Fail(NodesId, null, Expected, actual, finding) with
                {
                    Remediation = "Run Install-PgBackRestConfiguration. If the topology has no key for this option, "
                        + "correct it on the node. After a failover, the other node's file is used.",
                };
            });
    }
}
