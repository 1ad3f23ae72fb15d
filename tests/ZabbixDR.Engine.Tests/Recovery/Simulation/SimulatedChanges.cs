using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The programs that change a simulated node. What is not the lock's own must come through the fence.
/// </summary>
internal static class SimulatedChanges
{
    private const int Refused = 75;

    public static CommandResult Run(SimulatedNode node, string program, string[] arguments, Stream? input)
    {
        if (program == "logger")
        {
            return SimulatedLooks.Ok();
        }

        if ((program, arguments) is ("systemctl", ["stop", "--", .. var patterns]))
        {
            var units = node.Works.Keys.Where(
                unit => patterns.Any(pattern => unit.StartsWith(pattern.TrimEnd('*'), StringComparison.Ordinal)));
            units.ToList().ForEach(unit => SimulatedSystemctl.Run(node, ["stop", "--no-block", "--", unit]));
            return SimulatedLooks.Ok();
        }

        if (program != "sh" || arguments is not ["-c", var script, var zeroth, .. var given])
        {
            throw new UnknownToSimulationException(
                $"the change {ShellQuoting.Quote([program, .. arguments])}, which comes past the fence");
        }

        return SimulatedScripts.NameOf(script) switch
        {
            SimulatedScripts.Take => SimulatedLock.Take(node, given),
            SimulatedScripts.Free => SimulatedLock.Free(node, given[0]),
            SimulatedScripts.Fence =>
                Fenced(node, long.Parse(given[2], CultureInfo.InvariantCulture), given[3], given[4..], input),
            var other => throw new UnknownToSimulationException($"{other} that comes past the fence of {zeroth}"),
        };
    }

    private static CommandResult Fenced(
        SimulatedNode node, long number, string program, string[] arguments, Stream? input)
    {
        var now = SimulatedLock.Number(node);
        if (now != number && node.Deployment.Broken != Breakage.FenceNotAsked)
        {
            return new CommandResult(Refused, "", $"the fencing number is {now}, and this run's is {number}\n");
        }

        if (number < now)
        {
            node.Deployment.Violate($"{node.Name} ran {program} for number {number} after {now} was given out");
        }

        return arguments is ["-c", _, "sh", SimulatedPostgres.Bin, "psql", .. var ofPsql]
            ? Inner(node, number, "psql", ofPsql, input)
            : Inner(node, number, program, arguments, input);
    }

    // A change is announced first: the node's journal, of the run that has the number, has the intent of a step that
    // has not ended. The lock may name the next run already: that one wrote it, and died before it wrote its number.
    private static void RequireIntent(SimulatedNode node, long number, string program, string[] arguments)
    {
        // Which Zabbix server is active shows only during the step, so the intent lies on other nodes.
        var told = node.Units.ContainsKey(SimulatedZabbix.Unit) ? node.Deployment.Nodes : [node];
        if (!told.Any(one => HasIntent(one, number)))
        {
            node.Deployment.Violate(
                $"{node.Name} ran {program} {arguments.FirstOrDefault()} before its intent was written");
        }
    }

    private static bool HasIntent(SimulatedNode node, long number) =>
        node.Files.In(RunJournals.NodeFolder).Any(file =>
            node.Files.Text(file)! is var journal
            && (journal.Contains($"\"fence\":{number},", StringComparison.Ordinal)
                || journal.Contains($"\"fence\":{number}}}", StringComparison.Ordinal))
            && node.Deployment.Here.OpenIntents(Path.GetFileNameWithoutExtension(file))
                .Any(intent => journal.Contains(intent, StringComparison.Ordinal)));

    private static CommandResult Inner(
        SimulatedNode node, long number, string program, string[] arguments, Stream? input)
    {
        // The advice is a part of the lock, and is written after its step has failed.
        if (arguments is ["-c", var sent, var lockFolder, .. var advice]
            && SimulatedScripts.NameOf(sent) == SimulatedScripts.WriteAdvice)
        {
            node.Files.Write($"{lockFolder}/advice", string.Join('\n', advice));
            return SimulatedLooks.Ok();
        }

        // The commit is a step of the deployment's, whichever server takes it: its intent lies on a node of each site.
        if (program != "psql"
            && !Array.Exists(
                arguments,
                argument => argument.StartsWith(RunJournals.NodeFolder, StringComparison.Ordinal)
                    && argument.EndsWith(".jsonl", StringComparison.Ordinal)))
        {
            RequireIntent(node, number, program, arguments);
            if (node.IsDiskFull && program is "sh" or "tar")
            {
                return new CommandResult(1, "", "No space left on device\n");
            }
        }

        switch (program, arguments)
        {
            case ("true", []) or ("pgbackrest", [.., "annotate"]):
                return SimulatedLooks.Ok();
            case ("pgbackrest", [.., "repo-rm", var path]):
                return node.Deployment.Repository.Remove(path);
            case ("tar", ["-xmf", "-", "-C", var folder]):
                return new SimulatedExchange(node).Unpack(folder, 0, input!);
            case ("systemctl", _):
                return SimulatedSystemctl.Run(node, arguments);
            case (SimulatedPostgres.Bin + "/pg_ctl", ["stop", "-D", var data, ..]):
                return SimulatedPostgres.Stop(node, data);
            case ("psql", _) when SimulatedPostgres.IsOwn(arguments):
                return SimulatedPostgres.Ask(node, arguments);
            case ("psql", [.., "-c", "CHECKPOINT"]):
            case ("psql", _) when input is not null:
                // A script reads the catalog, which has no database and none of Zabbix's tables.
                return SimulatedLooks.Ok();
            case ("psql", _):
                return node.Deployment.Patroni.Commit(node) is { } position
                    ? SimulatedLooks.Ok($"{position}\n2026-11-30 12:00:00.5\n{SimulatedPostgres.Segment}\n")
                    : new CommandResult(3, "", "ERROR: cannot execute it in a read-only transaction\n");
            case ("sh", ["-c", var script, _, _, var begun, .. var rest])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.RunAsOwner:
                return Inner(node, number, begun, rest, input);
            case ("sh", ["-c", var script, _, .. var given]):
                return new SimulatedShell(node).Run(SimulatedScripts.NameOf(script), given, input);
            default:
                throw new UnknownToSimulationException($"the change {ShellQuoting.Quote([program, .. arguments])}");
        }
    }
}
