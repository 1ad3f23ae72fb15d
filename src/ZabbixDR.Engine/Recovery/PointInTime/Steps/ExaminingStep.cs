using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>A step that examines the recovered data, and decides whether it may serve.</summary>
internal abstract record ExaminingStep : StandaloneServerStep
{
    // The user may look at the data for hours, or sleep over it.
    protected static readonly TimeSpan Patience = TimeSpan.FromDays(7);

    /// <summary>The request, with the set that was chosen.</summary>
    public required PointInTimeRequest Request { get; init; }

    /// <summary>Whether the recovered data may lack commits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GoesBack { get; init; }

    /// <summary>Whether a later step carries the history over.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsHistory { get; init; }

    /// <summary>What the request has chosen.</summary>
    protected CutoverNotes Requested => Request.ToNotes(GoesBack) with
    {
        KeepHistory = KeepsHistory || Request.KeepHistory,
        Mistake = Request.Target is { Kind: RecoveryTargetKind.Xid, IsExclusive: true, Value: { } number }
            ? uint.Parse(number, CultureInfo.InvariantCulture)
            : null,
        TrustedPassword = Request.TrustedPassword,
        Databases = Request.RolledBackDatabases ?? [],
    };

    /// <summary>Examines the data.</summary>
    protected Task<ExaminedData> ExamineAsync(Task<DataSurvey?> inUse, CancellationToken cancellation) =>
        ExaminedData.ReadAsync(
            Recovered,
            inUse,
            Deployment.Topology,
            Deployment.Nodes.With(NodeRole.ZabbixServer).Where(node => RunNodes.IsReached(node.Name)),
            cancellation);

    /// <summary>Whether the run would start Zabbix servers of which none fits the data.</summary>
    protected bool WouldStopMonitoring(ExaminedData data) =>
        data.Mismatch is { IsTotal: true } && !Request.LeaveZabbixStopped;

    /// <summary>The lines that a question has if the run would stop the monitoring.</summary>
    protected IEnumerable<string> Advice(ExaminedData data) =>
        WouldStopMonitoring(data)
            ? ["Install the matching Zabbix version before you answer Yes. Or answer No, and use -LeaveZabbixStopped."]
            : [];

    /// <summary>Asks the user.</summary>
    protected Task<UserAnswer> AskAsync(UserQuestion question, CancellationToken cancellation) =>
        RunNodes.Permit.AskAgainAsync(question).WaitAsync(cancellation);

    /// <summary>Leaves the choices, and what is to come back, for the later steps.</summary>
    protected Task NoteAsync(ExaminedData data, CutoverNotes chosen, CancellationToken cancellation) =>
        CutoverNotes.FileOf(Server.Run).WriteAsync(Changed, data.Note(chosen), cancellation);
}
