using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Status;

/// <summary>WAL is archived, but the next backup would fail, or a recovery has ended without its backup.</summary>
internal static class BlockedBackups
{
    public static ScenarioDraft? OfLabel(Situation now)
    {
        var state = now.State;
        var label = BackupHistory.FutureLabels(state, state.Readings.BackupHistory.Value)
            .FirstOrDefault(one => !new LabelRemedy(state, one).IsMinor);
        if (state.Primary is null || label is null)
        {
            return null;
        }

        var remedy = new LabelRemedy(state, label);
        var title = $"Backups into repository {label.Repository} fail: a backup label is in the future";
        return now.Scenario(title, $"backups work again at {label.UntilText}", now.LossNow()) with
        {
            Cause = label.Finding,
            Decision = remedy.Decision,
            Next = remedy.Removal is var (node, user, words)
                ? NextCommand.Sudo(state, node, ["-u", user, .. words])
                : remedy.Cmdlet ?? NextCommand.Readiness("backup.label"),
        };
    }

    /// <summary>Another rule may advise a backup that pgBackRest would refuse. Then the label comes first.</summary>
    public static ScenarioDraft WithoutRefusedBackup(Situation now, ScenarioDraft scenario) =>
        IsBackup(scenario.Next) && OfLabel(now) is { } blocked && !IsBackup(blocked.Next)
            ? blocked with { Title = $"{scenario.Title}. {blocked.Title}" }
            : scenario;

    public static ScenarioDraft? StillDue(Situation now) =>
        now.State.Readings.DueBackups.Value?.StillDue(now.State) is { } due
            ? now.Scenario("A full backup is still due after a recovery", IfYouWait.NoRecovery, now.LossNow()) with
            {
                Cause = due.Finding,
                Next = NextCommand.FullBackup.With("Repository", due.Repository),
            }
            : null;

    private static bool IsBackup(AdvisedCommand? command) =>
        (command as CmdletCall)?.Name == NextCommand.FullBackup.Name;
}
