using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>
/// What a drill runs on its node. Its output is that of the programs, with lines of its own for
/// <see cref="CopyOutput"/>.
/// </summary>
/// <param name="Id">The drill's id.</param>
/// <param name="Place">The node and the directory.</param>
/// <param name="Path">The backup set and the timeline.</param>
/// <param name="Target">The recovery target.</param>
/// <param name="Request">The options.</param>
internal sealed record DrillScript(
    string Id, CopyPlace Place, RecoveryPath Path, RecoveryTarget Target, DrillRequest Request)
{
    private static readonly string s_script = StandaloneServer.Functions + NodeScript.Read("drill.sh");

    /// <summary>The check for a replay to the latest state; null for any other target.</summary>
    public LastCommitCheck? LastCommit { get; init; }

    /// <summary>The Zabbix server to start on the copy; null for none.</summary>
    public ZabbixTrial? Zabbix { get; init; }

    public CopyUnit Unit => new(Id, Place);

    public ScratchPlace Scratch => Unit.Scratch;

    /// <summary>The question before the drill.</summary>
    public UserQuestion Question => new($"Restore drill on {Place.Node.Name}", "Run the drill?")
    {
        Parts =
        [
            new("Does", $"restore a copy, check it, and {(Request.Keep ? "keep it running" : "remove it")}"),
            .. Zabbix is null ? [] : new QuestionPart[] { new("Starts", $"Zabbix {Zabbix.Version}, isolated") },
            new("From", $"{Path.Set.Label} ({ByteSize.ToText(Path.Set.DatabaseSize)})"),
            new("Target", $"{Target}"),
            new("Into", Scratch.Directory),
            new("Downtime", PlanOutline.NoDowntime),
        ],
    };

    public UnitRequest ToUnit(DeploymentSession deployment)
    {
        var postgres = Place.SettingsOf(deployment);
        var server = Server(deployment);
        var jobs = string.Create(CultureInfo.InvariantCulture, $"--jobs={Request.Processes}");
        string[] amcheck =
        [
            $"{Place.BinDirectory}/pg_amcheck", .. Connection(postgres), "--all", "--install-missing", jobs,
            $"--maintenance-db={Psql.Connection(postgres, Psql.MaintenanceDatabase)}",
        ];
        string[] checksums = [$"{Place.BinDirectory}/pg_checksums", "--check", "-D", Scratch.DataDirectory];
        var variables = ShellQuoting.Variables(
            ("scratch", Scratch.Directory),
            ("user", postgres.User),
            ("bin", Place.BinDirectory),
            ("said", $"{new UnitFolder(Unit.Name).Path}/said"),
            ("keep", Request.Keep ? "yes" : "no"),
            ("with_zabbix", Zabbix is null ? "no" : "yes"),
            ("restore", Restore(deployment)),
            ("serve", ShellQuoting.Quote(server.Command)),
            ("stop", $"{server.StopCommand()}"),
            ("admit", $"{new Psql(server.Reached, ZabbixContent.AdmitOwner)}"),
            ("commit", LastCommit is null ? "" : Call(CopyOutput.Commit)),
            ("data", Call(CopyOutput.Data)),
            ("amcheck", Unless(PgDrillSubject.Amcheck, amcheck)),
            ("checksums", Unless(PgDrillSubject.Checksums, checksums)));
        var zabbix = Zabbix is null ? "" : ZabbixStart.Script(Zabbix, Unit, server);
        return Unit.Request(AsOwner.Arguments(variables + zabbix + s_script), Request.TimeLimit);

        string Call(string part) => ShellQuoting.Quote(["sh", $"{Scratch.Directory}/check-{part}"]);
    }

    /// <summary>The files in the drill's directory with the two commands of the acceptance test.</summary>
    public (string Name, string Text)[] Files(DeploymentSession deployment)
    {
        var fetch = deployment.PgBackRest.RestoreOn(Place.Node)
            .FetchWords(Path.Set.Repository, Scratch.DataDirectory, Scratch.LockDirectory);
        return
        [
            ($"check-{CopyOutput.Commit}", ShellQuoting.Quote(LastCommit?.Command(Server(deployment), fetch) ?? [])),
            ($"check-{CopyOutput.Data}", ShellQuoting.Quote(DataCheck.Command(Server(deployment)))),
        ];
    }

    /// <summary>The restore command, quoted for a shell.</summary>
    private string Restore(DeploymentSession deployment) =>
        Unit.Restore(deployment, Path, Target, Request.Processes, keepsFiles: false);

    /// <summary>
    /// The command that dumps one table from the kept instance. The user replaces TABLE with its name. pg_dump writes
    /// no row of a hypertable or a partitioned table, so a query reads those.
    /// </summary>
    /// <param name="postgres">The topology's settings.</param>
    /// <param name="owner">The owner of Zabbix's tables, who runs the query; null if there is none.</param>
    public string DumpCommand(PostgresSettings postgres, string? owner)
    {
        string[] database = [.. Connection(postgres), "-d", postgres.Database];
        var dump = ShellQuoting.Quote([$"{Place.BinDirectory}/pg_dump", .. database, "-Fc", "-t"]);
        if (owner is not null)
        {
            var kept = postgres with { SocketDirectory = StandaloneServer.FolderOf(Id) };
            var psql = ShellQuoting.Quote(new Psql(kept) { Role = owner }.ByHandForRows);
            string[] script =
            [
                $$"""ask() { {{psql}} "$1"; }""",
                """n=$(ask "SELECT count(*) FROM pg_inherits WHERE inhparent = to_regclass(\$n\$$1\$n\$)")""",
                $$"""[ "${n:-0}" = 0 ] && exec {{dump}} "$1" """.TrimEnd(),
                """echo "$1 has chunks or partitions. The dump has only its rows, as SQL for psql." >&2""",
                """echo "COPY $1 FROM stdin;" && ask "COPY (SELECT * FROM $1) TO STDOUT" && echo \\.""",
            ];
            dump = ShellQuoting.Quote(["sh", "-c", string.Join("; ", script), "sh"]);
        }

        return $"sudo -u {ShellQuoting.Quote([postgres.User])} {dump} TABLE >TABLE.dump";
    }

    /// <summary>The command that opens psql on the kept instance, as the owner of Zabbix's tables.</summary>
    public string PsqlCommand(PostgresSettings postgres, string? owner)
    {
        var psql = new Psql(postgres with { SocketDirectory = StandaloneServer.FolderOf(Id) }) { Role = owner };
        return ShellQuoting.Quote(["sudo", "-u", postgres.User, .. psql.ByHand]);
    }

    private string[] Connection(PostgresSettings postgres) =>
        ["-h", StandaloneServer.FolderOf(Id), "-p", string.Create(CultureInfo.InvariantCulture, $"{postgres.Port}")];

    private string Unless(PgDrillSubject subject, IEnumerable<string> command) =>
        Request.Skipped.Contains(subject) ? "" : ShellQuoting.Quote(command);

    private StandaloneServer Server(DeploymentSession deployment)
    {
        var fetch = RestoreCommands.AsRestoreCommand(Unit.Fetch(deployment, Path.Set.Repository));
        return Unit.Server(deployment, [.. StandaloneSettings.ForDrill, $"restore_command={fetch}"]);
    }
}
