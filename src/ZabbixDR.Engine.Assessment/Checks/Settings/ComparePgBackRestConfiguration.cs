using ZabbixDR.Engine.Backups;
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
            checks.AddRange(outcome.Value.Checks ?? [Verdict.Unknown(FileId, node.Name, outcome.Failure!)]);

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
        .. await Verdict.OrUnknownAsync(
            SecretId, node.Name, () => SecretsAsync(deployment, node, path, cancellation)).ConfigureAwait(false),
        .. await Verdict.OrUnknownAsync(
            EnvironmentId, node.Name, () => EnvironmentAsync(deployment, node, cancellation)).ConfigureAwait(false),
    ];

    private static async Task<(List<DrCheck>? Checks, PgBackRestOnNode? Configuration)> CompareAsync(
        DeploymentSession deployment, INode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var (client, name) = (deployment.PgBackRest.Within(timeLimit), node.Name);
        var configuration = await deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false);
        var path = configuration.Path;
        var user = client.UserOn(node.Definition);
        var reader = client.ConfigurationOn(node);
        var access = await reader.DescribeAsync(path, cancellation).ConfigureAwait(false);
        var entries = await PgBackRestEntries.WithoutSecretsAsync(deployment, node, cancellation).ConfigureAwait(false);
        var secrets = await CompareSecretsAndVariablesAsync(deployment, node, path, cancellation).ConfigureAwait(false);
        var accepted = await Verdict.OrUnknownAsync(
            AcceptedId,
            name,
            async () => [Accepted(name, await reader.ComplaintsAsync(cancellation).ConfigureAwait(false))])
            .ConfigureAwait(false);
        return (
            [
                Verdict.Pass(name, null, path) with { Id = FileId },
                Verdict.Same(Prefix + "owner", name, $"{user}:{user} 640", access),
                .. entries.Where(entry => entry is { IsDefault: false, IsSecret: false })
                    .Select(entry => Option(name, entry, entry.ValueIn(configuration.Text, client.Stanza))),
                .. secrets,
                Duplicates(name, configuration.Text) with { Id = DuplicateId },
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
                Verdict.Skipped(node.Name, "the login user cannot read Patroni's settings"),
            null => Verdict.Unknown(EnvironmentId, node.Name, failure!),
            [] => Verdict.Pass(node.Name, Expected, Expected),
            _ => Verdict.Fail(
                node.Name,
                Expected,
                actual,
                $"{actual} overrides pgBackRest's configuration",
                "Remove the variable, or correct the topology file."),
        };
        return [check with { Id = EnvironmentId }];
    }

    private static DrCheck Option(string node, ConfigurationEntry entry, string? value)
    {
        const string Id = Prefix + "option";
        var expected = $"{entry.Name}={entry.Value}";
        if (entry.IsMetBy(value))
        {
            return Verdict.Pass(node, expected, expected) with { Id = Id };
        }

        var actual = value is null ? "absent" : $"{entry.Name}={value}";
        var finding = $"{entry.Name} is {value ?? "absent"}, but the topology file requires {entry.Value}";
        var isProtected = entry.Name.Split('-') is [['r', 'e', 'p', 'o', ..], "type"]
            && HostOptions.IsProtectedType(value);
        var remedy = entry.Name switch
        {
            _ when isProtected => HostOptions.TypeRemedy(entry.Name, value!),
            _ when entry.Name.Contains("-retention-", StringComparison.Ordinal) => RetentionRemedy,
            _ => "Run Install-PgBackRestConfiguration, or correct the topology file.",
        };
        return Verdict.Fail(node, expected, actual, finding, remedy) with { Id = Id };
    }

    private static async Task<IReadOnlyList<DrCheck>> SecretsAsync(
        DeploymentSession deployment, INode node, string path, CancellationToken cancellation)
    {
        string text;
        try
        {
            var settings = deployment.SettingsOf(node, cancellation);
            text = (await settings.PgBackRestWithSecretsAsync().ConfigureAwait(false)).Whole ?? "";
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
            return Verdict.Pass(node, expected, expected) with { Id = SecretId };
        }

        var (actual, finding) = value is null
            ? ("absent", $"{entry.Name} is absent")
            : ("different", $"{entry.Name} is not the secret in the topology file");
        const string Remedy = "Correct the secret, or run Install-PgBackRestConfiguration. "
            + "It tests that the secret opens the repository before it writes the file.";
        return Verdict.Fail(node, expected, actual, finding, Remedy) with { Id = SecretId };
    }

    private static DrCheck Duplicates(string node, ConfigurationText text)
    {
        const string Expected = "each option once";
        var duplicates = text.Options.GroupBy(option => (option.Section, option.Name))
            .Where(same => same.Count() > 1 && !OptionNames.IsList(same.Key.Name))
            .Select(same => $"[{same.Key.Section}] {same.Key.Name}").ToList();
        return duplicates.Count == 0
            ? Verdict.Pass(node, Expected, Expected)
            : Verdict.Warn(
                node,
                Expected,
                string.Join(", ", duplicates),
                "pgBackRest rejects an option that is set twice. It reads pgbackrest.conf and conf.d together",
                "Remove one of them.");
    }

    private static DrCheck Accepted(string node, IReadOnlyList<string> complaints)
    {
        const string Expected = "accepted by pgBackRest";
        const string Remedy = "Remove the option, or install a pgBackRest version that supports it.";
        var actual = string.Join("; ", complaints);
        return complaints.Count == 0
            ? Verdict.Pass(node, Expected, Expected) with { Id = AcceptedId }
            : Verdict.Fail(node, Expected, actual, $"pgBackRest reports: {actual}", Remedy) with { Id = AcceptedId };
    }

    // The options in the topology were compared with it. This finds differences in all others too, except in
    // pg2-host and its like: for backup-standby, each server names the other one.
    private static IEnumerable<DrCheck> CompareNodes(List<string> names, List<PgBackRestOnNode> found)
    {
        const string Expected = "the same on each node";
        const string Remedy = "Run Install-PgBackRestConfiguration. If the topology has no key for this option, "
            + "correct it on the node. After a failover, the other node's file is used.";
        var differing = found
            .SelectMany(one => one.Text.Options.Select(option => (option.Section, option.Name))).Distinct()
            .Where(option => option.Name.Split('-') is not [['p', 'g', ..], "host"])
            .Where(option => found.Select(one => one.Text.Find(option.Section, option.Name)).Distinct().Count() > 1)
            .ToList();
        return differing.Count == 0
            ? [Verdict.Pass(null, Expected, Expected) with { Id = NodesId }]
            : differing.Select(option =>
            {
                var values = found.Select(one => one.Text.Find(option.Section, option.Name) ?? "absent");
                var actual = string.Join("; ", names.Zip(values, (name, value) => $"{name}: {value}"));
                var finding = $"[{option.Section}] {option.Name} differs between the nodes";
                return Verdict.Fail(null, Expected, actual, finding, Remedy) with { Id = NodesId };
            });
    }
}
