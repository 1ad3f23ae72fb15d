namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The logins of one Zabbix server to its database.</summary>
/// <param name="Own">At each address in DBHost.</param>
/// <param name="Direct">At each server and pooler, past the load balancer.</param>
/// <param name="BehindPoolers">From each pooler to its server.</param>
internal sealed record ZabbixLogins(
    IReadOnlyList<ZabbixLogin> Own, IReadOnlyList<ZabbixLogin> Direct, IReadOnlyList<LoginTrial> BehindPoolers)
{
    public IEnumerable<DrCheck> Evaluate(string node) =>
    [
        .. Own.Select(login => EvaluateOwn(node, login)),
        .. Direct.Select(login => EvaluateDirect(node, login)),
        .. BehindPoolers.Select(trial => trial.Evaluate(node)),
    ];

    private DrCheck EvaluateOwn(string node, ZabbixLogin login)
    {
        // After a rejected password the other servers are not tried. They have the same role, so it counts for all.
        if (login.Trial.Result is { IsRejectedByServer: true })
        {
            return login.Trial.Evaluate(node) with { Verifies = new(CapabilityKind.ZabbixLogin) };
        }

        // A list may name standbys, as long as another entry is left for the primary.
        var isSkipped = login.IsReadOnly && Own.Any(other => other is { IsReadOnly: false, IsPartial: false });
        return (isSkipped ? login.Trial with { Result = new(LoginOutcome.Accepted, "") } : login.Trial).Evaluate(node);
    }

    // A firewall or pg_hba.conf may admit only the load balancer. If no server accepts the direct way while Zabbix's
    // own way works, that is by design. If the servers differ, one of them is wrong.
    private DrCheck EvaluateDirect(string node, ZabbixLogin login)
    {
        var result = login.Trial.Result;
        var isUnreachable = result?.Outcome == LoginOutcome.Unreachable;
        var isAdmitted = Direct.Any(
            other => other.IsPooler == login.IsPooler && other.Trial.IsAccepted && (!other.IsPartial || isUnreachable));
        var isByDesign = !isAdmitted && (isUnreachable || Own.Any(own => own.Trial.IsAccepted && !own.IsPartial));
        if (!isByDesign || result is not { Outcome: LoginOutcome.Refused or LoginOutcome.Unreachable })
        {
            return login.Trial.Evaluate(node);
        }

        var finding = $"{login.Trial.Subject} cannot be tried: no server admits this host directly ({result.Text})";
        return Unexamined.ByDesign(node, finding) with { LeavesNoDoubt = login.Trial.IsOptional };
    }
}

/// <summary>A login of Zabbix at one address.</summary>
internal sealed record ZabbixLogin(bool IsPooler, LoginTrial Trial)
{
    /// <summary>Whether the trial ended before the authentication, so as to open no pool.</summary>
    public bool IsPartial { get; init; }

    public bool IsReadOnly => Trial.Result?.Outcome == LoginOutcome.ReadOnly;
}
