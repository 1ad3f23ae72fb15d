namespace ZabbixDR.Engine.Checks.Management;

/// <summary>A result in a <see cref="ManagementRecord"/>. The properties are those of <see cref="DrCheck"/>.</summary>
internal sealed record RecordedResult
{
    public required string Id { get; init; }

    public required CheckStatus Status { get; init; }

    public required string Finding { get; init; }

    public string? Node { get; init; }

    public string? Expected { get; init; }

    public string? Actual { get; init; }

    public string? Remediation { get; init; }

    public static RecordedResult Of(DrCheck check) => new()
    {
        Id = check.Id,
        Status = check.Status,
        Finding = check.Finding,
        Node = check.Node,
        Expected = check.Expected,
        Actual = check.Actual,
        Remediation = check.Remediation,
    };

    public DrCheck ToCheck() => new()
    {
        Id = Id,
        Status = Status,
        Finding = Finding,
        Node = Node,
        Expected = Expected,
        Actual = Actual,
        Remediation = Remediation,
    };
}
