using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The programs that look at a simulated node, and change nothing.</summary>
/// <remarks>
/// The forms of their answers are those of NodeFilesTests and NodeUnitsTests (ZabbixDR.Engine.Lab.Tests),
/// and of EtcdRestoreTests.
/// </remarks>
internal static class SimulatedLooks
{
    private const string StatDirectory = "41ed\0" + "4096\0{0}\0{0}\0" + "1\0";
    private const string StatFile = "8180\0{1}\0{0}\0{0}\0" + "1\0";

    // proc_pid_stat(5): field 22 is the time at which the first process started.
    private const string FirstProcess = "1 (systemd) S 0 1 1 0 -1 4194560 1 1 1 1 1 1 1 1 20 0 1 0 7 0";

    public static CommandResult Run(SimulatedNode node, string program, string[] arguments, Stream? input) =>
        (program, arguments) switch
        {
            ("true", []) => Ok(),
            ("sh", ["-c", var script, _, .. var doors]) when script.Contains("/dev/tcp", StringComparison.Ordinal) =>
                Ok(string.Join('\n', doors.Where(door => !node.Deployment.Node(door.Split('.')[0]).IsOff))),
            ("journalctl", [.., $"_SYSTEMD_UNIT={SimulatedSettings.LoadBalancer}"]) => Ok("cannot bind socket\n"),
            ("journalctl", _) => Ok(),
            ("sh", ["-c", _, _, _, "zabbix_server"]) => Ok("zabbix_server (Zabbix) 7.0.22\n"),
            ("sed" or "ls", [.., "--", var path]) when path.StartsWith("/etc/pgbackrest", StringComparison.Ordinal) =>
            new CommandResult(2, "", $"{path}: No such file or directory"),
            ("cat", ["/etc/os-release"]) => Ok("ID=debian\nPRETTY_NAME=\"Debian\"\n"),
            ("cat", ["--", _, _, .. var marks]) => Marks(node, marks),
            ("cat", ["--", var path]) => node.Files.Text(path) is { } text ? Ok(text) : Missing("cat", path),
            ("stat", [_, "--", var path]) => Stat(node, path),
            ("head", ["-c", _, "--", var path]) => node.Files.Text(path) is { } text ? Ok(text) : Missing("head", path),
            ("find", [var directory, "-mindepth", "1", "-maxdepth", "1", "-printf", _]) =>
                List(node, directory.TrimEnd('/')),
            ("find", [_, .., "-exec", "awk", _, "{}", "+"]) => Outlines(node),
            ("find", ["/proc", ..]) => Ok(),
            ("ls", ["--", var folder]) => Ok(string.Concat(
                node.Files.In(folder).Select(path => $"{path[(folder.Length + 1)..]}\n"))),
            ("sha256sum", ["--zero", "--", var path]) => Ok(
                Convert.ToHexString(SHA256.HashData(node.Files.Find(path)!.Content!)).ToLowerInvariant()
                    + $"  {path}\0"),
            ("systemctl", ["show", "--property=ActiveState,MainPID", "--", var unit])
                when node.Units.TryGetValue(unit, out var service) => Show(service),
            ("systemctl", ["show", "--property=NeedDaemonReload,ActiveState,MainPID", "--", var unit]) => Ok(
                $"NeedDaemonReload={NeedsReload(node, node.Units[unit])}\n"
                    + Show(node.Units[unit]).Output),
            ("systemctl", ["show", "--property=NeedDaemonReload,DropInPaths", "--", var unit]) => Ok(
                $"NeedDaemonReload={NeedsReload(node, node.Units[unit])}\n"
                    + $"DropInPaths={string.Join(' ', node.Units[unit].Loaded)}\n"),
            ("grep", ["-z", "-q", "^ETCD_FORCE_NEW_CLUSTER=", _]) =>
                new(node.Units[SimulatedEtcd.Unit].IsForced ? 0 : 1, "", ""),
            ("systemctl", ["show", "--property=ActiveState,MainPID", "--", var unit]) =>
                Ok(IsActive(node, unit) ? "ActiveState=active\nMainPID=42\n" : "ActiveState=inactive\nMainPID=0\n"),
            ("ps", ["-ww", "-C", "pgbackrest", ..]) => Ok(""),
            ("ps", ["-o", "stat=", "-p", var pid]) => Process(node, pid),
            ("dd", [var from, _, _, var skip, ..]) => Ok(Rest(
                node.Files.Text(from["if=".Length..]) ?? "",
                int.Parse(skip["skip=".Length..], CultureInfo.InvariantCulture))),
            ("tail", ["-n", "1", "--", var path]) => Ok($"{node.Files.Text(path)?.TrimEnd().Split('\n')[^1]}\n"),
            ("tail", [_, _, _, var bytes, _, var from]) => Ok(Rest(
                node.Files.Text(from) ?? "", int.Parse(bytes["--bytes=+".Length..], CultureInfo.InvariantCulture) - 1)),
            ("sh", ["-c", var script, ..]) when script == SegmentSizes.Script => Ok($"{WalSegment.DefaultSize}\n"),
            ("pgbackrest", _) => node.Deployment.Repository.Read(arguments),
            ("systemctl", ["show", "--property=UnitFileState" or "--property=UnitFileState,Type", "--", .. var units])
                => Ok(string.Join('\n', units.Select(one => $"UnitFileState={FileState(node, one)}\nType=simple\n"))),
            ("systemctl", ["show", "--property=ActiveState", "--", .. var units]) => Ok(string.Join(
                '\n',
                units.Select(one => $"ActiveState={node.Units.GetValueOrDefault(one)?.ActiveState ?? "inactive"}\n"))),
            ("psql", _) when SimulatedPostgres.IsOwn(arguments) => SimulatedPostgres.Ask(node, arguments),
            ("psql", [.., "-c", ArchivedWal.Query or RolePasswords.Query]) => Ok(),
            ("psql", _) => Ok(Query(new StreamReader(input!).ReadToEnd())),
            ("sh", ["-c", var script, _, "in-effect", .. var setting])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.ApplySettings =>
                SimulatedSettings.Compare(node, setting),
            ("sh", ["-c", var script, _, var data, _])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.FollowLinks => Ok(data),
            ("sh", ["-c", var script, ..]) when SimulatedScripts.NameOf(script)
                is SimulatedScripts.ListStandbys or SimulatedScripts.ReadInstance or SimulatedScripts.FindManager =>
                Ok(),
            ("systemctl", ["show", "--property=User,ExecStart,Environment,EnvironmentFiles", "--", _]) =>
                new(1, "", "the simulation has no unit files\n"),
            (SimulatedPostgres.Bin + "/pg_controldata", ["-D", var data]) => SimulatedPostgres.Control(node, data),
            ("sh", ["-c", var script, _, _, var data, ..])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.WalEnd => SimulatedPostgres.WalEnd(node, data),
            ("sh", ["-c", var script, _, var data])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.WhoServes => Ok(
                node.Deployment.Patroni.Serves(node, data) || SimulatedPostgres.OwnServer(node, data) is not null
                    ? "42\n"
                    : ""),
            ("sh", ["-c", var script, _, var data, ..])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.AskState =>
                SimulatedPostgres.State(node, data),
            ("sh", ["-c", var script, _, .. var paths])
                when SimulatedScripts.NameOf(script) == SimulatedScripts.AreThere =>
                Ok(string.Concat(paths.Select(path => node.Files.Has(path) ? "yes\n" : "no\n"))),
            _ => throw new UnknownToSimulationException($"the look {ShellQuoting.Quote([program, .. arguments])}"),
        };

    public static CommandResult Ok(string output = "") => new(0, output, "");

    // Zabbix's schema is public, and has no tables of values that need partitions. A recovery finds an empty catalog.
    private static string Query(string script) => script switch
    {
        _ when script == ZabbixSchema.Query => "1|7075626c6963|t|",
        _ when script.StartsWith("SET lock_timeout = '1s'; SET statement_timeout", StringComparison.Ordinal) => "",
        _ => "[]",
    };

    private static CommandResult Missing(string program, string path) =>
        new(1, "", $"{program}: {path}: No such file or directory\n");

    private static CommandResult Stat(SimulatedNode node, string path) =>
        node.Files.Find(path) is not { } file ? Missing("stat", path)
            : Ok(string.Format(
                CultureInfo.InvariantCulture,
                file.Content is null ? StatDirectory : StatFile,
                file.Owner,
                file.Content?.Length ?? 0));

    // RunCatalogTests compares the node's program with JournalOutline.Of.
    private static CommandResult Outlines(SimulatedNode node) => Ok(string.Concat(
        from path in node.Files.In(RunJournals.NodeFolder)
        where path.EndsWith(RunJournals.Extension, StringComparison.Ordinal)
        from line in JournalOutline.Of(node.Files.Find(path)!.Content).Split('\n')
        select $"{path}\t{line}\n"));

    private static CommandResult List(SimulatedNode node, string directory)
    {
        return node.Files.Has(directory)
            ? Ok(string.Concat(node.Files.In(directory).Select(Line)))
            : Missing("find", directory);

        string Line(string path)
        {
            var kind = node.Files.Find(path)!.Content is { } content ? $"f\0644\0{content.Length}" : "d\0755\04096";
            return $"{kind}\0root\0root\01\0{path[(directory.Length + 1)..]}\0";
        }
    }

    private static string FileState(SimulatedNode node, string unit) =>
        node.Units.GetValueOrDefault(unit) is { IsEnabled: true } ? "enabled" : "disabled";

    private static string NeedsReload(SimulatedNode node, SimulatedUnit unit) =>
        SimulatedSystemctl.Additions(node, unit).SequenceEqual(unit.Loaded) ? "no" : "yes";

    private static CommandResult Show(SimulatedUnit unit) =>
        Ok($"ActiveState={unit.ActiveState}\nMainPID={(unit.IsActive ? unit.Pid : 0)}\n");

    private static CommandResult Process(SimulatedNode node, string pid) =>
        node.Units.Values.FirstOrDefault(
            unit => unit.IsActive && unit.Pid.ToString(CultureInfo.InvariantCulture) == pid) is { } unit
            ? Ok(unit.IsFrozen ? "Tsl\n" : "Ssl\n")
            : new(1, "", "");

    // Work goes on between two looks.
    private static bool IsActive(SimulatedNode node, string unit)
    {
        if (!node.Works.TryGetValue(unit, out var work))
        {
            return false;
        }

        if (work.LooksLeft-- > 0)
        {
            return true;
        }

        work.Advance(work.Phases.Count);
        return work.Serves is not null || !node.Works.Remove(unit);
    }

    private static string Rest(string text, int from) => from < text.Length ? text[from..] : "";

    private static CommandResult Marks(SimulatedNode node, string[] marks)
    {
        var found = new StringBuilder($"{node.BootId}\n{FirstProcess}\n");
        var missing = new StringBuilder();
        foreach (var mark in marks)
        {
            if (node.Files.Text(mark) is { } text)
            {
                found.Append(text);
            }
            else
            {
                missing.Append(CultureInfo.InvariantCulture, $"cat: {mark}: No such file or directory\n");
            }
        }

        return new CommandResult(missing.Length == 0 ? 0 : 1, found.ToString(), missing.ToString());
    }
}
