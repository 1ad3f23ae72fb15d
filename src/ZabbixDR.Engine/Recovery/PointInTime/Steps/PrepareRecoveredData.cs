using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.PointInTime.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Keeps the recovered data from acting where the user does not want that.</summary>
internal sealed record PrepareRecoveredData : StandaloneServerStep
{
    // A server in recovery does not list them.
    private const string Prepared = "SELECT json_agg(format('%L in %s', gid, database)) FROM pg_prepared_xacts";

    private static readonly string s_parts = EmbeddedText.Read("prepare-zabbix.sql");
    private StepState _look = StepState.NotDone("the data is as it was at the target");

    /// <summary>Whether the run stops the Zabbix servers.</summary>
    public bool StopsZabbix { get; init; }

    public static PrepareRecoveredData Plan(
        ServerToRecover server, StandaloneServer standalone, PointInTimeRequest request, bool stopsZabbix) => new()
        {
            Id = "prepare-data",
            Node = server.Node.Name,
            What = "Prepare the recovered data for service"
                + (request.HoldAlerts ? ", hold back its alerts" : "")
                + (request.SuspendRetention ? ", suspend its retention jobs" : ""),
            Why = "Zabbix and the extensions go on with what the data says, as soon as they start.",
            Commands =
            [
                "(psql) UPDATE ha_node: the servers have stopped",
                "(psql, to hold alerts back) DELETE FROM escalations; UPDATE alerts, task: failed, expired",
                "(psql, to suspend retention) UPDATE config, part_config, cron.job, bgw_job",
            ],
            Idempotent = true,
            Proof = "PostgreSQL has accepted each statement that was asked for.",
            Undo = "Nothing to undo: the recovered data is not in use yet.",
            TimeLimit = TimeSpan.FromMinutes(15),
            Server = standalone,
            StopsZabbix = stopsZabbix,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var notes = await CutoverNotes.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false)
            ?? new CutoverNotes(HoldAlerts: false, SuspendRetention: false);
        var wishes = new { Alerts = notes.HoldAlerts, Housekeeper = notes.SuspendRetention, Nodes = StopsZabbix };
        var (changed, failure) = await QueriedServer.TryAsync(
            () => Recovered.OnZabbixAsync<Dictionary<string, long>>(s_parts, wishes, cancellation))
            .ConfigureAwait(false);

        // Without the change of ha_node, Zabbix only starts later.
        failure ??= changed!.Failed.Where(part => part.Key != "Nodes").Select(part => part.Value).FirstOrDefault();
        if (failure is not null && (notes.HoldAlerts || notes.SuspendRetention))
        {
            throw RecoveredDataUnprepared(failure);
        }

        var prepared = await Recovered.ReadAsync<string[]>(Psql.MaintenanceDatabase, Prepared, cancellation)
            .ConfigureAwait(false);
        PgRecoveryFinding[] findings =
        [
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

        var periods = notes.Periods is { } kept ? $" It kept {string.Join(", ", kept)}." : "";
        return
        [
            Findings.Of(
                "housekeeper.suspended",
                $"Zabbix's housekeeper is off, and the database grows. Turn it on in the frontend.{periods}"),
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
            + "without -HoldAlerts and -SuspendRetention.");
}
