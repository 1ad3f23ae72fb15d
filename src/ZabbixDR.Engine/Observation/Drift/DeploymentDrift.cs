namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>
/// The one comparison of the topology, the running cluster and the backups. Readiness reports its differences, and each
/// plan names the agreements that it needs.
/// </summary>
internal sealed class DeploymentDrift(DeploymentState state)
{
    public MemberDrift Members { get; } = new(state);

    public SettingDrift Settings { get; } = new(state);

    public IReadOnlyList<Difference> Differences =>
        field ??= [.. Members.Differences, .. Settings.Differences, .. CertificateDrift.In(state), .. OfBackupSet()];

    /// <summary>Refuses a plan for which two descriptions differ in something that it relies on.</summary>
    /// <exception cref="DrException">
    /// <c>TopologyDiffers</c>, <c>ConfigurationArchiveDiffers</c>, <c>OtherDatabase</c>, and the failure of a server
    /// whose settings were late.
    /// </exception>
    public void Require(NeededAgreements needs)
    {
        var broken = Differences.Where(one => one.Breaks(needs.Between(one.Sides))).ToList();
        if (broken.Count > 0)
        {
            throw DriftErrors.Of(state, broken);
        }

        // A late answer may hide a difference. A damaged or missing file does not: no service works with it.
        var nodes = state.Descriptions.Hosts.Where(host => host.Node.Roles.Contains(NodeRole.Postgres))
            .Concat(state.Descriptions.Archived);
        var late = nodes.SelectMany(node => node.Unread)
            .FirstOrDefault(part => part.Failure.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable);
        var all = needs.TopologyAndCluster | needs.TopologyAndArchive | needs.ClusterAndArchive;
        if (late.Failure is { } failure && (all & (Agreement.Paths | Agreement.Repositories)) != 0)
        {
            throw failure;
        }
    }

    private IEnumerable<Difference> OfBackupSet()
    {
        if (state.Descriptions.Set is not { } set)
        {
            yield break;
        }

        var servers = state.Readings.Servers.Where(one => one.Postgres.Failure is null);
        var running = servers.MaxBy(server => server.AcceptsWrites);
        var database = running?.Postgres.Status!.SystemIdentifier ?? state.Keys?.SystemIdentifier;
        if (database is not null && database != set.SystemIdentifier)
        {
            yield return new(
                Sides.Backup, Agreement.SystemIdentifier, running?.Name, set.Label, database, set.SystemIdentifier)
            {
                Finding = $"the set belongs to the database {set.SystemIdentifier}, but the deployment's is {database}",
                Remedy = "Name a matching set with -BackupSet (see SystemIdentifier in Get-PgBackRestBackup).",
            };
        }

        if (OfVersion(state.Topology, set) is { } version)
        {
            yield return version;
        }
    }

    public static Difference? OfVersion(DrTopology topology, PgBackRestBackup set)
    {
        var version = $"{topology.Postgres!.Version}";
        return version == set.DatabaseVersion
            ? null
            : new(Sides.Backup, Agreement.Version, null, set.Label, version, set.DatabaseVersion)
            {
                Finding = $"postgres.version is {version} in the topology file, "
                    + $"but {set.DatabaseVersion} in the backup set {set.Label}",
                Remedy = $"Only PostgreSQL {set.DatabaseVersion} can read this set. "
                    + DowngradeAdvice.To(set, topology.Layout().ServerUnit, topology.Postgres.Version),
            };
    }
}
