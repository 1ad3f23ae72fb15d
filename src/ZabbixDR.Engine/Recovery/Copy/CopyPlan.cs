using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>One restore of a <see cref="TemporaryCopy"/>, and what its node runs for it.</summary>
/// <param name="Unit">Its unit and directory.</param>
/// <param name="Stops">The points at which it is read, in the order of the WAL.</param>
/// <param name="IsStandby">Whether it moves from stop to stop. Otherwise it is promoted at its only one.</param>
/// <param name="LeftOut">The files that are not restored.</param>
/// <param name="Size">What is restored and replayed.</param>
internal sealed record CopyPlan(
    CopyUnit Unit, IReadOnlyList<CopyStop> Stops, bool IsStandby, LeftOutFiles LeftOut, CopySize Size)
{
    private const int FirstWithPrefetch = 15;

    private static readonly string[] s_scripts =
        ["temporary-copy.sh", "temporary-server.sh", "move-copy.sh", "wal-gate.sh"];

    public RecoveryPath Path => Stops[0].Path;

    /// <summary>The files that the unit needs in its directory.</summary>
    public IEnumerable<(string Name, string Text)> Files(CopyReader reader) =>
        s_scripts.Select(name => (name, NodeScript.Read(name)))
            .Append(("left-out", LeftOut.Lines)).Append(("guard.sql", LeftOut.Guard(reader.Tables)))
            .Append(("read.sql", Reading(reader)));

    public UnitRequest ToUnit(DeploymentSession deployment, CopyRequest request)
    {
        var (server, scratch, bin) = (Server(deployment), Unit.Scratch, Unit.Place.BinDirectory);
        var target = IsStandby ? RecoveryTarget.Latest : Stops[0].Target;
        var restore = Unit.Restore(deployment, Path, target, request.Processes, keepsFiles: LeftOut.Files.Count > 0);
        string[] firstCommit = IsStandby ? [$"{Path.At!.Value.Position}", Stops[0].Target.Value!] : [];
        string[] arguments =
        [
            server.Settings.User, "sh", $"{scratch.Directory}/temporary-copy.sh", scratch.Directory, bin,
            restore,
            ShellQuoting.Quote(server.Command),
            ShellQuoting.Quote([$"{bin}/{Psql.Program}", .. new Psql(server.Reached).Arguments]),
            .. firstCommit,
        ];
        return Unit.Request(AsOwner.Arguments("as_user \"$@\"", arguments), request.TimeLimit);
    }

    public StandaloneServer Server(DeploymentSession deployment)
    {
        var (words, scratch) = (Unit.Fetch(deployment, Path.Set.Repository), Unit.Scratch);

        // A server that reads ahead asks for more WAL before it has replayed what it has. In a standby, that would look
        // like a stall. Any copy would fail at a damaged segment after its target.
        var postgres = Unit.Place.SettingsOf(deployment);
        string[] prefetch = postgres.Version >= FirstWithPrefetch ? ["recovery_prefetch=off"] : [];

        // The copy sorts the values that it prints. Its unit protects the disk.
        string[] common = ["fsync=off", "temp_file_limit=-1", "zabbixdr.is_temporary=on", .. prefetch];
        if (!IsStandby)
        {
            var fetch = RestoreCommands.AsRestoreCommand(words);
            return Unit.Server(deployment, [.. StandaloneSettings.ForDrill, $"restore_command={fetch}", .. common]);
        }

        var gate = RestoreCommands.AsRestoreCommand(
            ["sh", $"{scratch.Directory}/wal-gate.sh", scratch.Directory, ShellQuoting.Quote(words)]);
        string[] own = ["wal_retrieve_retry_interval=30ms", $"restore_command={gate}", .. common];
        return Unit.Server(deployment, [.. StandaloneSettings.ForStandby, .. own]);
    }

    // A standby holds the locks of the transactions that were open at a stop. Nobody would release them.
    private string Reading(CopyReader reader) =>
        $"\\set VERBOSITY terse\n{reader.Login}SET lock_timeout = '3s'; SET jit = off;\n"
        + string.Concat(Stops.Select(stop =>
            (IsStandby ? Move(stop) : "") + "\\i guard.sql\n"
            + string.Concat(stop.Scripts.Select((script, index) => $"\\o {stop.OutputOf(index)}\n{script}\n"))
            + "\\o\n\\! echo @read\n"));

    private static string Move(CopyStop stop)
    {
        var side = stop.Target.IsExclusive ? "before" : "after";
        return $"""
            \set move `sh move-copy.sh {stop.Path.At!.Value.Position} {stop.Target.Value} {side} || :`
            SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', :'move'))
            WHERE :'move' <> 'moved' \gexec

            """;
    }
}

/// <summary>What is read in a copy, and by whom.</summary>
/// <param name="Tables">A condition on pg_class for the tables that are read.</param>
/// <param name="Login">A script for the superuser, which may connect as another role.</param>
internal sealed record CopyReader(string Tables, string Login = "");
