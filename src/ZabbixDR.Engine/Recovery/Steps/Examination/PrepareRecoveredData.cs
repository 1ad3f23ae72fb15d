using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Keeps the recovered data from acting where the user does not want that.</summary>
internal sealed record PrepareRecoveredData : StandaloneServerStep
{
    // A server in recovery does not list them.
    private const string Prepared = "SELECT json_agg(format('%L in %s', gid, database)) FROM pg_prepared_xacts";

    private static readonly string s_parts = EmbeddedText.Read("prepare-zabbix.sql");
    private StepState _look = StepState.NotDone("the data is as it was at the target");

    /// <summary>Whether the run stops the Zabbix servers.</summary>
    public bool StopsZabbix { get; init; }

    /// <summary>The server in use; null if it has stopped.</summary>
    public string? Primary { get; init; }

    public static PrepareRecoveredData Plan(
        ServerToRecover server, StandaloneServer standalone, PointInTimeRequest request, bool stopsZabbix,
        INode? primary) => new()
        {
            Id = "prepare-data",
            Node = server.Node.Name,
            What = "Prepare the recovered data for service"
                + (request.HoldAlerts ? ", hold back its alerts" : "")
                + (request.SuspendRetention ? ", suspend its retention jobs" : ""),
            Why = "As soon as they start, Zabbix and the extensions resume the work that is pending in the data.",
            Commands =
            [
                "(psql) UPDATE ha_node: the servers have stopped",
                "(psql, to hold alerts back) DELETE FROM escalations; UPDATE alerts, task: failed, expired",
                "(psql, to hold alerts back or keep the history) UPDATE globalvars: skip the SNMP traps that were read",
                "(psql, to suspend retention) UPDATE config or settings, part_config, cron.job, bgw_job",
            ],
            Idempotent = true,
            Proof = "PostgreSQL has accepted each requested statement.",
            Undo = "Nothing to undo: the recovered data is not in use yet.",
            TimeLimit = TimeSpan.FromMinutes(15),
            Server = standalone,
            StopsZabbix = stopsZabbix,
            Primary = primary?.Name,
        };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var notes = await CutoverNotes.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false)
            ?? new CutoverNotes(HoldAlerts: false, SuspendRetention: false);
        var late = await ExamineLockedAsync(notes, cancellation).ConfigureAwait(false);
        var wishes = new
        {
            Alerts = notes.HoldAlerts,
            Housekeeper = notes.SuspendRetention,
            Nodes = StopsZabbix,
            Traps = notes.TrapPosition is not null,
            TrapPosition = await ReadTrapPositionAsync(notes, cancellation).ConfigureAwait(false),
        };
        var (changed, failure) = await QueriedServer.TryAsync(
            () => new ChangedServer(Recovered).OnZabbixAsync<Dictionary<string, long>>(s_parts, wishes, cancellation))
            .ConfigureAwait(false);

        // Without the change of ha_node, Zabbix only starts later.
        failure ??= changed!.Failed.Where(part => part.Key != "Nodes").Select(part => part.Value).FirstOrDefault();
        if (failure is not null && (wishes.Alerts || wishes.Housekeeper || wishes.Traps))
        {
            throw RecoveredDataUnprepared(failure);
        }

        var prepared = await Recovered.ReadAsync<string[]>(Psql.MaintenanceDatabase, Prepared, cancellation)
            .ConfigureAwait(false);
        PgRecoveryFinding[] findings =
        [
            .. late,
            .. notes.SuspendRetention ? await SuspendAsync(notes, cancellation).ConfigureAwait(false) : [],
            .. Findings.Listing(
                "prepared",
                "prepared transactions that hold their locks until COMMIT PREPARED or ROLLBACK PREPARED:",
                prepared ?? []),
        ];
        messages.Warn(findings);
        var rows = (changed?.Found ?? []).Select(part => $"{part.Key} {part.Value}");
        _look = StepState.Done($"rows changed: {string.Join(", ", rows.DefaultIfEmpty("none"))}").With(findings);
    }

    // This must come before the changes, which delete the alerts that it counts.
    private async Task<IReadOnlyList<PgRecoveryFinding>> ExamineLockedAsync(
        CutoverNotes notes, CancellationToken cancellation)
    {
        if (notes.Locked.Count == 0)
        {
            return [];
        }

        var inUse = Primary is null
            ? await DataSurvey.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false)
            : await DataSurvey.ReadAsync(new QueriedServer(RunNodes.Change(Primary), Server.Settings), cancellation)
                .ConfigureAwait(false);
        return await ExaminedData.DescribeLockedAsync(Recovered, inUse, notes, cancellation).ConfigureAwait(false);
    }

    // The question may have waited for hours.
    private async Task<IReadOnlyDictionary<string, string>?> ReadTrapPositionAsync(
        CutoverNotes notes, CancellationToken cancellation)
    {
        if (notes.TrapPosition is null || Primary is null)
        {
            return notes.TrapPosition;
        }

        var primary = new QueriedServer(RunNodes.Change(Primary), Server.Settings);
        var (now, _) = await DataSurvey.ReadZabbixAsync(primary, cancellation).ConfigureAwait(false);
        return now.TrapPosition ?? notes.TrapPosition;
    }

    // A table may have been locked when the data was examined.
    private async Task<List<PgRecoveryFinding>> SuspendAsync(CutoverNotes notes, CancellationToken cancellation)
    {
        var (jobs, unread) = await RetentionJob.FindAsync(Recovered, cancellation).ConfigureAwait(false);
        notes = notes with { Jobs = [.. notes.Jobs.Union(jobs)] };
        await CutoverNotes.FileOf(Server.Run).WriteAsync(Changed, notes, cancellation).ConfigureAwait(false);
        foreach (var job in jobs)
        {
            if (await job.SuspendAsync(Recovered, cancellation).ConfigureAwait(false) is { } failure)
            {
                throw RecoveredDataUnprepared($"{job.Name}: {failure}");
            }
        }

        var periods = notes.Periods is { } kept ? $" Its storage periods were {string.Join(", ", kept)}." : "";
        return
        [
            Findings.Of(
                "housekeeper.suspended",
                $"Zabbix's housekeeper is disabled, so the database will grow. Enable it in the frontend.{periods}"),
            .. notes.Jobs.Select(job => Findings.Of(
                "retention.suspended",
                $"suspended: {job.Name}. To resume it, run in database {job.Owner!.Database}: {job.Resume}")),
            .. Findings.Listing("unread", "not suspended:", unread),
        ];
    }

    /// <error>The alerts or the retention jobs of the recovered data could not be held back.</error>
    private DrException RecoveredDataUnprepared(string why) => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        why,
        $"The recovered data is not in use. Fix the cause there (its socket is in {Server.Folder}), or recover again "
            + "without -HoldAlerts, -SuspendRetention and -KeepHistory.");
}
