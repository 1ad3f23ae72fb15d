using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>The server that leads after the undo of a point-in-time recovery.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Loses">The commits that it may lack; null if it was the primary.</param>
internal sealed record UndoLeader(string Name, string? Loses)
{
    /// <summary>Chooses the old primary, or else the server with the newest old data; null if none has any.</summary>
    public static UndoLeader? Choose(RunHistory undone, RunLeftovers found)
    {
        var recovery = new InterruptedRecovery(undone);
        var old = recovery.OldPrimary;
        var intact = PointInTimeUndoPlan.Patronis(undone).Select(fence => fence.Node!).Except(undone.Dropped)
            .Where(node => recovery.DataLeftOn(node) is not { Kind: LeftDataKind.HalfRestored })
            .Where(node => found.BlockOn(node, NodeRole.Postgres)?.Data is not { Kind: > LeftDataKind.Moved })
            .OrderBy(node => node != recovery.Target).ToList();
        if (old is not null && intact.Contains(old))
        {
            return new(old, null);
        }

        var servers = intact.Join(found.Servers, node => node, server => server.Name, (_, server) => server);
        if ((NewestData.Rank(servers).FirstOrDefault()?.Name ?? intact.FirstOrDefault()) is not { } leader)
        {
            return null;
        }

        // The run stops the standbys first. The primary then commits alone, also in synchronous mode.
        var stop = PointInTimeUndoPlan.Patronis(undone).First(fence => fence.Node == leader);
        var after = undone.Lines.FirstOrDefault(line => line.Step == stop.Id) is { } line
            ? $" before it was stopped at {line.At:u}"
            : "";
        var gone = old
            ?? PointInTimeUndoPlan.Patronis(undone).FirstOrDefault(one => !intact.Contains(one.Node!))?.Node;
        var loses = $"not known: the commits of {gone} that {leader} had not received{after}";
        return new(leader, gone is null ? null : loses);
    }
}
