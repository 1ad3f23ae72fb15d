using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Examines the recovered data while the service is down, and warns. It asks only if the data is of another Zabbix
/// version, and the old data could serve instead.
/// </summary>
internal sealed record ExamineRecoveredData : ExaminingStep
{
    private StepState _look = StepState.NotDone("the data was not examined yet");

    public static ExamineRecoveredData Plan(
        ServerToRecover server, StandaloneServer standalone, PointInTimeRequest request) => new()
        {
            Id = "examine-data",
            Node = server.Node.Name,
            What = "Report what the recovered data changes, and which alerts and jobs will run",
            Why = "Escalations and retention jobs resume once it is in use. The schema must match Zabbix's version.",
            Commands = ["(psql) read the catalog and Zabbix's tables", "(on the Zabbix servers) zabbix_server -V"],
            Idempotent = true,
            Proof = $"{CutoverNotes.FileOf(server.Run).Path} lists the objects that should come back.",
            Undo = "Nothing to undo: the step only reads.",
            TimeLimit = Patience,
            Server = standalone,
            Request = request,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var inUse = DataSurvey.FileOf(Server.Run).ReadAsync(Seen, cancellation);
        var data = await ExamineAsync(inUse, cancellation).ConfigureAwait(false);
        var findings = data.Describe(Requested);
        messages.Warn(findings);
        if (data.Now is not null && WouldStopMonitoring(data))
        {
            var text = string.Join('\n', Advice(data).Prepend($"On {Node}, {data.Mismatch!.Text}."));
            var answer = await AskAsync(new(text, "Put this data into service?"), cancellation).ConfigureAwait(false);
            if (answer is not { IsYes: true, IsAssumed: false })
            {
                throw answer.IsAssumed
                    ? data.Mismatch.ZabbixSchemaDiffers(Node)
                    : PointInTimeErrors.ExchangeDeclined(Node, What);
            }
        }

        await NoteAsync(data, Requested, cancellation).ConfigureAwait(false);
        _look = StepState.Done(Findings.Summary(findings)).With(findings);
    }
}
