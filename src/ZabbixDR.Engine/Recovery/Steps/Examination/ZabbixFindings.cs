using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Says in Zabbix's words what a recovery changes, and what will act in the recovered data.</summary>
internal static class ZabbixFindings
{
    /// <summary>What comes back and what goes. A list that one side could not read is not compared.</summary>
    public static IEnumerable<PgRecoveryFinding> Compare(ZabbixSurvey then, ZabbixSurvey now) =>
    [
        .. Both("hosts", "hosts", then.Hosts, now.Hosts),
        .. Both("discovered-hosts", "discovered hosts", then.DiscoveredHosts, now.DiscoveredHosts),
        .. Both("templates", "templates", then.Templates, now.Templates),
        .. Both("proxies", "proxies", then.Proxies, now.Proxies),
        .. Both("maintenances", "maintenance periods", then.Maintenances, now.Maintenances),
        .. Both("users", "users", then.Users, now.Users),
        .. Named("users.changed", "users who had another password, role or groups", Changed(then.Users, now.Users)),
        .. Named(
            "tokens.back",
            "revoked API tokens that come back",
            [.. OnlyIn(then.Tokens, now.Tokens), .. Changed(then.Tokens, now.Tokens)]),
        .. Named(
            "tokens.lost",
            "API tokens that stop working",
            [.. OnlyIn(now.Tokens, then.Tokens), .. Changed(now.Tokens, then.Tokens)]),
        .. Named("problems.back", "resolved problems that are open again", OnlyIn(then.Problems, now.Problems)),
        .. Named(
            "problems.lost",
            "later problems, which alert again if they persist",
            OnlyIn(now.Problems, then.Problems)),
    ];

    /// <summary>What Zabbix would send or run for the time before the target; null for nothing.</summary>
    public static string? Pending(ZabbixSurvey data) => Count(
        (data.Escalations, "escalation"),
        (data.Alerts, "unsent alert"),
        (data.Commands, "remote command"),
        (data.Updates, "problem update"));

    /// <summary>Lists the kinds of which there are any, with their numbers; null for none.</summary>
    public static string? Count(params (long? Count, string Kind)[] kinds)
    {
        var counted = kinds.Where(one => one.Count > 0).Select(one => Counted(one.Count, one.Kind));
        return string.Join(", ", counted) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Whether the server in use has read SNMP traps that the recovered data does not know.</summary>
    public static bool HasLaterTraps(ZabbixSurvey then, ZabbixSurvey? now)
    {
        return now?.TrapPosition is not null && Offset(now) != Offset(then);

        static string Offset(ZabbixSurvey data) => data.TrapPosition?.GetValueOrDefault("snmp_lastsize") ?? "0";
    }

    /// <summary>The objects that only the first list has.</summary>
    public static IReadOnlyList<ZabbixObject> OnlyIn(
        IReadOnlyList<ZabbixObject>? one, IReadOnlyList<ZabbixObject>? other) =>
        one is null || other is null ? [] : [.. one.ExceptBy(other.Select(thing => thing.Id), thing => thing.Id)];

    private static string Counted(long? count, string kind) => count == 1 ? $"1 {kind}" : $"{count} {kind}s";

    private static IEnumerable<PgRecoveryFinding> Both(
        string id, string kind, IReadOnlyList<ZabbixObject>? then, IReadOnlyList<ZabbixObject>? now)
    {
        var renamed = Pairs(then, now).Where(pair => pair.One.Name != pair.Other.Name)
            .Select(pair => pair.One with { Name = $"{pair.One.Name} (now {pair.Other.Name})" });
        return
        [
            .. Named($"{id}.back", $"{kind} that come back", OnlyIn(then, now)),
            .. Named($"{id}.lost", $"{kind} that are lost", OnlyIn(now, then)),
            .. Named($"{id}.renamed", $"{kind} with an earlier name", [.. renamed]),
        ];
    }

    private static List<ZabbixObject> Changed(IReadOnlyList<ZabbixObject>? one, IReadOnlyList<ZabbixObject>? other) =>
        [.. Pairs(one, other).Where(pair => pair.One.State != pair.Other.State).Select(pair => pair.One)];

    private static IEnumerable<(ZabbixObject One, ZabbixObject Other)> Pairs(
        IReadOnlyList<ZabbixObject>? ones, IReadOnlyList<ZabbixObject>? others) =>
        (ones ?? []).Join(others ?? [], one => one.Id, other => other.Id, (one, other) => (one, other));

    private static IEnumerable<PgRecoveryFinding> Named(string id, string label, IReadOnlyList<ZabbixObject> things) =>
        Findings.Listing(id, $"{label} ({things.Count}):", things.Select(thing => thing.Name).Distinct());
}
