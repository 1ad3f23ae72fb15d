using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>What must not act or work in the recovered data. prepare-zabbix.sql reads these properties.</summary>
internal sealed record Holdbacks
{
    /// <summary>Whether all escalations, unsent alerts and remote commands are held back.</summary>
    public bool AllAlerts { get; init; }

    public IReadOnlyList<long> EndedEscalations { get; init; } = [];

    /// <summary>The escalations that continue at a later step, with that step.</summary>
    public IReadOnlyList<Escalation> AdvancedEscalations { get; init; } = [];

    public IReadOnlyList<long> HeldAlerts { get; init; } = [];

    public IReadOnlyList<long> ExpiredTasks { get; init; } = [];

    /// <summary>The digests of the only sessions that stay; null if all stay.</summary>
    public IReadOnlyList<string>? KeptSessions { get; init; }

    public IReadOnlyList<long> DisabledUsers { get; init; } = [];

    public IReadOnlyList<long> LockedPasswords { get; init; } = [];

    /// <summary>The accounts that get their password from the later data.</summary>
    public IReadOnlyList<Account> CurrentPasswords { get; init; } = [];

    public IReadOnlyList<long> DisabledTokens { get; init; } = [];

    public IReadOnlyList<long> RemovedFactors { get; init; } = [];

    /// <summary>The parts of the housekeeper to turn off, such as history.</summary>
    public IReadOnlyList<string> Housekeeper { get; init; } = [];

    public IReadOnlyList<RetentionJob> Jobs { get; init; } = [];

    /// <summary>The account for which the user must choose, because no super admin would be left.</summary>
    public LastAdmin? Undecided { get; init; }

    public IReadOnlyList<PgRecoveryFinding> Findings { get; init; } = [];

    public IReadOnlyList<string> ToDo { get; init; } = [];

    /// <summary>What has been applied to the recovered data.</summary>
    public static RunFile<Holdbacks> FileOf(string run) => new(run, "holdbacks");

    public Holdbacks With(IEnumerable<PgRecoveryFinding> findings, string? task = null)
    {
        List<PgRecoveryFinding> added = [.. findings];
        var tasks = task is null ? [] : added.Take(1).Select(finding => $"{Capitalized(finding.Text)}. {task}");
        return this with { Findings = [.. Findings, .. added], ToDo = [.. ToDo, .. tasks] };
    }

    /// <summary>Whether both do the same to alerts and logins, apart from the times of the next steps.</summary>
    public bool ChangesSameAs(Holdbacks other)
    {
        return Changes(this) == Changes(other);

        static string Changes(Holdbacks all) => JsonSerializer.Serialize(all with
        {
            AdvancedEscalations = [.. all.AdvancedEscalations.Select(one => one with { Next = 0 })],
            Housekeeper = [],
            Jobs = [],
            Findings = [],
            ToDo = [],
        });
    }

    private static string Capitalized(string text) => char.ToUpperInvariant(text[0]) + text[1..];
}

/// <param name="Name">The super admin's user name.</param>
/// <param name="HasCurrentPassword">Whether only the password has changed since the target.</param>
internal sealed record LastAdmin(string Name, bool HasCurrentPassword);
