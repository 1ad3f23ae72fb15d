using ZabbixDR.Engine.Observation.History;

namespace ZabbixDR.Engine.Checks;

/// <summary>What readiness and the scenario say if the archive has another history than the primary.</summary>
internal static class HistoryAdvice
{
    public const string NewPath = "Give the repository a new path in the topology file, connect again, and run "
        + "Install-PgBackRestConfiguration and Initialize-PgBackRestStanza.";

    public static CmdletCall Recover { get; } = new CmdletCall("Restore-PgPointInTime").With("Latest");

    public static string Cause(ArchiveConflict conflict) =>
        $"{conflict}. The server runs on older data, as after the revert of a virtual machine, or its WAL was reset, "
            + "or another server used this timeline. It cannot archive its own WAL";

    /// <summary>How the primary keeps its data. Only a standby that follows it can begin a new timeline.</summary>
    public static string Keep(DeploymentState state) => HasFollower(state)
        ? "Run Invoke-PatroniSwitchover -AcceptWalGap, which starts a new timeline. Then take a full backup, and "
            + $"rebuild {state.Primary} with Reset-PatroniMember -DiscardWal."
        : $"{NewPath} Then take a full backup.";

    public static string Choices(DeploymentState state, ArchiveConflict conflict) =>
        $"Make sure that no other server archives here, and choose. {Recover} returns to the archive's data, and loses "
            + $"{conflict.OwnLoss}. Or keep the data of {conflict.Node}, and lose the archived commits from that "
            + $"segment until {conflict.Until:u}: {Keep(state)}";

    public static bool HasFollower(DeploymentState state) =>
        state.Servers.Any(server => server != state.Primary && state.IsFollowing(server));

    /// <summary>The arguments of sudo that make PostgreSQL skip the segment.</summary>
    public static string[] Skip(DeploymentState state, ArchiveConflict conflict) =>
        ["-u", state.Topology.Postgres!.User, "mv", $"{conflict.StatusFile}.ready", $"{conflict.StatusFile}.done"];

    /// <summary>Describes a new instance of the repository's own version; null if it may be an upgrade.</summary>
    public static (string Cause, string Choices)? OfNewInstance(
        DeploymentState state, IEnumerable<PgBackRestBackup> sets)
    {
        if (state.Primary is not { Facts.Value: { } facts } primary
            || sets.Where(set => !set.IsOfEarlierDatabase).MaxBy(set => set.StoppedAt) is not { } newest
            || newest.DatabaseVersion != $"{facts.Version}" || newest.SystemIdentifier == facts.Status.SystemIdentifier)
        {
            return null;
        }

        var cause = $"the instance on {primary} was created anew: it has the same version as the repository's "
            + $"database, but another system identifier. The repository has a backup of {newest.StoppedAt:u} and the "
            + "WAL after it, which may be newer than a dump that was loaded";
        return (cause, $"Choose. To return to the repository's data, {LayoutAdvice.Of(state.Topology).StopAll} and run "
            + "Restore-DrCluster. That loses what was written to the new instance. To keep the new instance, run "
            + "Initialize-PgBackRestStanza -Upgrade, and take a full backup. That loses what only the repository has.");
    }
}
