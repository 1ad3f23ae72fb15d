using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Compares what is installed on a new host with what the restored configuration will need.</summary>
internal static partial class HostSoftware
{
    private static readonly string s_script = NodeScript.Read("missing-programs.sh");

    /// <summary>Adds to a host what it lacks, and which units of the old host it can start.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="host">The host.</param>
    /// <param name="archived">The old host; null if it is not known.</param>
    /// <param name="libraries">The libraries that the primary uses; null for those in the archive.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/> and <see cref="ArchiveReader"/>.</exception>
    public static async Task<NewHost> CompareAsync(
        DeploymentSession deployment,
        NewHost host,
        ArchivedNode? archived,
        IReadOnlyList<string>? libraries,
        CancellationToken cancellation)
    {
        var old = archived?.Files;
        var units = OldUnits.Of(old, host.Units, deployment.Topology);
        var vital = host.Units.Concat(units.Services.Intersect([CompanionService.PoolerUnit(deployment.Topology)]));
        var files = new RestoredFiles(deployment.Configuration, archived, host.Node);
        units = await WithoutJobsAsync(units, old, files, cancellation).ConfigureAwait(false);
        var needed = await ProgramsOfAsync(host.Node, vital, files, cancellation).ConfigureAwait(false);
        if (host.Node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            needed.AddRange([$"program {host.Paths.PostgresBinDirectory}/postgres", "program pgbackrest"]);
            needed.AddRange((libraries ?? old?.References?.Libraries ?? []).Select(name => $"library {name}"));

            // An archive that followed no references has Patroni's file, and not the folder that it names.
            var patroni = old is { References: null } && files.Paths.Contains(host.Paths.PatroniConfigFile)
                ? await files.ReadAsync(host.Paths.PatroniConfigFile, cancellation).ConfigureAwait(false)
                : null;
            needed.AddRange(ConfigDir().Matches(patroni ?? "").Select(match => match.Groups[1].Value.TrimEnd('/'))
                .Where(folder => folder != host.Paths.PostgresDataDirectory)
                .Where(folder => !files.Paths.Contains($"{folder}/postgresql.conf"))
                .Select(folder => $"config_dir {folder}"));
        }

        var useful = units.Services.Where(unit => !OldUnits.IsWritten(old, unit)).Select(unit => $"service {unit}")
            .Concat((old?.References?.Programs ?? []).Select(path => $"program {path}"));
        var missing = await MissingAsync(host.Node, host.Paths.PostgresBinDirectory, needed.Union(useful), cancellation)
            .ConfigureAwait(false);
        var now = await NodeFacts.ReadAsync(host.Node, cancellation).ConfigureAwait(false);
        var ofServer = host.Node.Definition.Roles.Contains(NodeRole.Postgres) ? old?.Facts?.Packages : null;
        return host with
        {
            Missing = [.. missing.Intersect(needed).Select(name => $"the {name}"), .. host.Missing],
            OwnUnits = units.Own,
            Services = [.. units.Services.Where(unit => !missing.Contains($"service {unit}"))],
            ArchivedFiles =
                [.. (old?.Entries ?? []).Where(one => one.Type == ManifestEntryType.File).Select(one => one.Path)],
            Enabled = now.EnabledUnits,
            Unowned = [.. UnownedOf(old, now)],
            Differences =
            [
                .. missing.Except(needed),
                .. PackagesOf(old?.Facts).Except(PackagesOf(now)),
                .. CollationLibraries.Lost(ofServer ?? [], now.Packages),
                .. units.Others.Except(now.EnabledUnits).Select(unit => $"{unit} enabled"),
            ],
        };
    }

    /// <summary>Those of the wanted things that a node lacks. Each is a kind and a name: "library amcheck".</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<string>> MissingAsync(
        INode node, string? postgresPrograms, IEnumerable<string> wanted, CancellationToken cancellation)
    {
        var look = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", postgresPrograms ?? "", .. wanted])
        {
            User = "root",
            Title = "a script that looks for missing packages",
        };
        return (await node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines;
    }

    /// <summary>The packages and programs of a host that a deployment needs, each with its version.</summary>
    public static IEnumerable<string> PackagesOf(NodeFacts? facts) => (facts?.Packages ?? [])
        .Where(package => OfDeployment().IsMatch(package)).Concat(facts?.Programs ?? [])
        .Select(package => SafeText.Of(string.Join(' ', package.Split(' ').Take(2))));

    // To start a unit of Type=oneshot is to run a job, which may expire or mirror backups.
    private static async Task<OldUnits> WithoutJobsAsync(
        OldUnits units, ManifestNode? old, RestoredFiles files, CancellationToken cancellation)
    {
        var jobs = new List<string>();
        foreach (var unit in units.Services.Where(unit => OldUnits.IsWritten(old, unit)))
        {
            var file = $"/etc/systemd/system/{CompanionService.FileOf(unit)}";
            var text = await files.ReadAsync(file, cancellation).ConfigureAwait(false) ?? "";
            var isJob = OneShot().IsMatch(text) || OldUnits.IsWritten(old, UnixPath.WithExtension(unit, ".timer"));
            jobs.AddRange(isJob ? [unit] : []);
        }

        return units with { Services = [.. units.Services.Except(jobs)], Others = [.. units.Others, .. jobs] };
    }

    private static IEnumerable<string> UnownedOf(ManifestNode? old, NodeFacts now)
    {
        static IEnumerable<string> Names(IEnumerable<string>? lines) => (lines ?? []).Select(one => one.Split(':')[0]);

        var users = Names(old?.Facts?.Users).Except(Names(now.Users)).ToList();
        var groups = Names(old?.Facts?.Groups).Except(Names(now.Groups)).ToList();
        var named = new PathPatterns(
            (old?.References?.Paths ?? []).Select(one => one.Path).Where(NodeReferences.Permits));
        return (old?.Entries ?? []).Where(entry => users.Contains(entry.Owner) || groups.Contains(entry.Group))
            .Select(entry => entry.Path).Where(named.Include);
    }

    private static async Task<List<string>> ProgramsOfAsync(
        INode node, IEnumerable<string> units, RestoredFiles files, CancellationToken cancellation)
    {
        var needed = new List<string>();
        foreach (var unit in units)
        {
            var definition = await UnitDefinition.ReadAsync(
                node, unit, files.Paths, path => files.ReadAsync(path, cancellation), cancellation)
                .ConfigureAwait(false);
            needed.AddRange(definition.Command.Count == 0
                ? [$"service {unit}"]
                : definition.Command.Take(1).Except(files.Paths).Select(program => $"program {program}"));
        }

        return needed;
    }

    [GeneratedRegex("""^ +config_dir: *['"]?(/[\w./-]+)""", RegexOptions.Multiline)]
    private static partial Regex ConfigDir();

    [GeneratedRegex(@"^\s*Type\s*=\s*oneshot", RegexOptions.Multiline)]
    private static partial Regex OneShot();

    // PGDG's extensions for RHEL end with the major version, such as pg_cron_16.
    [GeneratedRegex(@"^(etcd|patroni|postgresql|pgbackrest|pgbouncer|timescaledb|zabbix|\S+_\d\d )")]
    private static partial Regex OfDeployment();
}
