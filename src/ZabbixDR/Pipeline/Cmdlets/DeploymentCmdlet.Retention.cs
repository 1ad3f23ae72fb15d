using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Pipeline.Cmdlets;

// The questions of an installation that would cost backups.
public abstract partial class DeploymentCmdlet
{
    private protected const string IfOutdated = "Answer no if the topology is outdated.";

    /// <summary>Asks for a change after which backups are missing. False if the user declines.</summary>
    /// <param name="losses">A sentence or more for each loss. Without any, nothing is asked.</param>
    /// <param name="title">The operation.</param>
    /// <param name="command">The command that makes the change.</param>
    /// <exception cref="DrException">Nobody can answer.</exception>
    private protected bool ConfirmLosses(IReadOnlyList<string> losses, string title, string command)
    {
        var text = string.Join('\n', losses);
        if (losses.Count == 0 || Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
        {
            losses.ToList().ForEach(loss => Say(loss));
            return true;
        }

        return IsUnattended()
            ? throw BackupLossUnconfirmed(title, text, command)
            : AskInInstallation(text, $"Continue? {IfOutdated}", title, force: false) is not null;
    }

    /// <summary>Asks for the retentions of new configuration files. False if the user declines one.</summary>
    /// <param name="trial">What one of them has read; null for what is known before.</param>
    /// <param name="acceptsLoss">True to turn keeping off without a prompt.</param>
    /// <param name="command">The command that writes the files.</param>
    private protected async Task<bool> SettleRetentionsAsync(
        NewConfigurations files, ConfigurationTrial? trial, bool acceptsLoss, string command,
        CancellationToken cancellation)
    {
        foreach (var change in trial is null ? files.Retentions : files.Unsettled(trial))
        {
            if (change.KeptLoss is { } loss && !acceptsLoss)
            {
                WriteWarning($"This needs -AcceptLoss: {loss}.");
                continue;
            }

            // A script that has always run without -Confirm must not fail. Nor may it give up backups.
            var isForced = acceptsLoss && change.EndsKeeping;
            var keepsLonger = change.Shortens && !isForced && IsUnattended();
            files.Settle(change, keepsLonger);
            if (keepsLonger)
            {
                WarnOfLongerRetention(change, command);
            }
            else if (!await ChangeRetentionAsync(change, records: trial is null, isForced, cancellation))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks for what new jobs would cost, and records their retention. False if the user declines.</summary>
    /// <exception cref="DrException">Nobody can answer, and no record would stop the jobs' expiry.</exception>
    private protected async Task<bool> ConfirmJobsAsync(
        IReadOnlyList<HostSchedule> schedules, bool retiresCron, CancellationToken cancellation)
    {
        var command = $"Install-DrSchedule{(retiresCron ? " -RetireCronJob" : "")}";
        var losses = await ScheduleLosses.FindAsync(Deployment, schedules, retiresCron, cancellation);
        var nodes = schedules.Where(schedule => schedule.InstallsRetention).Select(schedule => schedule.Node);
        var changes = (await RetentionChange.OfJobsAsync(Deployment, nodes, cancellation)).Where(one => one.IsKnown)
            .ToLookup(change => change.Repository.KeepsBackups);

        // Only Install-PgBackRestConfiguration gives the retention back to pgBackRest.
        changes[false].Where(change => change.ChangesRecord).ToList().ForEach(change => SayLast(change.StillKeeping));

        // Without a record, nothing would stop the new jobs from applying the shorter retention.
        var unconfirmed = changes[true].Where(change => change.Shortens && IsUnattended()).ToList();
        var unheld = unconfirmed.Where(change => !change.IsHeldByRecord).Select(change => change.Text);
        if (!ConfirmLosses([.. losses, .. unheld], "Installing the schedule", command))
        {
            return false;
        }

        unconfirmed.ForEach(change => WarnOfLongerRetention(change, command));
        foreach (var change in changes[true].Except(unconfirmed))
        {
            if (!await ChangeRetentionAsync(change, records: true, force: false, cancellation))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks for a shorter retention, and records the retention. False if the user declines.</summary>
    /// <param name="change">The change. If it shortens the retention, somebody must be able to answer.</param>
    /// <param name="records">Whether to change the repository's record. That needs a node with a configuration.</param>
    /// <param name="force">True to ask nothing.</param>
    private async Task<bool> ChangeRetentionAsync(
        RetentionChange change, bool records, bool force, CancellationToken cancellation)
    {
        records &= change.ChangesRecord;
        var permit = (change.Shortens, records) switch
        {
            (true, _) => AskInInstallation(change.Text, $"Change it? {IfOutdated}", change.Title, force),
            (_, true) => AskToChange(change.Text, "Record it?", change.Title),
            _ => null,
        };
        if (permit is null)
        {
            return !change.Shortens || Confirmation.IsWhatIf(MyInvocation, GetVariableValue);
        }

        try
        {
            await (records ? RecordRetention.RunAsync(Deployment, change, permit, cancellation) : Task.CompletedTask);
        }
        catch (DrException failure) when (failure.Node is not null || failure.Kind == DrErrorKind.Busy)
        {
            // The installation itself does not depend on the record, and may run during a backup.
            WriteWarning($"The retention was not recorded, so run this command again later. {failure.Message}");
        }

        return true;
    }

    /// <summary>Says that a retention stays, because nobody can confirm the shorter one.</summary>
    /// <param name="command">The command that makes it.</param>
    private void WarnOfLongerRetention(RetentionChange change, string command) => WriteWarning(
        $"Repository {change.Repository.Number} keeps its retention, because nobody can confirm a shorter one. "
        + (change.EndsKeeping || change.Repository.KeepsBackups ? "Nothing expires with this topology. " : "")
        + $"If the topology is outdated, correct it. Otherwise run {command} -Confirm:$false. {change.Text}");

    // After a no, Initialize-DrDeployment must not take the step for done.
    private ChangePermit? AskInInstallation(string text, string question, string title, bool force) =>
        AskToLose(text, question, title, force) ?? (NestedCommand.IsRunning ? throw BackupLossDeclined(title) : null);

    /// <error>An installation would stop backups or shorten the time that they cover, and nobody can confirm.</error>
    private static DrException BackupLossUnconfirmed(string title, string losses, string command) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            title,
            $"it would cost backups, and nobody can confirm that:\n{losses.TrimEnd('.')}",
            $"If the topology is outdated, correct it. To accept the loss, run {command} -Confirm:$false.");

    /// <error>The user has declined a step of Initialize-DrDeployment that would cost backups.</error>
    private static DrException BackupLossDeclined(string title) => DrException.Of(
        DrErrorKind.Precondition, null, title, "you have declined it", "Correct the topology file.");
}
