using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Status;

/// <summary>The archive does not continue the primary's own history.</summary>
internal static class OtherHistory
{
    /// <summary>This comes before the standbys: no backup can complete, so none of them could be rebuilt.</summary>
    public static ScenarioDraft? InArchive(Situation now)
    {
        var state = now.State;
        if (state is not { Primary: { Facts.Value: { } facts } primary }
            || state.Readings.RecentWal.Value is not { Conflict: { } conflict })
        {
            return null;
        }

        if (conflict.Timeline < facts.Status.Timeline)
        {
            var title = $"{primary} fails to archive a segment of an earlier timeline";
            return now.Scenario(title, IfYouWait.NoRecovery, now.LossNow()) with
            {
                Cause = $"the archive has {conflict.Segment} with other content, and all later WAL waits behind it",
                Decision = $"The archive has timeline {conflict.Timeline} until {conflict.Until:u}. If commits of that "
                    + $"time are missing, {HistoryAdvice.Recover.With("TargetTimeline", conflict.Timeline)} returns to "
                    + "them, and loses the later ones. Otherwise let PostgreSQL skip the segment.",
                Next = NextCommand.Sudo(state, primary.Name, HistoryAdvice.Skip(state, conflict)),
                Note = "Archiving can take three minutes to resume. Then take a full backup: older ones may not "
                    + "recover past that segment.",
            };
        }

        // The archive's timeline is then another server's, and a recovery would not follow it.
        var isForeign = conflict.IsWholeTimeline && HistoryAdvice.HasFollower(state);
        var loses = isForeign ? $"the archived commits from segment {conflict.Segment} on" : conflict.OwnLoss;
        return now.Scenario($"The archive has data that {primary} lacks", IfYouWait.NoRecovery, loses) with
        {
            Cause = HistoryAdvice.Cause(conflict),
            Decision = HistoryAdvice.Choices(state, conflict),
            Next = isForeign ? new CmdletCall("Invoke-PatroniSwitchover").With("AcceptWalGap") : HistoryAdvice.Recover,
        };
    }
}
