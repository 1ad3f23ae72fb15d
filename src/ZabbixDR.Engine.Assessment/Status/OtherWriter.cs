using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Observation.History;

namespace ZabbixDR.Engine.Status;

/// <summary>Two servers use the stanza.</summary>
internal static class OtherWriter
{
    /// <summary>This comes before any advice to start the server's Zabbix, or to remove the other timeline.</summary>
    public static ScenarioDraft? IsInService(Situation now)
    {
        if (ReplacedServer.In(now.State) is not { } replaced)
        {
            return null;
        }

        var timeline = replaced.Record.Path?.Timeline;
        var hasWayBack = timeline is not null && timeline != replaced.Timeline;
        var back = $" To give up the data of {replaced.Node} for the repository's instead, stop the other server, and "
            + $"run {HistoryAdvice.Recover.With("TargetTimeline", timeline ?? 0)}.";
        return now.Scenario(
            $"Another server has replaced {replaced.Node}",
            "its jobs fail, and it gets no backup",
            "what was written only on the server that you give up") with
        {
            Cause = replaced.Cause,
            Decision = replaced.Choices + (hasWayBack ? back : ""),
        };
    }

    /// <summary>This comes before the standbys: Patroni would build them from the other server's backup.</summary>
    public static ScenarioDraft? HasWritten(Situation now) => now.State.Readings.SecondWriters.Value is [var writer, ..]
        ? now.Scenario(
            "Another server writes into the stanza",
            "its own backup jobs, unless they are ZabbixDR's, can expire this server's backups",
            "what was written on the other server only") with
        {
            Cause = writer.Cause,
            Decision = SecondWriter.Stop,
            Next = writer.Backup,
        }
        : null;

    public static ScenarioDraft? HasNewerTimeline(Situation now)
    {
        if (NewerTimeline.IsSuspected(now.State))
        {
            const string Title = "The archive has a newer timeline than the primary";
            return now.Scenario(Title, IfYouWait.NoRecovery, "not known") with
            {
                Decision = "Find out who archives into this stanza. The archive could not be listed in time.",
                Next = NextCommand.CheckTimeline,
            };
        }

        var numbers = NewerTimeline.In(now.State).Select(one => one.Timeline).Distinct().ToList();
        return numbers.Count == 0 ? null : now.Scenario(
            $"The archive has timeline {string.Join(", ", numbers)} of a second primary, or of a copy",
            now.State.Topology.Layout().HasPatroni
                ? $"no server can start, and the next restart of {now.State.Primary} ends the service"
                : "a rebuild stops to ask for the timeline, and a restore by hand follows the wrong one",
            "what was written on that timeline only; its WAL is copied aside") with
        {
            Next = new CmdletCall("Remove-PgForeignTimeline"),
            Note = "If a copy of the database archives into this stanza, turn archiving off there first.",
        };
    }
}
