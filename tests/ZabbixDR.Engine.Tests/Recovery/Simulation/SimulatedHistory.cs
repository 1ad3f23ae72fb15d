using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What carry-history.sh and its SQL do, transaction by transaction.</summary>
/// <remarks>
/// Each slice is carried once. If a slice was written, by this call or by one that did not finish, the script asks for
/// a restart of Zabbix and waits for it (carry-history.sql, complete-trends.sql).
/// </remarks>
internal sealed class SimulatedHistory(SimulatedDeployment world)
{
    public const int Slices = 3;

    /// <summary>The slices that the primary has.</summary>
    public int Carried { get; private set; }

    /// <summary>Whether the active server's value cache lacks carried values.</summary>
    public bool IsCacheStale { get; private set; }

    /// <summary>Completes when the script that runs has ended.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Receives the lines of the script that is being sent.</summary>
    public Action<string> Print { get; set; } = _ => { };

    /// <summary>Called once the last slice is carried.</summary>
    public Action? OnCarried { get; set; }

    public CommandResult Carry(SimulatedNode node, string scripts, string kept)
    {
        if (!node.Files.Has(scripts) || node.Files.Find(kept)?.Cluster is not { IsRecovered: false })
        {
            return new CommandResult(1, "", $"{kept} has no database, or {scripts} is missing\n");
        }

        if (!world.Patroni.Primaries.Contains(node.Name) || SimulatedPostgres.In(node) is not { IsRecovered: true })
        {
            world.Violate("history was carried into a server that is not the recovered primary");
        }

        var (unfinished, print, before) = ($"{kept}/zabbixdr.history-unfinished", Print, Carried);
        var wasUnfinished = node.Files.Has(unfinished) && world.Broken != Breakage.UnfinishedCarryForgotten;
        world.Life.Point();
        node.Files.Write(unfinished, "");
        for (; Carried < Slices; Carried++, IsCacheStale = true)
        {
            world.Life.Point();
        }

        if (before < Slices)
        {
            OnCarried?.Invoke();
        }

        world.Life.Point();
        Running = Task.CompletedTask;

        // Without an active server there is no cache, and the script asks for no restart.
        IsCacheStale &= world.Zabbix.Active is not null;
        if ((!wasUnfinished && before == Slices) || world.Zabbix.Active is null)
        {
            End();
            return SimulatedLooks.Ok();
        }

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Running = ended.Task;
        world.Zabbix.OnStop = () =>
        {
            (IsCacheStale, world.Zabbix.OnStop) = (false, null);
            End();
            ended.SetResult();
        };
        print("restart");
        return SimulatedLooks.Ok();

        void End()
        {
            node.Files.Remove(unfinished);
            print($$"""result|{"After":"2026-03-13T00:00:00Z","Items":1,"Values":{{Carried - before}},"""
                + "\"Trends\":0,\"NeedsRestart\":false}");
        }
    }
}
