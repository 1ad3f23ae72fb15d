using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Finds the access that was revoked after the target, but not by the undone mistake.</summary>
/// <param name="then">The recovered data.</param>
/// <param name="now">The later data, with its accounts, tokens and sessions.</param>
/// <param name="mistake">The transaction before which the recovery stops; null if it is not known.</param>
internal sealed class RevokedLogins(ZabbixSurvey then, ZabbixSurvey now, uint? mistake)
{
    /// <summary>The user group that disables accounts. prepare-zabbix.sql has the same name.</summary>
    public const string Group = "Disabled by a recovery";

    // The numbers of the resources in Zabbix's audit log.
    private const int AuditedUser = 0, AuditedToken = 45;

    private readonly Dictionary<long, Account> _accounts = now.Accounts!.ToDictionary(one => one.Id);
    private readonly Dictionary<long, Secret> _tokens = now.ApiTokens!.ToDictionary(one => one.Id);

    public static Holdbacks Hold(Holdbacks held, ZabbixSurvey then, ZabbixSurvey? now, CutoverNotes chosen)
    {
        if (!chosen.GoesBack || chosen.RestoreLogins || then.Sessions is null)
        {
            return held;
        }

        // Zabbix lets nobody delete the last user. Without any, the table was emptied, and tells of no revocation.
        return now is { Accounts: { } later, ApiTokens: not null, Sessions: not null }
            && (later.Count > 0 || then.Accounts?.All(one => one.IsTouchedBy(chosen.Mistake)) is true)
            ? new RevokedLogins(then, now, chosen.Mistake).AddTo(held, chosen.TrustedPassword)
            : EndSessions(held, then);
    }

    private static Holdbacks EndSessions(Holdbacks held, ZabbixSurvey then)
    {
        var accounts = (then.Accounts ?? []).Where(one => one.DisabledBy.Count == 0).Select(one => $"user {one.Name}");
        var tokens = (then.ApiTokens ?? []).Where(one => one.Works).Select(one => $"token {one.Name}");
        const string Label = "all sessions are ended, and these logins work as they did at the target:";
        return (held with { KeptSessions = [] }).With(
            Findings.Listing("logins.review", Label, [.. accounts, .. tokens]),
            "Revoke what was revoked since, and change each password that was changed since or may be stolen. The "
                + "finding logins.review has all names.");
    }

    private Holdbacks AddTo(Holdbacks held, TrustedPassword? trusted)
    {
        var accounts = then.Accounts ?? [];
        var disabled = accounts.Where(HasLostAccess).ToList();
        var locked = accounts.Where(HasOtherPassword).ToList();
        var admins = accounts.Where(one => one.IsUsableAdmin()).OrderBy(disabled.Contains).ToList();
        if (admins is [var last, ..] && admins.TrueForAll(one => disabled.Contains(one) || locked.Contains(one)))
        {
            var hasCurrent = !disabled.Contains(last) && _accounts[last.Id].IsUsableAdmin();
            if (trusted is null || (trusted is TrustedPassword.Current && !hasCurrent))
            {
                held = held with { Undecided = new(last.Name, hasCurrent) };
            }
            else
            {
                disabled.Remove(last);
                locked.Remove(last);
                held = Spare(held, last, trusted.Value);
            }
        }

        var tokens = (then.ApiTokens ?? []).Where(IsRevoked).ToList();
        var factors = (then.SecondFactors ?? []).Where(IsReset).ToList();
        held = held with
        {
            KeptSessions = [.. (then.Sessions ?? []).Intersect(now.Sessions!).Order(StringComparer.Ordinal)],
            DisabledUsers = [.. disabled.Select(one => one.Id)],
            LockedPasswords = [.. locked.Select(one => one.Id)],
            DisabledTokens = [.. tokens.Select(one => one.Id)],
            RemovedFactors = [.. factors.Select(one => one.Id)],
        };
        return held
            .With(
                Named("users.disabled", "users who have lost access since, and stay disabled", disabled),
                "They get no alerts either. To enable one, check its role and groups, and remove it from the user "
                    + $"group '{Group}'.")
            .With(
                Named("passwords.locked", "users whose password was changed since, and who have none now", locked),
                "Set a new one for each in Zabbix's list of users.")
            .With(
                Findings.Listing("tokens.disabled", "revoked API tokens that stay disabled:", tokens.Select(Name)),
                "To use one again, regenerate it in Zabbix's list of API tokens, and only then enable it.")
            .With(Findings.Listing("factors.removed", "users who must enroll for TOTP again:", factors.Select(Name)));

        static string Name(Secret secret) => secret.Name;

        static IEnumerable<PgRecoveryFinding> Named(string id, string label, List<Account> all) =>
            Findings.Listing(id, $"{label}:", all.Select(one => one.Name));
    }

    private Holdbacks Spare(Holdbacks held, Account admin, TrustedPassword trusted)
    {
        var isCurrent = trusted == TrustedPassword.Current;
        var password = isCurrent ? "current password" : "password of the target";
        return (held with { CurrentPasswords = isCurrent ? [_accounts[admin.Id]] : [] }).With(
            [Findings.Of("passwords.trusted", $"the last super admin, {admin.Name}, logs in with the {password}")],
            "Change it if somebody else may know it.");
    }

    private bool HasLostAccess(Account old)
    {
        if (old.DisabledBy.Count > 0 || !_accounts.TryGetValue(old.Id, out var later))
        {
            return old.DisabledBy.Count == 0 && !IsDeletedByMistake(old, AuditedUser, old.Id);
        }

        var isDemoted = later.Role != old.Role && later.RoleType <= old.RoleType && later.Xmin != mistake;
        var lostGroups = old.Groups.ExceptBy(later.Groups.Select(one => one.Id), one => one.Id);
        return isDemoted
            || later.DisabledBy.Any(writers => !writers.Contains(mistake))
            || (later.RoleType < Account.SuperAdmin && lostGroups.Any(one => !one.IsTouchedBy(mistake)));
    }

    private bool HasOtherPassword(Account old) => old.Password is not null
        && _accounts.TryGetValue(old.Id, out var later) && later.Password != old.Password && later.Xmin != mistake;

    private bool IsRevoked(Secret old) => old.Works && (_tokens.TryGetValue(old.Id, out var later)
        ? later.Xmin != mistake && (!later.Works || later.Digest != old.Digest || later.Expires < old.Expires)
        : !IsDeletedByMistake(old, AuditedToken, old.Id));

    // An account that was deleted stays disabled, and keeps its second factor.
    private bool IsReset(Secret old) => now.SecondFactors is { } later && _accounts.ContainsKey(old.User)
        && !old.IsTouchedBy(mistake) && !later.Any(one => one.Id == old.Id && one.Digest == old.Digest);

    // The mistake may only have locked or updated the row, and somebody has deleted it later.
    private bool IsDeletedByMistake(SurveyedRow row, int resource, long id) => row.IsTouchedBy(mistake)
        && !(now.DeletedLogins ?? []).Any(one => (one.Resource, one.Id) == (resource, id) && one.Xmin != mistake);
}

/// <summary>A user of Zabbix.</summary>
/// <param name="Name">Its user name.</param>
/// <param name="Password">A digest of its password's hash; null if it has no password of its own.</param>
/// <param name="Role">The id of its role.</param>
/// <param name="RoleType">1 for a user, 2 for an admin, 3 for a super admin.</param>
internal sealed record Account(long Id, string Name, string? Password, long Role, int RoleType) : SurveyedRow
{
    public const int SuperAdmin = 3;

    /// <summary>The hash of a super admin's password.</summary>
    public string? Hash { get; init; }

    /// <summary>Whether a group denies it the frontend, or a recovery has locked its password.</summary>
    public bool IsLockedOut { get; init; }

    public IReadOnlyList<Membership> Groups { get; init; } = [];

    /// <summary>For each of its disabled groups, the transactions that wrote the group and the membership.</summary>
    public IReadOnlyList<IReadOnlyList<uint?>> DisabledBy { get; init; } = [];

    public bool IsUsableAdmin() => RoleType == SuperAdmin && !IsLockedOut && DisabledBy.Count == 0;
}

/// <param name="Id">The id of the user group.</param>
internal sealed record Membership(long Id) : SurveyedRow;

/// <summary>An API token, or the secret of a user's second factor.</summary>
internal sealed record Secret(long Id, string Name, long User, string? Digest) : SurveyedRow
{
    public bool Works { get; init; } = true;

    public long Expires { get; init; } = long.MaxValue;
}

/// <summary>An entry of the audit log for a deleted user or token.</summary>
internal sealed record DeletedLogin(int Resource, long Id) : SurveyedRow;
