namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>The refusals of a plan whose agreements are broken. Each shows both values, and the way on.</summary>
internal static class DriftErrors
{
    public static DrException Of(DeploymentState state, List<Difference> broken)
    {
        if (broken.Find(one => one.Breaks(Agreement.SystemIdentifier)) is { } database)
        {
            return OtherDatabase(database);
        }

        // An archive is compared with the topology, so the topology must be right first.
        return broken.FindAll(one => !one.IsOfArchive) is [_, ..] ofTopology
            ? TopologyDiffers(ofTopology)
            : ConfigurationArchiveDiffers(state.Descriptions, broken);
    }

    /// <summary>The differences in one text. One that several nodes have is said once.</summary>
    public static string Findings(IEnumerable<Difference> differences) => string.Join(
        "; ",
        differences.DistinctBy(one => (one.Node, one.Name)).GroupBy(one => one.Finding, one => one.Node)
            .Select(same => same.Contains(null) ? same.Key : $"{string.Join(", ", same)}: {same.Key}"));

    /// <error>The backup set belongs to a different database than the deployment's.</error>
    private static DrException OtherDatabase(Difference difference) => DrException.Refusal(
        DrErrorKind.InvalidData,
        difference.Node ?? "Patroni's keys",
        $"Comparing the backup set {difference.Name} with the database",
        difference.Finding,
        difference.Remedy);

    /// <error>The topology file and the deployment differ in something that the recovery relies on.</error>
    public static DrException TopologyDiffers(List<Difference> broken) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Comparing the topology file with the deployment",
        Findings(broken),
        string.Join(' ', broken.Select(one => one.Remedy).Distinct()));

    /// <error>The configuration archive contradicts the topology file or the running deployment.</error>
    private static DrException ConfigurationArchiveDiffers(Descriptions all, List<Difference> broken)
    {
        var nodes = all.Archived.Where(node => broken.Exists(one => one.Node == node.Name)).ToList();
        var names = string.Join(", ", nodes.Select(node => Path.GetFileName(node.Archive)).Distinct());
        var lost = nodes.FindAll(node => all.Hosts.All(host => host.Name != node.Name));
        var isArchiveOld = broken.Exists(one => one.Sides == Sides.ClusterAndArchive);
        var condition = isArchiveOld
            ? "The archive is older than this change, so"
            : "If the topology file is out of date, correct it and run Connect-DrDeployment again. If the archive is "
                + "out of date,";
        var files = string.Join(", ", broken.SelectMany(one => one.Files.Take(1)).Distinct());
        var cure = lost.Count > 0
            ? OnNewHosts(lost, broken)
            : $"do not restore {files} from it. Run Backup-DrConfiguration while the hosts' files are correct.";
        return DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            $"Comparing {names} with the deployment",
            Findings(broken),
            $"{condition} {cure}");
    }

    // The hosts are gone, so no new archive can be made. A rebuild keeps a host's file that corrects the archive.
    private static string OnNewHosts(List<NodeSettings> nodes, List<Difference> broken)
    {
        const Agreement OfPgBackRest = Agreement.Repositories | Agreement.RepositoryKeys;
        var restores =
            from node in nodes
            let files = broken.Where(one => one.Node == node.Name).SelectMany(one => one.Files).Except(node.Kept)
            where files.Any()
            group node.Name by $"-Path {Words(files)} -ArchivePath {Words([node.Archive!])}" into same
            select $"Restore-DrConfiguration -Node {Words(same)} {same.Key}";
        var servers = broken.Where(one => one.Breaks(OfPgBackRest)).Select(one => one.Node!).Distinct().ToList();
        string?[] steps =
        [
            .. restores,
            servers.Count > 0 && broken.Exists(one => one.Breaks(OfPgBackRest) && one.Sides == Sides.ClusterAndArchive)
                ? "Make sure that Test-DrReadiness topology.current passes for the running servers."
                : null,
            servers.Count == 0 ? null : $"Install-PgBackRestConfiguration -Node {Words(servers)} -Merge -Force",
            broken.TrueForAll(one => one.Breaks(OfPgBackRest))
                ? "Edit any remaining differences by hand, such as an option that the topology file does not have."
                : "Edit or replace these files on the hosts, so that they have the current values.",
            broken.Exists(one => one.Breaks(Agreement.Version))
                ? "On a cluster whose Patroni has a config_dir, create one for the new version, with the files from "
                    + "the old one."
                : null,
            "Run this command again. It keeps the files that you have corrected.",
        ];
        return "name a newer one with -ArchivePath, or correct its files on the new hosts:"
            + string.Concat(steps.OfType<string>().Select(step => $"\n  {step}"));
    }

    // The user pastes these into PowerShell.
    private static string Words(IEnumerable<string> words) => string.Join(',', words.Select(PowerShellText.Quote));
}
