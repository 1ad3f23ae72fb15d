using System.Globalization;
using System.Text;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// What the scripts of the steps do, command by command: between two of them the process may die,
/// and the script with it.
/// </summary>
/// <remarks>
/// The scripts themselves run on the lab: NodeFilesTests, NodeUnitsTests, EtcdRestoreTests, EtcdQuorumTests, UndoTests.
/// That one is broken off with the process that sent it is what Lifeline does (ZabbixDR.Engine.Lab.Tests, NodeTests).
/// </remarks>
internal sealed class SimulatedShell(SimulatedNode node)
{
    /// <summary>What a fresh cluster begins with, as a file.</summary>
    public const string Seed = "the seed";

    private SimulatedFiles Files => node.Files;

    public CommandResult Run(string script, string[] given, Stream? input) => script switch
    {
        SimulatedScripts.WriteFile => Write(given, input!),
        SimulatedScripts.AppendJournal =>
            Append(given[0], given[1], input ?? new MemoryStream(Encoding.UTF8.GetBytes(given[3]))),
        SimulatedScripts.SetFence => SetFence(given[0], given[1]),
        SimulatedScripts.LiftFence => LiftFence(given[0], given[1..]),
        SimulatedScripts.StartUnit => StartUnit(given),
        SimulatedScripts.ForgetUnit => Do(() => Files.Remove(given[0])),
        SimulatedScripts.SeedAsOwner => Run(SimulatedScripts.NameOf(given[0]), given[1..], input),
        SimulatedScripts.MakeSeed => MakeSeed(given[0], given[1]),
        SimulatedScripts.EmptyData => EmptyData(given[0], given[1], given[2]),
        SimulatedScripts.RemoveFiles => RemoveFiles(given),
        SimulatedScripts.MakeFolder => Do(() => Files.MakeDirectory(given[0], given[1])),
        SimulatedScripts.ServerFolder => MakeServerFolder(given[0], given[2]),
        SimulatedScripts.Swap => Swap(given[0], given[1], given[2], given[3], given[4]),
        SimulatedScripts.PutBack => PutBack(given[0], given[1], given[2], given[3], given[4], given[5], given[6]),
        SimulatedScripts.StandAlone => StandAlone(given[0], given[1], given[2], given[3], given[4], given[5]),
        SimulatedScripts.MoveAside => MoveAside(given[0], given[2], given[3], given[4]),
        SimulatedScripts.PutInPlace => PutInPlace(given[0], given[1], given[2]),
        SimulatedScripts.ReceiveFiles => new SimulatedExchange(node).Receive(given[2..], input!),
        SimulatedScripts.PutFiles => new SimulatedExchange(node).Put(given[1], given[2], given[3..]),
        SimulatedScripts.CollectReplaced => Do(() => CollectReplaced(given[0], given[1], given[2..])),
        SimulatedScripts.AfterPut or SimulatedScripts.Mark => Do(() => Files.Write(given[0], "")),
        SimulatedScripts.ApplySettings => SimulatedSettings.Run(node, given),
        SimulatedScripts.RestartService => RestartService(given[0], given[1]),
        SimulatedScripts.Join => Join(given[0], given[1], given[2], given[3], given[4], given[5]),
        SimulatedScripts.CarryHistory => node.Deployment.History.Carry(node, given[0], given[1]),
        SimulatedScripts.EditStartConf => Do(() => SimulatedSingleServer.EditStartConf(node, given[1])),
        SimulatedScripts.CheckData => SimulatedPostgres.CheckData(node),
        // The simulated WAL has no records.
        SimulatedScripts.FindLastCommit => Do(() => { }),
        SimulatedScripts.OfOwner => Carry(given[0], SimulatedScripts.NameOf(given[3]), given[5..]),
        _ => throw new UnknownToSimulationException($"{script} within the fence"),
    };

    private static CommandResult Fail(string said) => new(1, "", said + "\n");

    private void CollectReplaced(string name, string target, string[] folders)
    {
        Files.MakeDirectory(target);
        foreach (var work in Files.All.Select(file => file.Key).ToList())
        {
            var at = work.LastIndexOf('/');
            if (folders.Contains(at == 0 ? "/" : work[..at])
                && work[(at + 1)..].StartsWith(name, StringComparison.Ordinal))
            {
                Files.Write($"{target}/{work[1..].Replace('/', '_')}.tar", "");
                Files.Remove(work);
            }
        }
    }

    private CommandResult Write(string[] given, Stream input)
    {
        var (target, owner, length) = (given[0], given[1], int.Parse(given[4], CultureInfo.InvariantCulture));
        if (!Files.Has(target[..target.LastIndexOf('/')]))
        {
            return Fail($"mktemp: failed to create file via template '{target}': No such file or directory");
        }

        var content = new byte[length];
        input.ReadExactly(content);
        return Do(() => Files.Write(target, content, owner.Length > 0 ? owner : Files.OwnerOf(target)));
    }

    // The process may die with half of the text written.
    private CommandResult Append(string journal, string length, Stream input)
    {
        if (Files.Find(journal)?.Content is not { } before || $"{before.Length}" != length)
        {
            return new CommandResult(3, "", "");
        }

        var added = new byte[input.Length];
        input.ReadExactly(added);
        Files.Write(journal, [.. before, .. added[..(added.Length / 2)]]);
        return Do(() => Files.Write(journal, [.. before, .. added]));
    }

    private CommandResult RemoveFiles(string[] paths)
    {
        foreach (var path in paths)
        {
            Do(() => Files.Remove(path));
        }

        return SimulatedLooks.Ok();
    }

    private CommandResult EmptyData(string data, string user, string mark)
    {
        Do(() => Files.Remove(data));
        Files.MakeDirectory(data, user);
        return Do(() => Files.Write(mark, ""));
    }

    private CommandResult Carry(string mark, string script, string[] folders)
    {
        var to = script == SimulatedScripts.SaveWal ? folders[2] : folders[1];
        if (to.Length > 0)
        {
            Do(() => SimulatedSingleServer.Carry(node, script, folders[0], to));
        }

        return Do(() => Files.Write(mark, ""));
    }

    private CommandResult RestartService(string unit, string mark)
    {
        Point();
        var restart = SimulatedSystemctl.Run(node, ["restart", unit]);
        return restart.ExitCode == 0 ? Do(() => Files.Write(mark, "")) : restart;
    }

    private CommandResult SetFence(string fence, string text)
    {
        Do(() => Files.MakeDirectory(fence[..fence.LastIndexOf('/')]));
        Do(() => Files.Write(fence, text));
        return Do(() => SimulatedSystemctl.Reload(node));
    }

    private CommandResult LiftFence(string fence, string[] next)
    {
        Do(() => Files.Remove(fence));
        Do(() => SimulatedSystemctl.Reload(node));
        Point();
        return next is ["systemctl", .. var start] ? SimulatedSystemctl.Run(node, start) : SimulatedLooks.Ok();
    }

    private CommandResult StartUnit(string[] given)
    {
        var folder = given[0];
        if (Files.Has(folder))
        {
            return new CommandResult(17, "", "");
        }

        Point();
        Files.Write($"{folder}/start", $"start {node.BootId} 7 1\n");
        Point();
        var end = given.ToList().IndexOf("--");
        string[] command =
        [
            .. given.Skip(end + 1).Select(argument => argument.Replace("$$", "$", StringComparison.Ordinal)),
        ];
        Files.Write($"{folder}/begun", "begun\n");
        var name = given.First(option => option.StartsWith("--unit=", StringComparison.Ordinal))["--unit=".Length..];
        node.Works[name] = command switch
        {
            ["pgbackrest", .., "backup"] => new(folder, node.Deployment.Repository.BackupPhases(node, folder, command)),
            ["sh", "-c", var script, _, .. var arguments] =>
                Work(SimulatedScripts.NameOf(script), folder, arguments, afterwards: given[2]),
            _ => throw new UnknownToSimulationException($"the work {string.Join(' ', command)}"),
        };
        return SimulatedLooks.Ok();
    }

    private SimulatedWork Work(string script, string folder, string[] arguments, string afterwards) => script switch
    {
        SimulatedScripts.Restore =>
            new(folder, new SimulatedRestore(node).Phases(folder, arguments[0], arguments[1..])),
        SimulatedScripts.Copy =>
            new(folder, new SimulatedCopy(node).Phases(folder, arguments[0], arguments[1], arguments[2])),
        SimulatedScripts.RestoreSet =>
            new(folder, node.Deployment.Postgres.RestorePhases(node, folder, arguments[0], arguments[2])),
        SimulatedScripts.Serve =>
            new(folder, node.Deployment.Postgres.ServePhases(node, folder, arguments)) { Serves = arguments[1] },
        SimulatedScripts.CopyTimeline =>
            new(folder, node.Deployment.Repository.CopyPhases(node, folder, arguments[1], arguments[2])),
        SimulatedScripts.Pause => PauseZabbix(folder, arguments[0], afterwards),
        _ => throw new UnknownToSimulationException($"{script} as a unit"),
    };

    private SimulatedWork PauseZabbix(string folder, string unit, string afterwards)
    {
        if (node.Deployment.Patroni is { IsInSynchronousMode: true, Synchronous: null }
            && !node.Deployment.HasSecondFault)
        {
            node.Deployment.Violate("Zabbix was stopped while the primary was without a synchronous standby");
        }

        SimulatedSystemctl.Run(node, ["stop", unit]);
        Action end = () => SimulatedSystemctl.Run(node, afterwards.Split(' ')[1..]);

        // A whole pause is long enough for a standby to take over, also if nobody reads ha_node meanwhile.
        Action sleep = node.Deployment.Zabbix.TakeOver;
        return new(folder, [sleep, end, () => Files.Write($"{folder}/result", "result exited 0 2\n")])
        {
            LooksLeft = 1,
            Afterwards = end,
        };
    }

    private CommandResult MakeServerFolder(string folder, string said)
    {
        Do(() => Files.MakeDirectory(folder, SimulatedPostgres.User));
        if (Files.Text(said) is { } words)
        {
            Do(() => Files.Write($"{folder}/log", Files.Text($"{folder}/log") + words));
        }

        return Do(() => Files.Write($"{folder}/hba.conf", "local all all peer\n"));
    }

    private CommandResult MakeSeed(string work, string copy)
    {
        if (!Files.Has(copy))
        {
            return Fail($"open {copy}: no such file or directory");
        }

        Do(() => Files.Remove(work));
        Do(() => Files.MakeDirectory(work, Files.OwnerOf(work)));
        Do(() => Files.Write(copy, Encoding.UTF8.GetBytes(Seed), Files.OwnerOf(copy)));
        return Do(() => Files.Remove(work));
    }

    private CommandResult StandAlone(
        string unit, string dropIn, string fence, string file, string variables, string settings)
    {
        Do(() => Files.Write(file, variables));
        Do(() => Files.Write(dropIn, settings));
        Do(() => Files.Remove(fence));
        Do(() => SimulatedSystemctl.Reload(node));
        Point();
        var restart = SimulatedSystemctl.Run(node, ["restart", unit]);
        Do(() => Files.Remove(dropIn));
        Do(() => SimulatedSystemctl.Reload(node));
        return restart;
    }

    private CommandResult MoveAside(string unit, string member, string aside, string mark)
    {
        if (node.Units[unit].IsActive)
        {
            return Fail($"{unit} runs");
        }

        if (Files.Has(member) && !Files.Has(aside))
        {
            Do(() => MoveAside(member, aside));
            node.Deployment.Effect(node, "the old data was moved aside");
        }

        if (Files.Has(member))
        {
            return Fail($"{member} could not be moved to {aside}");
        }

        return Do(() => Files.Write(mark, ""));
    }

    private CommandResult PutInPlace(string unit, string copy, string data)
    {
        if (node.Units[unit].IsActive)
        {
            return Fail($"{unit} runs");
        }

        return Files.Has(data) ? Fail($"{data} is there already") : Do(() => Files.Move(copy, data));
    }

    private CommandResult Join(string unit, string dropIn, string file, string mark, string variables, string fence)
    {
        if (!Files.Has(mark))
        {
            return Fail("the old data is not aside");
        }

        Do(() => Files.Write(file, variables));
        Do(() => Files.Write(dropIn, $"[Service]\nEnvironmentFile={file}\n"));
        Do(() => Files.Remove(fence));
        Do(() => SimulatedSystemctl.Reload(node));
        Point();
        return SimulatedSystemctl.Run(node, ["start", "--no-block", unit]);
    }

    private CommandResult Swap(string unit, string data, string created, string aside, string mark)
    {
        if (node.Units[unit].IsActive)
        {
            return Fail($"{unit} runs");
        }

        if (!Files.Has($"{created}/complete"))
        {
            return Fail($"{created} is not complete");
        }

        if (Files.Has($"{created}/member"))
        {
            if (Files.Has($"{data}/member") && !Files.Has(aside))
            {
                Do(() => MoveAside($"{data}/member", aside));
                node.Deployment.Effect(node, "the old data was moved aside");
            }

            if (Files.Has($"{data}/member"))
            {
                return Fail($"{data}/member could not be moved to {aside}");
            }

            Do(() => Files.Move($"{created}/member", $"{data}/member"));
        }

        return Do(() => Files.Write(mark, ""));
    }

    private CommandResult PutBack(
        string unit, string path, string aside, string inside, string kept, string mark, string back)
    {
        if (node.Units[unit].IsActive)
        {
            return Fail($"{unit} runs");
        }

        if (Files.Has($"{aside}/{inside}"))
        {
            if (Files.Has(path) && !Files.Has(kept))
            {
                Do(() => Files.Move(path, kept));
            }

            if (Files.Has(path))
            {
                return Fail($"{path} could not be moved to {kept}");
            }

            Do(() => Files.Move(aside, path));
            node.Deployment.Effect(node, "the old data was put back");
        }

        if (!Files.Has(path) || Files.Has($"{aside}/{inside}"))
        {
            return Fail($"{aside} could not be moved to {path}");
        }

        Do(() => Files.Remove(mark));
        return Do(() => Files.Write(back, ""));
    }

    private void MoveAside(string from, string to)
    {
        if (node.Deployment.Broken == Breakage.SwapDeletes)
        {
            Files.Remove(from);
        }
        else
        {
            Files.Move(from, to);
        }
    }

    private CommandResult Do(Action what)
    {
        Point();
        what();
        return SimulatedLooks.Ok();
    }

    private void Point() => node.Deployment.Life.Point();
}
