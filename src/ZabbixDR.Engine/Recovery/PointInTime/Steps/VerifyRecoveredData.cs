using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Checks in the running service that what was to come back is there. The step is done even if it is not: the run has
/// nothing left to try, and must release its lock. <see cref="MissingData"/> makes the error.
/// </summary>
internal sealed record VerifyRecoveredData : NodeStep
{
    private StepState _look = StepState.NotDone("the data in production has not been checked yet");

    public required PostgresSettings Settings { get; init; }
    public required string Run { get; init; }

    public static VerifyRecoveredData Plan(ServerToRecover server, PostgresSettings postgres) => new()
    {
        Id = "verify-data",
        Node = server.Node.Name,
        What = "Check that the tables, hosts and templates that should have come back exist",
        Why = "A retention job may have deleted them again as soon as PostgreSQL started.",
        Commands = ["(psql) read the catalog and Zabbix's tables"],
        Idempotent = true,
        Proof = "The primary has each of them. Otherwise the command ends with the error RecoveredDataMissing.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(10),
        Settings = postgres,
        Run = server.Run,
    };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var notes = await CutoverNotes.FileOf(Run).ReadAsync(Seen, cancellation).ConfigureAwait(false);
        if (notes is null or { Tables.Count: 0, Hosts.Count: 0, Templates.Count: 0 })
        {
            _look = StepState.Done("no table, host or template was expected to come back");
            return;
        }

        var (now, failure) = await QueriedServer.TryAsync(
            () => DataSurvey.ReadAsync(new QueriedServer(Changed, Settings), cancellation)).ConfigureAwait(false);
        var missing = now is null ? [] : notes.MissingIn(now, Settings.Database);
        PgRecoveryFinding[] unread = [.. Findings.Listing("unread", "not checked:", now?.Unread ?? [failure!])];
        PgRecoveryFinding[] findings = [.. Findings.Listing(MissingData.Finding, "gone again:", missing), .. unread];
        messages.Warn(unread);
        var there = $"back: tables {notes.Tables.Count}, hosts {notes.Hosts.Count}, templates {notes.Templates.Count}";
        _look = StepState.Done(findings is [var first, ..] ? first.Text : there).With(findings);
    }
}
