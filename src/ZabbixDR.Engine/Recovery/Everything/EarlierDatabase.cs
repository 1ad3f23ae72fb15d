using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>What a rebuild adds for a set whose database the stanza has left, as with a major upgrade.</summary>
public static class EarlierDatabase
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Refuses a named set of another version than the topology's, before the configuration is restored. New hosts
    /// cannot read the repository yet. There, the archive's paths show the difference.
    /// </summary>
    /// <exception cref="DrException"><c>TopologyDiffers</c>.</exception>
    public static async Task RequireVersionAsync(
        DeploymentSession deployment, ClusterRestoreRequest request, CancellationToken cancellation)
    {
        var (content, _) = request.Set is null ? default : await DrException.TryAsync(
            () => ReadBackups.FromAnyNodeAsync(deployment, request.Repository, s_limit, cancellation))
            .ConfigureAwait(false);
        if (content?.Backups.FirstOrDefault(one => one.Label == request.Set) is { } set
            && DeploymentDrift.OfVersion(deployment.Topology, set) is { } difference)
        {
            throw DriftErrors.TopologyDiffers([difference]);
        }
    }

    /// <summary>Refuses an archive that contradicts the topology. For a past state, its paths may be right.</summary>
    internal static void RequireFittingArchive(DeploymentState state, HostFilesRequest request)
    {
        try
        {
            state.Drift.Require(RebuildAgreements.AllFiles);
        }
        catch (DrException refusal) when (request.IsOfPast
            && state.Drift.Differences.Any(one => one.IsOfArchive && one.Breaks(Agreement.Paths | Agreement.Version)))
        {
            throw refusal.With("If the target is before a major upgrade of PostgreSQL, change no file on the hosts. "
                + "Set the old version, unit and directories in the topology file instead, and connect again.");
        }
    }

    /// <summary>The addition to the plan's loss; empty if the stanza stays with its database.</summary>
    internal static string Loss(StanzaUse use) => use is { NeedsUpgrade: true, Superseded: { } last }
        ? $". The backups of PostgreSQL {last.DatabaseVersion}, up to {last.Label}, will expire under the retention"
        : "";

    /// <summary>What the run leaves to do, if it takes its backup in that repository.</summary>
    internal static IEnumerable<string> ToDo(DrTopology topology, StanzaUse use, int backedUp)
    {
        if (!use.NeedsUpgrade)
        {
            yield break;
        }

        yield return "The newest configuration archive is of the database that was replaced. Run "
            + "Backup-DrConfiguration, and then Test-DrReadiness.";
        foreach (var other in topology.PgBackRest!.Repositories.Where(one => one.Number != backedUp))
        {
            yield return $"Repository {other.Number} has no backup of the restored database. Run "
                + $"Invoke-PgBackRestBackup Full -Repository {other.Number}.";
        }

        if (use.Superseded is { } last)
        {
            yield return $"The backups of PostgreSQL {last.DatabaseVersion} now belong to an earlier database, and "
                + $"expire under the retention. To keep the last one, run Get-PgBackRestBackup {last.Label} "
                + $"-Repository {last.Repository} | Protect-PgBackRestBackup. If that version's instance is still on "
                + "a host, make sure that it does not start at boot: it has the same port.";
        }
    }
}
