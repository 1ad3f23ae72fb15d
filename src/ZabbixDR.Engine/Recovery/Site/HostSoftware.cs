using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Configuration;

namespace ZabbixDR.Engine.Recovery.Site;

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
        var look = new ObservingCommand(
            "sh", ["-c", s_script, "zabbixdr", host.Paths.PostgresBinDirectory ?? "", .. needed.Union(useful)])
        {
            User = "root",
            Title = "a script that looks for missing packages",
        };
        var missing = (await host.Node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines;
        var now = await NodeFacts.ReadAsync(host.Node, cancellation).ConfigureAwait(false);
        return host with
        {
            Missing = [.. missing.Intersect(needed).Select(name => $"the {name}"), .. host.Missing],
            OwnUnits = units.Own,
            Services = [.. units.Services.Where(unit => !missing.Contains($"service {unit}"))],
            Enabled = now.EnabledUnits,
            Differences =
            [
                .. missing.Except(needed),
                .. PackagesOf(old?.Facts).Except(PackagesOf(now)),
                .. units.Others.Except(now.EnabledUnits).Select(unit => $"{unit} enabled"),
            ],
        };
    }

    /// <summary>The packages and programs of a host that a deployment needs, each with its version.</summary>
    public static IEnumerable<string> PackagesOf(NodeFacts? facts) => (facts?.Packages ?? [])
        .Where(package => OfDeployment().IsMatch(package)).Concat(facts?.Programs ?? [])
        .Select(package => SafeText.Of(string.Join(' ', package.Split(' ').Take(2))));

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

    // PGDG's extensions for RHEL end with the major version, such as pg_cron_16.
    [GeneratedRegex(@"^(etcd|patroni|postgresql|pgbackrest|pgbouncer|timescaledb|zabbix|\S+_\d\d )")]
    private static partial Regex OfDeployment();
}
