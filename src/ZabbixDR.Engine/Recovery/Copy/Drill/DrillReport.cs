using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>Derives the result of a drill from its output.</summary>
/// <param name="Script">The drill.</param>
/// <param name="Output">The output of the script.</param>
/// <param name="End">The state of the drill's unit.</param>
/// <param name="Database">The name of Zabbix's database.</param>
/// <checks commands="Invoke-PgRestoreDrill Invoke-DrDrill">
/// <check id="drill.restore">pgBackRest restored the backup set.</check>
/// <check id="drill.target">PostgreSQL replayed WAL to the target, or to the last archived commit.</check>
/// <check id="drill.zabbix">Zabbix's tables are logged and can be read, and have no value after the target.</check>
/// <check id="drill.amcheck">pg_amcheck finds the tables and indexes of all databases valid.</check>
/// <check id="drill.checksums">The checksum of every page is correct.</check>
/// </checks>
internal sealed record DrillReport(DrillScript Script, CopyOutput Output, UnitReading End, string Database)
{
    public const string Unfinished = "The drill could not finish, which says nothing about the backup set. Give it "
        + "more disk space (-Node, -Directory) or more time (-Timeout), and repeat it.";

    private const int LongestText = 2000;
    private const string NotReached = "the drill ended before this check";

    private const string AfterBreak =
        "A recovery from this backup set would stop there too. Take a full backup: Invoke-PgBackRestBackup Full.";

    private const string SameDamage = "The live database may have the same damage.";

    /// <summary>What the check of the recovered database has found; null if it did not run to its end.</summary>
    public DataCheck? Data { get; } =
        Output.ExitCode(CopyOutput.Data) == 0 ? new(Lines(Output, CopyOutput.Data)) : null;

    /// <summary>The start of Zabbix; null if it was not requested.</summary>
    public ZabbixTrialReport? ZabbixStart => Script.Zabbix is null ? null : new(Script, Output, NotRun());

    /// <summary>The checks, in the order in which they ran.</summary>
    public IEnumerable<DrCheck> Checks()
    {
        yield return Restore();
        yield return Target();
        yield return Zabbix();
        yield return Program(
            PgDrillSubject.Amcheck, CopyOutput.Amcheck, "tables and indexes of all databases are valid");
        yield return Program(PgDrillSubject.Checksums, CopyOutput.Checksums, "the checksum of every page is correct");
        if (ZabbixStart is { } start)
        {
            yield return start.Check();
        }
    }

    /// <summary>The parts that are complete.</summary>
    public IEnumerable<PgDrillPhase> Phases()
    {
        foreach (var (subject, bytes, parts) in new (PgDrillSubject, long?, string[])[]
        {
            (PgDrillSubject.Restore, Script.Path.Set.DatabaseSize, [CopyOutput.Restore]),
            (PgDrillSubject.Target, Replayed, [CopyOutput.Recover]),
            (PgDrillSubject.Zabbix, null, [CopyOutput.Commit, CopyOutput.Data]),
            (PgDrillSubject.Amcheck, null, [CopyOutput.Amcheck]),
            (PgDrillSubject.Checksums, null, [CopyOutput.Checksums]),
            (PgDrillSubject.ZabbixStart, null, [CopyOutput.Zabbix]),
        })
        {
            if (parts.Select(Output.Elapsed).OfType<TimeSpan>().ToList() is { Count: > 0 } times)
            {
                yield return new PgDrillPhase(subject, times.Aggregate((sum, time) => sum + time), bytes);
            }
        }
    }

    // The node has ended the drill, and not the backup set. PostgreSQL and pgBackRest then report errors of their own.
    private CheckStatus IfIncomplete => End.State != UnitState.Exited || Output.ReserveReached is not null
        || Output.DiskFull is not null || CopyOutput.TellsOfFullDisk(Output.RestoreError)
            ? CheckStatus.Error
            : CheckStatus.Fail;

    // Counted from the first WAL that the backup set needs.
    private long? Replayed =>
        Output.Log.RedoneTo is { } end && Script.Path.Set.LsnStart is { } start ? end - PgLsn.Parse(start) : null;

    private DrCheck Restore()
    {
        var set = Script.Path.Set;
        return Output.HasEnded(CopyOutput.Restore)
            ? Check(PgDrillSubject.Restore, CheckStatus.Pass, $"{set.Label}, {ByteSize.ToText(set.DatabaseSize)}")
            : Check(PgDrillSubject.Restore, IfIncomplete, WhyIncomplete(Output.RestoreError)) with
            {
                ProgramError = Output.RestoreError,
            };
    }

    private DrCheck Target()
    {
        if (!Output.HasEnded(CopyOutput.Restore))
        {
            return Check(PgDrillSubject.Target, CheckStatus.Skipped, NotReached);
        }

        var log = Output.Log;
        var isRecovered = Output.HasEnded(CopyOutput.Recover);
        var isReached = isRecovered && log.HasReached(Script.Target);
        if (isReached && Script.LastCommit is { } check && Missed(check) is { } missed)
        {
            return Output.ExitCode(CopyOutput.Commit) is null
                ? Check(PgDrillSubject.Target, IfIncomplete, missed)
                : Check(PgDrillSubject.Target, CheckStatus.Fail, missed) with { Remediation = AfterBreak };
        }

        var error = isRecovered ? null : Output.DiskFull ?? log.Fatal ?? Output.LogTail;
        string finding;
        if (!isRecovered)
        {
            finding = WhyIncomplete(error);
        }
        else if (log.Stop is { } stop)
        {
            var why = Script.Request.Target is { } given ? log.WhyPerhapsEarly(given) : null;
            finding = why is null ? $"stopped {stop}" : $"stopped {stop}. {why}";
        }
        else
        {
            const string EndOfWal = "the end of the archived WAL";
            finding = isReached ? EndOfWal : $"recovered to {EndOfWal}, past the target";
        }

        var status = isReached ? CheckStatus.Pass : CheckStatus.Fail;
        return Check(PgDrillSubject.Target, isRecovered ? status : IfIncomplete, finding) with { ProgramError = error };
    }

    private string? Missed(LastCommitCheck check) => Output.ExitCode(CopyOutput.Commit) switch
    {
        0 => check.Evaluate(Lines(Output, CopyOutput.Commit), Output.Log)?.ToString(),
        null => WhyIncomplete(null),
        _ => $"the last commit could not be found: {Last(Output.TextOf(CopyOutput.Commit))}",
    };

    private DrCheck Zabbix()
    {
        var (status, finding) = Data switch
        {
            null when Output.ExitCode(CopyOutput.Data) is null => NotRun(),
            null => (CheckStatus.Fail, Last(Output.TextOf(CopyOutput.Data))),
            { Damage: { } damage } => (CheckStatus.Fail, damage.Finding),
            { WhyIncomplete: { } why } => (CheckStatus.Fail, $"database {Database} could not be checked: {why}"),
            { Unlogged: { } tables } => (CheckStatus.Fail, tables.Finding),
            _ => Judge(Data.Content!),
        };
        return Check(PgDrillSubject.Zabbix, status, finding) with
        {
            ProgramError = Data is { Damage: null, Errors: [var error, ..] } ? error : null,
            Remediation = Data?.Damage switch
            {
                null => Data?.WhyIncomplete is null ? Data?.Unlogged?.RemedyIn(Database) : null,
                { Repairs: [] } => $"{SameDamage} Follow Get-DrScenario, and take a full backup when it is intact.",
                { Repairs: var repairs } =>
                    $"{SameDamage} Run this there, and take a full backup: {string.Join("; ", repairs)}",
            },
        };
    }

    private static string[] Lines(CopyOutput output, string part) => output.TextOf(part).Split('\n');

    private (CheckStatus Status, string Finding) Judge(ZabbixContent content) =>
        content.WhyBeyond(Script.Target) is { } beyond
            ? (CheckStatus.Warn, beyond)
            : (CheckStatus.Pass, string.Join(", ", content.ByName.Select(fact => $"{fact.Key} {fact.Value}")));

    private DrCheck Program(PgDrillSubject subject, string part, string good)
    {
        var (status, finding) = Output.ExitCode(part) switch
        {
            _ when Script.Request.Skipped.Contains(subject) => (CheckStatus.Skipped, "not requested"),
            0 => (CheckStatus.Pass, good),
            null when Output.SkipReason(part) is { } why => (CheckStatus.Skipped, why),
            null => NotRun(),
            _ => (CheckStatus.Fail, Last(Output.TextOf(part))),
        };
        return Check(subject, status, finding);
    }

    // After a complete recovery, a missing check means that the drill was cut short. It has not passed.
    private (CheckStatus Status, string Finding) NotRun() => Output.HasEnded(CopyOutput.Recover)
        ? (IfIncomplete, WhyIncomplete(null))
        : (CheckStatus.Skipped, NotReached);

    private string WhyIncomplete(string? error) => End.State switch
    {
        _ when Output.ReserveReached is { } reserve => "the drill was stopped: "
            + $"less than {ByteSize.ToText(reserve)} was left free on the file system of {Script.Place.Directory}",
        UnitState.TimedOut => "the drill exceeded its time limit",
        UnitState.Exited when !string.IsNullOrWhiteSpace(error) => Last(error),
        UnitState.Exited => $"the drill's script ended with exit code {End.ExitCode}",
        UnitState.Killed => $"the drill's script was killed by signal {End.Signal}",
        _ => $"the drill was stopped externally ({End.State})",
    };

    private DrCheck Check(PgDrillSubject subject, CheckStatus status, string finding) => new()
    {
        Id = $"drill.{subject.ToString().ToLowerInvariant()}",
        Node = Script.Place.Node.Name,
        Status = status,
        Finding = finding,
    };

    private static string Last(string text) =>
        PgBackRestText.Printable(text.Length > LongestText ? text[^LongestText..] : text);
}
