namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>One new connection from a node to a service.</summary>
/// <param name="Subject">Whose connection it is and where it leads, as the subject of a sentence.</param>
/// <param name="Remedy">What to do if it is refused.</param>
internal sealed record LoginTrial(string Subject, string Remedy)
{
    private const string Expected = "a new connection is accepted";

    /// <summary>Null if the connection was not tried.</summary>
    public LoginResult? Result { get; init; }

    /// <summary>Why the service is known to be down. The connection is then not tried.</summary>
    public NotTried? Down { get; init; }

    /// <summary>Whether <see cref="Down"/> is only a failed read, so that the service may well run.</summary>
    public bool IsUnread { get; init; }

    /// <summary>Why the connection cannot be made as the service makes it.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Whether the deployment may work without this connection. A fault is then a warning.</summary>
    public bool IsOptional { get; init; }

    public Capability? Verifies { get; init; }

    public bool IsAccepted => Result is { Outcome: LoginOutcome.Accepted };

    public async Task<LoginTrial> RunAsync(Func<Task<LoginResult>> connect) =>
        Down is null ? this with { Result = await connect().ConfigureAwait(false) } : this;

    public DrCheck Evaluate(string node)
    {
        const string Network = "Check that the service listens at this address, and that no firewall blocks it.";
        const string Limit = "Close idle connections, or raise the limit that the message names.";
        var check = Result switch
        {
            _ when Obstacle is not null => Unexamined.ByDesign(node, $"{Subject} could not be tried: {Obstacle}"),
            null => Verdict.Unknown(node, $"{Subject} could not be tried: {Down}", "See Get-DrScenario.")
                .Because(Down?.Cause, Down?.Node),
            { Outcome: LoginOutcome.Accepted } => Verdict.Pass(node, Expected, $"{Subject} works"),
            { Outcome: LoginOutcome.Refused } => Fault("refused", "is refused", Remedy),
            { Outcome: LoginOutcome.ReadOnly } => Fault("read-only", "reaches a server that accepts no writes", Remedy),
            { Outcome: LoginOutcome.StalePool } =>
                Fault("read-only", "fails, because PgBouncer still reports the primary as a standby", Remedy),
            { Outcome: LoginOutcome.Full } => Fault("refused", "finds no free connection slot", Limit),
            { IsAnswer: true } => Fault("no connection", "cannot open a new connection", "See Get-DrScenario."),
            _ => Fault("no connection", "cannot open a new connection", Network),
        };
        check = check with { Verifies = Verifies, LeavesNoDoubt = IsOptional || (Down is not null && !IsUnread) };
        return IsOptional && check.Status == CheckStatus.Fail ? check with { Status = CheckStatus.Warn } : check;

        DrCheck Fault(string actual, string verb, string remedy) =>
            Verdict.Fail(node, Expected, actual, $"{Subject} {verb}: {Result!.Text}", remedy);
    }
}
