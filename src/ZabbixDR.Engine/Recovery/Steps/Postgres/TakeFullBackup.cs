using System.Text.Json.Serialization;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Takes a full backup on the new timeline, as a transient unit. Nothing expires afterwards: a second recovery may need
/// a set that retention would remove.
/// </summary>
internal sealed record TakeFullBackup : UnitStep, IBackupStep
{
    /// <summary>The step's id, which is also the name of its unit.</summary>
    public const string Name = "full-backup";

    private StepState? _done;

    public required string User { get; init; }
    public required IReadOnlyList<string> Command { get; init; }
    public required int Repository { get; init; }

    /// <summary>Whether a failure is only a warning, since archiving failed before the recovery too.</summary>
    public bool MayFail { get; init; }

    /// <summary>The server that is backed up; null if the plan does not name it.</summary>
    public string? Primary { get; init; }

    /// <summary>Whether the stanza must first return to the restored database.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UpgradesStanza { get; init; }

    /// <summary>Whether Zabbix waits for this backup, because it will upgrade the schema.</summary>
    internal bool IsBeforeZabbix { get; init; }

    /// <param name="node">The node where pgBackRest runs: the primary or the repository host.</param>
    /// <param name="command">The backup command.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="size">The size of the cluster, in bytes.</param>
    public static TakeFullBackup Plan(
        INode node, ChangingCommand command, int repository, long size, string run) => new()
        {
            Id = Name,
            Node = node.Name,
            What = "Take a full backup, and expire nothing",
            Why = "The older sets belong to the old timeline. "
                + "The next restore needs a new set.",
            Commands = [command.ToString()],
            Idempotent = true,
            Proof = "pgBackRest lists the new set, its WAL is archived, and it has no page errors.",
            Undo = "The backup can be left in place: nothing depends on it.",
            // 5 MiB per second, as into a slow repository.
            TimeLimit = TimeSpan.FromHours(1) + TimeSpan.FromSeconds(size / (5 << 20)),
            Run = run,
            User = command.User!,
            Command = [.. command.Arguments.Prepend(command.Program)],
            Repository = repository,
        };

    /// <summary>This step, for a database that the stanza has left.</summary>
    /// <remarks>
    /// stanza-upgrade gives a database that returns a new number, and a new archive in every repository. Until then,
    /// archive-push fails, and PostgreSQL keeps the WAL. archive-get searches both archives of the database, so the new
    /// timeline must be above those of the old one (cmdStanzaUpgrade and archiveGetCheck in pgBackRest).
    /// </remarks>
    public TakeFullBackup AfterUpgrade(DeploymentSession deployment, INode node) => this with
    {
        What = "Return the stanza to the restored database, take a full backup, and expire nothing",
        Commands =
        [
            $"{deployment.PgBackRest.MakeStanzaCommand(node, upgrade: true, InitializeStanza.DefaultTimeLimit)}",
            .. Commands,
        ],
        UpgradesStanza = true,
    };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override IEnumerable<Prerequisite> Needs() =>
    [
        .. base.Needs(),
        new ProgramNeeded(Node!, User, Command[0]),
        new PgBackRestStartNeeded(Node!) { IsOptional = MayFail },
        new PgBackRestStartNeeded(Primary ?? Node!) { IsOptional = MayFail },
        new BackupLabelNeeded(Node!, Primary ?? Node!, Repository, IsFinal: Primary is not null) { IsOptional = true },
    ];

    public override bool FailsAgain(string error, RunLeftovers found) => error == nameof(BackupLabelRefused);

    public DueBackup? DueAfter(RunHistory history)
    {
        var facts = new RunTimes(history);
        return facts.Fact(PointInTimeFacts.Backup) is null
            && int.TryParse(facts.Fact(PointInTimeFacts.Timeline), CultureInfo.InvariantCulture, out var timeline)
            ? new(Run, Repository, timeline)
            : null;
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (_done is not null)
        {
            return _done;
        }

        var reading = await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
        if (reading.State == UnitState.Running)
        {
            var warning = Read(await NodeUnits.OutputAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false))
                .LastWarning;
            return StepState.NotDone(
                warning is null
                    ? "it is running"
                    : $"it is running, with a warning: {PgBackRestText.Printable(warning)}");
        }

        // The unit's files are deleted once the set is verified. After that, only the repository shows that the step is
        // done.
        var label = reading.Succeeded
            ? Read(await NodeUnits.OutputAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false)).NewLabel
            : await FindAsync(cancellation).ConfigureAwait(false);
        return label is null
            ? StepState.NotDone("there is no such backup yet")
            : await VerifyAsync(label, cancellation).ConfigureAwait(false);
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A backup that an interrupted run has started holds the lock that stanza-upgrade needs.
        if (UpgradesStanza
            && (await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false)).State
                != UnitState.Running)
        {
            await Deployment.PgBackRest.WorkOn(Changed)
                .MakeStanzaAsync(upgrade: true, InitializeStanza.DefaultTimeLimit, cancellation).ConfigureAwait(false);
        }

        var dead = await BackupConnections.FindDeadAsync(Deployment, Seen, Node == Primary, messages, cancellation)
            .ConfigureAwait(false);
        string[] arguments = [.. dead.SelectMany(one => ServerEntry.Skipping(one.Server.Number)), .. Command.Skip(1)];
        var request = new UnitRequest(WorkUnit, Command[0], arguments) { User = User };
        var (end, said) = await FollowAsync(request, cancellation).ConfigureAwait(false);
        var console = Read(said);
        if (!end.Succeeded && MayFail)
        {
            var finding = (await ExplainAsync(end, console.Error ?? "", cancellation).ConfigureAwait(false)).Finding;
            messages?.Report(new OperationMessage(
                IsWarning: true,
                $"{finding}. The recovered data has no backup. Repair archiving (Debug-DrDeployment), "
                    + "then run Invoke-PgBackRestBackup Full."));
            _done = StepState.Done("skipped: archiving does not work");
            await ForgetAsync(cancellation).ConfigureAwait(false);
            return;
        }

        if (!end.Succeeded)
        {
            var repository = Deployment.Topology.PgBackRest!.Repositories.Single(one => one.Number == Repository);
            await RepositoryGuard.DemandAsync(Seen, repository, cancellation).ConfigureAwait(false);
            throw await ExplainAsync(end, console.Error ?? "", cancellation).ConfigureAwait(false);
        }

        var label = console.NewLabel ?? throw BackupFailed(end, "it reported no new backup set");
        _done = await VerifyAsync(label, cancellation).ConfigureAwait(false);
        await ForgetAsync(cancellation).ConfigureAwait(false);
    }

    // An earlier step may have unmounted the repository. pgBackRest then reports only a missing stanza, and its hint
    // would create one on the node's own disk.
    private async Task<DrException> ExplainAsync(UnitReading end, string said, CancellationToken cancellation)
    {
        var (content, _) = PgBackRestText.IsGone(said)
            ? await DrException.TryAsync(() => Deployment.PgBackRest.ReadAsync(Seen, Repository, cancellation))
                .ConfigureAwait(false)
            : default;
        return content?.Failures.FirstOrDefault(failure => failure.Kind == DrErrorKind.NotFound)
            ?? (BackupLabel.IsRefusedIn(said) ? BackupLabelRefused(said) : BackupFailed(end, said));
    }

    private async Task<string?> FindAsync(CancellationToken cancellation)
    {
        var content = await Deployment.PgBackRest.ReadAsync(Seen, Repository, cancellation).ConfigureAwait(false);
        var own = content.Backups.Where(set => set.Annotations.GetValueOrDefault(BackupRequest.RunAnnotation) == Run);
        return own.LastOrDefault()?.Label;
    }

    private async Task<StepState> VerifyAsync(string label, CancellationToken cancellation)
    {
        var set = await Deployment.PgBackRest.ProveAsync(Seen, label, Repository, cancellation).ConfigureAwait(false);
        var detail = $"{set.Label}, {ByteSize.ToText(set.RepositoryBackupSize)} in repository {set.Repository}";
        var facts = new Dictionary<string, string> { [PointInTimeFacts.Backup] = set.Label };
        return StepState.Done(detail) with { Facts = facts };
    }

    private static BackupConsole Read(string output)
    {
        var console = new BackupConsole(null, null);
        foreach (var line in output.Split('\n'))
        {
            console.Take(line);
        }

        console.Finish();
        return console;
    }

    /// <error>pgBackRest refuses the full backup of a recovery, because an existing label is in the future.</error>
    private DrException BackupLabelRefused(string said) => DrException.Of(
        DrErrorKind.Remote,
        Node,
        What,
        PgBackRestText.Printable(said),
        "A clock is or was wrong, or that backup was taken in a time zone east of UTC. "
            + "Test-DrReadiness backup.label,node.clock shows how long backups will fail.");

    /// <error>The full backup after the recovery failed.</error>
    private DrException BackupFailed(UnitReading end, string said)
    {
        const int StopFileExists = 62;
        var start = end.ExitCode == StopFileExists
            ? " Somebody ran pgbackrest stop. On that host, run as pgBackRest's user: "
                + $"pgbackrest start; pgbackrest start --stanza={Deployment.PgBackRest.Stanza}."
            : "";
        start += ServerConnection.IsBrokenIn(said) ? $" {PgBackRestErrors.ConnectionRemedy(said)}" : "";
        var exitCode = end.ExitCode is { } code ? $", exit code {code}" : "";
        return DrException.Of(
            DrErrorKind.Remote,
            Node,
            What,
            $"{end.State}{exitCode}: {PgBackRestText.Printable(said)}",
            (IsBeforeZabbix
                ? $"Zabbix stays stopped. To upgrade without a backup: {RunCommands.Resume(Run).With("SkipBackup")}. "
                : "The recovered data is in use. ")
                + $"Until this backup succeeds, another recovery must start from an older set.{start}");
    }
}
