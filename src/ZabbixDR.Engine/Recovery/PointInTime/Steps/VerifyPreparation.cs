using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Holds back what Zabbix has done, and what was revoked, between the preparation and Zabbix's stop. The run may have
/// been interrupted for days. The next step shuts the recovered server down again.
/// </summary>
internal sealed record VerifyPreparation : PreparingStep
{
    private StepState _look = StepState.NotDone("the alerts and logins were not compared again yet");

    public static VerifyPreparation Plan(ServerToRecover server, StandaloneServer standalone, INode primary) => new()
    {
        Id = "verify-preparation",
        Node = server.Node.Name,
        What = "Check that no further action has run, and no further login was revoked, in the meantime",
        Why = "Otherwise the recovered server starts once more, and these are held back too.",
        Commands = [$"(psql on {primary.Name}) read escalations, alerts, users, tokens and sessions"],
        Idempotent = true,
        Proof = "Nothing has changed, or PostgreSQL has accepted each statement.",
        Undo = "Nothing to undo: the recovered data is not in use yet.",
        TimeLimit = Patience,
        Server = standalone,
        Primary = primary.Name,
    };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var reading = DataSurvey.ReadActivityAsync(InUse!, cancellation);
        var data = await ExaminedData.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false);
        var notes = await CutoverNotes.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false);
        var before = await Holdbacks.FileOf(Server.Run).ReadAsync(Seen, cancellation).ConfigureAwait(false) ?? new();
        var now = await reading.ConfigureAwait(false);

        // The retention is settled.
        data = data is null ? null : data with { Now = DataSurvey.Of(now, []), Jobs = [], Overdue = [] };
        var held = data is null || notes is null
            ? before
            : await DecideAsync(data, notes with { SuspendRetention = false }, cancellation).ConfigureAwait(false);
        if (held.ChangesSameAs(before))
        {
            _look = StepState.Done("nothing more must be held back");
            return;
        }

        await EnsureAsync(cancellation).ConfigureAwait(false);
        var traps = notes!.TrapPosition is null ? null : now.TrapPosition;
        var rows = await ApplyAsync(held, stopsNodes: false, traps, cancellation).ConfigureAwait(false);
        var added = held.Findings.ExceptBy(before.Findings.Select(one => one.Text), one => one.Text);
        _look = Report(rows, [.. added], held.ToDo.Except(before.ToDo), messages);
    }
}
