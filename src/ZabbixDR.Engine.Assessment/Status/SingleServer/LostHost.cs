using ZabbixDR.Engine.Observation.Storage;
using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Status.SingleServer;

/// <summary>The host of a single server is gone, or a new one has taken its place.</summary>
internal static class LostHost
{
    public static ScenarioDraft? DoesNotAnswer(Situation now) => now.SilentServers is not [var host] ? null
        : now.Scenario($"The database host {host} does not answer", IfYouWait.NoRecovery, "") with
        {
            Scenario = FailureScenario.FullRebuild,
            Cause = host.Reason,
            Loses = $"nothing if {host} comes back with its disks. Otherwise {LossOfRebuild(now.State, host)}",
            Decision = $"Find out whether {host} is off, and power it on. Only if it is permanently lost, install "
                + "the same packages on a new host at its address, and rebuild it.",
            Next = AdvisedRebuild.Plain.Request.Command(),
            Note = now.Silent.Count < now.State.Nodes.Count
                ? RebuildPreview.MayStop
                : "The management host may have lost its network. Check from another host before you act. "
                    + RebuildPreview.MayStop,
        };

    /// <summary>Data on a new host may look like a server that only needs a start, but it would not archive.</summary>
    public static ScenarioDraft? IsNew(Situation now) => now is not ServerSituation { IsNewHost: true }
        ? null
        : Rebuild(now, $"{now.State.Servers[0]} is a new host, and has not been rebuilt") with
        {
            Cause = "it is not the host of the configuration archive, and lacks the settings of pgBackRest",
            Decision = "Mount the repository, and each volume of the old host that has survived.",
        };

    /// <summary>
    /// A package starts an empty instance on a new host. That looks like a running server whose archiving is off, and
    /// the usual advice would back it up into the repository of the lost one.
    /// </summary>
    public static ScenarioDraft? LacksDatabase(Situation now)
    {
        var state = now.State;
        if (state.Primary is not { Facts.Value.Status: { } status } server
            || server.HaNodes.Unknown is not { Id: PostgresErrors.DatabaseMissingId } failure)
        {
            return null;
        }

        var name = state.Topology.Postgres!.Database;
        if (state.Backups.Value?.BackupsOf(status.SystemIdentifier).Any() is not true)
        {
            return Rebuild(now, $"PostgreSQL on {server} has no database {name}, and no backup of it is known") with
            {
                Cause = failure.Finding,
                Decision = "Make sure that this is a new or emptied host, and that postgres.database is right.",
            };
        }

        const string Loss = "what was committed after the target that you choose";
        return now.Scenario($"The database {name} on {server} is gone", IfYouWait.NoRecovery, Loss) with
        {
            Scenario = FailureScenario.DatabaseCorruption,
            Cause = failure.Finding,
            Decision = "Make sure that postgres.database is right. If the database was dropped, choose a time before "
                + "that for Restore-PgPointInTime. -Latest would drop it again.",
            Next = new CmdletCall("Get-PgRecoveryWindow"),
        };
    }

    /// <summary>The advice for a host that answers, and has neither the data nor a way to its backups.</summary>
    public static ScenarioDraft Rebuild(Situation now, string title, AdvisedRebuild? rebuild = null)
    {
        rebuild ??= AdvisedRebuild.Plain;
        var loss = LossOfRebuild(now.State, now.State.Node(now.State.Servers[0].Name));
        return now.Scenario(title, IfYouWait.NoRecovery, loss) with
        {
            Scenario = FailureScenario.FullRebuild,
            Decision = rebuild.Decision,
            Next = rebuild.Request.Command(),
            Rebuild = rebuild,
        };
    }

    /// <summary>What a recovery from the archive alone loses, as far as the repositories can be read.</summary>
    public static string LossAfterArchive(DeploymentState state) => state.Backups.Value switch
    {
        { } content when content.LastResortOf(null) is { } kept => LostData.LossAfter(kept),
        { } content when content.Databases.MaxBy(one => (one.Id, one.LastSegment))?.LastSegment is { } segment =>
            $"what was committed after {segment}, the last archived WAL segment",
        _ => "what was not archived; the repository cannot be read now to tell how much",
    };

    // The old host cannot be asked any more where a directory was stored.
    private static string LossOfRebuild(DeploymentState state, NodeReading host) =>
        RepositoryRules.In(state.Topology) switch
        {
            [] => "everything: there is no repository",
            var all when state.Backups.Value?.Backups.Count > 0 || all.Any(one => HostStorage.IsElsewhere(one, host)) =>
                LossAfterArchive(state),
            _ => "what was not archived, or everything if the repository was on the lost disks",
        };
}
