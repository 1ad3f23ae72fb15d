using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Initialization;

/// <summary>
/// A deployment without backups has many findings, each with its own command. Initialize-DrDeployment runs those
/// commands in the right order, so the summary names it in their place.
/// </summary>
public static class SetupFindings
{
    // With a finding of these, the command would be refused.
    private static readonly string[] s_obstacles =
        ["cluster.layout", "server.manager", "lock.free", "cluster.primary", "server.running"];

    private static readonly string[] s_needBackup =
        ["recovery.point-in-time", "recovery.rebuild", "recovery.etcd-snapshot", "configuration.postgres"];

    private static readonly string[] s_needStanza =
        ["stanza.status", "stanza.wal", "archiver.status", "recovery.timeline", "recovery.window"];

    private static readonly string[] s_needArchiving =
        ["stanza.wal", "archiver.status", "recovery.undo", "cluster.restore-command"];

    /// <summary>Adds the advice and its findings to the summary of a deployment that has no backups yet.</summary>
    public static DrReadinessSummary AddTo(DrReadinessSummary summary, DrTopology topology)
    {
        var findings = summary.Findings;
        if (topology is not { PgBackRest: { } backups, Postgres.MonitorUser: null }
            || findings.Any(one => one.Cause is not null || s_obstacles.Contains(one.Id)))
        {
            return summary;
        }

        // A repository that is not mounted looks empty too. But its deployment has an archive of the configuration.
        var isProposed = backups.Repositories.ToList() is [var only] && RepositoryChoice.IsProposed(only);
        var (isNew, isOff) = (Fails("stanza.status"), Fails("archiver.status", "archive_mode off"));
        var lacksProgram = isProposed && isNew && isOff && Fails("service.programs") && !Fails("backup.exists");
        if (!lacksProgram && !(Fails("backup.exists") && (isProposed || Fails("configuration.age", "none"))))
        {
            return summary;
        }

        var needsStorage = isProposed && isNew;
        var command = (needsStorage, isNew) switch
        {
            (true, _) =>
                "Initialize-DrDeployment -Repository with storage on another machine, such as nas:/export/backup",
            (_, true) => "Initialize-DrDeployment. If the repository should already have backups, mount it instead",
            _ => "Initialize-DrDeployment",
        };

        // Without a stanza, WAL that is archived goes somewhere else.
        var other = isNew && !isOff ? " To replace another tool's archive_command, add -OverwriteArchiveCommand." : "";
        return summary with
        {
            SetupAdvice = lacksProgram ? $"Install pgBackRest. Then run {command}." : $"Run {command}.{other}",
            SetupFindings = [.. findings.Where(IsResolved)],
        };

        bool Fails(string id, string? actual = null) =>
            findings.Any(one => one.Id == id && one.Status == CheckStatus.Fail && (actual ?? one.Actual) == one.Actual);

        bool LacksStanza(DrCheck one) => one.Id == "topology.current" && one.Expected == backups.Stanza;

        bool IsResolved(DrCheck one) => one.Id switch
        {
            _ when isNew && s_needStanza.Contains(one.Id) => true,
            _ when isNew && one.AdvisedCmdlet == RepairCmdlets.InstallConfiguration => true,
            "repository.shared" => one.Status == CheckStatus.Error ? isNew : needsStorage,
            _ when one.Status == CheckStatus.Error => false,
            "topology.current" => isNew && LacksStanza(one),
            "backup.login" => isNew && findings.Any(LacksStanza),
            "repository.location" => needsStorage,
            "configuration.protection" => topology.Configuration?.Key is null,
            var id => InitializationSteps.CheckIds.Contains(id) || s_needBackup.Contains(id)
                || (isOff && s_needArchiving.Contains(id)),
        };
    }
}
