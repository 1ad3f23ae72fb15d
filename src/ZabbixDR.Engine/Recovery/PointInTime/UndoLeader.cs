using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>The server that leads after the undo of a point-in-time recovery.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Loses">The commits that it may lack; null if no source shows any.</param>
internal sealed record UndoLeader(string Name, string? Loses)
{
    /// <summary>
    /// Chooses the server with the newest old data that Patroni may promote; null if none has the old data.
    /// </summary>
    public static UndoLeader? Choose(RunHistory undone, RunLeftovers found, DcsKeys? keys)
    {
        var recovery = new InterruptedRecovery(undone);
        var old = recovery.OldPrimary;
        var patronis = PointInTimeUndoPlan.Patronis(undone).ToList();
        var intact = patronis.Select(fence => fence.Node!).Except(undone.Dropped)
            .Where(node => recovery.DataLeftOn(node) is not { Kind: LeftDataKind.HalfRestored })
            .Where(node => found.BlockOn(node, NodeRole.Postgres)?.Data is not { Kind: > LeftDataKind.Moved })
            .OrderBy(node => node != old).ThenBy(node => node != recovery.Target).ToList();
        if (intact is not [var first, ..])
        {
            return null;
        }

        var sources = WalSources.Of(found, keys);
        sources = sources with
        {
            Servers = [.. found.Servers.Where(one => intact.Contains(one.Name))],
            LastLeader = old ?? sources.LastLeader,
        };

        // While a server accepts writes, nothing is measured. An old primary that was not read keeps its place too.
        if (first == old && (found.Writers.Any() || sources.Servers.All(server => server.Name != old)))
        {
            return new(old, null);
        }

        var newest = NewestData.Among(sources, server => !server.IsBarred) ?? NewestData.Among(sources);
        var leader = newest?.Server.Name ?? first;
        var gone = first == old ? null : old ?? patronis.Find(one => !intact.Contains(one.Node!))?.Node;

        // The run stops the standbys first. The primary then commits alone, also in synchronous mode.
        var stop = patronis.First(fence => fence.Node == leader);
        var after = undone.Lines.FirstOrDefault(line => line.Step == stop.Id) is { } line
            ? $" before it was stopped at {line.At:u}"
            : "";
        string?[] reasons =
        [
            gone is null ? null : $"the commits of {gone} that {leader} had not received{after}",
            newest?.Doubt,
            NewestData.Among(sources)?.Server is { IsBarred: true, Name: var barred } && barred != leader
                ? $"{barred} has newer data, but its tags forbid its promotion (nofailover)"
                : null,
        ];
        var loses = string.Join("; ", reasons.OfType<string>());
        return new(leader, loses.Length == 0 ? null : $"not known: {loses}");
    }
}
