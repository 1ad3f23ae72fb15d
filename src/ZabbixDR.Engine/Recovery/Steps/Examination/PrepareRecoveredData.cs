using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Keeps the recovered data from repeating what was done, and from reviving what was revoked.</summary>
internal sealed record PrepareRecoveredData : PreparingStep
{
    // A server in recovery does not list them.
    private const string Prepared = "SELECT json_agg(format('%L in %s', gid, database)) FROM pg_prepared_xacts";

    private StepState _look = StepState.NotDone("the data is as it was at the target");

    /// <summary>Whether the run stops the Zabbix servers.</summary>
    public bool StopsZabbix { get; init; }

    /// <summary>The choices of a run without an earlier examination; null if that has left its notes.</summary>
    public CutoverNotes? Chosen { get; init; }

    public static PrepareRecoveredData Plan(
        ServerToRecover server, StandaloneServer standalone, IPreparationOptions options, bool stopsZabbix,
        INode? primary) => new()
        {
            Id = "prepare-data",
            Node = server.Node.Name,
            What = "Prepare the recovered data for service"
                + (options.HoldAlerts ? ", hold back its alerts" : "")
                + (options.SuspendRetention ? ", suspend its retention jobs" : ""),
            Why = "Zabbix and the extensions would repeat the work that is pending in the data, and revoked logins "
                + "would work again.",
            Commands =
            [
                "(psql) UPDATE ha_node: the servers have stopped",
                "(psql, for actions that must not run) DELETE or UPDATE escalations, alerts, task, globalvars",
                "(psql, for revoked logins) DELETE FROM sessions; UPDATE token, users; INSERT INTO users_groups",
                "(psql, to suspend retention) UPDATE config or settings, part_config, cron.job, bgw_job",
            ],
            Idempotent = true,
            Proof = "PostgreSQL has accepted each statement.",
            Undo = "Nothing to undo: the recovered data is not in use yet.",
            TimeLimit = Patience,
            Server = standalone,
            StopsZabbix = stopsZabbix,
            Primary = primary?.Name,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var noted = CutoverNotes.FileOf(Server.Run).ReadAsync(Seen, cancellation);
        var examined = ExaminedData.FileOf(Server.Run).ReadAsync(Seen, cancellation);
        await Task.WhenAll(EnsureAsync(cancellation), noted, examined).ConfigureAwait(false);
        var listing = Recovered.ReadAsync<string[]>(Psql.MaintenanceDatabase, Prepared, cancellation);
        var notes = await noted.ConfigureAwait(false)
            ?? Chosen ?? new CutoverNotes(HoldAlerts: false, SuspendRetention: false);
        var (held, seen, traps) = (new Holdbacks(), new List<PgRecoveryFinding>(), notes.TrapPosition);
        var hasChoices = notes.GoesBack || notes.HoldAlerts || notes.SuspendRetention;
        if (Chosen is not null || hasChoices || notes.Locked.Count > 0)
        {
            var first = await examined.ConfigureAwait(false);
            var data = await ExamineAsync(first, notes, cancellation).ConfigureAwait(false);
            seen.AddRange(await DescribeAsync(data, notes, cancellation).ConfigureAwait(false));
            held = await DecideAsync(data, notes, cancellation).ConfigureAwait(false);
            if (Chosen is not null && data.Note(notes).WhyNoHistory is { } why)
            {
                await CutoverNotes.FileOf(Server.Run)
                    .WriteAsync(Changed, notes with { WhyNoHistory = why }, cancellation).ConfigureAwait(false);
            }

            // The question may have waited for hours.
            traps = traps is null ? null : data.Now?.Zabbix.TrapPosition ?? traps;
        }

        var rows = await ApplyAsync(held, StopsZabbix, traps, cancellation).ConfigureAwait(false);
        await SuspendAsync(held, cancellation).ConfigureAwait(false);
        seen.AddRange(Findings.Listing(
            "prepared",
            "prepared transactions that hold their locks until COMMIT PREPARED or ROLLBACK PREPARED:",
            await listing.ConfigureAwait(false) ?? []));
        _look = Report(rows, [.. seen, .. held.Findings], held.ToDo, messages);
    }

    // The changes delete what the examination counts, so a repeated step takes the data from its first attempt.
    private async Task<ExaminedData> ExamineAsync(
        ExaminedData? first, CutoverNotes notes, CancellationToken cancellation)
    {
        var later = ReadLaterAsync(cancellation);
        if (first is not null)
        {
            return first with { Now = await later.ConfigureAwait(false) };
        }

        var data = await ExaminedData.ReadAsync(Recovered, later, Deployment.Topology, [], cancellation)
            .ConfigureAwait(false);
        data = await (data with { Mismatch = null }).WithOverdueAsync(Recovered, InUse, notes, cancellation)
            .ConfigureAwait(false);
        await ExaminedData.FileOf(Server.Run).WriteAsync(Changed, data with { Now = null }, cancellation)
            .ConfigureAwait(false);
        return data;
    }

    private async Task<DataSurvey?> ReadLaterAsync(CancellationToken cancellation) => InUse is { } primary
        ? await DataSurvey.ReadAsync(primary, cancellation).ConfigureAwait(false)
        : await DataSurvey.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false);

    // What no earlier step has reported.
    private async Task<IEnumerable<PgRecoveryFinding>> DescribeAsync(
        ExaminedData data, CutoverNotes notes, CancellationToken cancellation)
    {
        if (Chosen is not null)
        {
            const string Label = "not examined, because a prepared transaction locks them:";
            return [.. data.Describe(notes), .. Findings.Listing("unread", Label, data.Then.Zabbix.Locked)];
        }

        var late = notes.Locked.Count == 0
            ? []
            : await ExaminedData.DescribeLockedAsync(Recovered, data.Now, notes, cancellation).ConfigureAwait(false);
        return [.. late, .. Findings.Listing("unread", "retention that was not examined:", data.Unread)];
    }

    private async Task SuspendAsync(Holdbacks held, CancellationToken cancellation)
    {
        foreach (var job in held.Jobs)
        {
            if (await job.SuspendAsync(Recovered, cancellation).ConfigureAwait(false) is { } failure)
            {
                throw RecoveredDataUnprepared($"{job.Name}: {failure}");
            }
        }

        if (held.Housekeeper.Count + held.Jobs.Count > 0)
        {
            await new SuspendedRetention(held.Housekeeper, held.Jobs).RecordAsync(Recovered, cancellation)
                .ConfigureAwait(false);
        }
    }
}
