namespace ZabbixDR.Engine.Etcd;

/// <summary>Versions of etcd that put a recovery at risk.</summary>
internal static class EtcdVersions
{
    /// <summary>What to do about <see cref="LeavesMembers"/>. An upgrade to 3.6 needs 3.5.26 anyway.</summary>
    public const string UpgradeEtcd = "Upgrade etcd to 3.5.26, 3.6.6 or later.";

    /// <summary>What to do about <see cref="LocksOut"/>.</summary>
    public const string UpgradePatroni = "Upgrade Patroni to 3.3.9, 4.0.8, 4.1.1 or later.";

    /// <summary>
    /// A finding if a version lacks the fixes of force-new-cluster; else null. They came in 3.5.22 and 3.6.1 for
    /// members, and in 3.5.25 and 3.6.6 for learners (etcd's changelogs). That of 3.4 lists neither.
    /// </summary>
    public static string? LeavesMembers(IEnumerable<string?> etcd) =>
        etcd.FirstOrDefault(one => Parse(one) is (3, < 5, _) or (3, 5, < 25) or (3, 6, < 6)) is { } version
            ? $"force-new-cluster of etcd {version} can leave a member or a learner in the list, which blocks a repair "
                + "of the quorum"
            : null;

    /// <summary>
    /// A finding if a Patroni does not expect the logins that etcd requires since 3.4.42, 3.5.28 and 3.6.9; else null
    /// (Patroni's release notes, 3.3.9, 4.0.8, 4.1.1).
    /// </summary>
    public static string? LocksOut(IEnumerable<string?> etcd, IEnumerable<string?> patroni)
    {
        var strict = etcd.FirstOrDefault(
            one => Parse(one) is (3, 4, >= 42) or (3, 5, >= 28) or (3, 6, >= 9) or (3, > 6, _));
        var old = patroni.FirstOrDefault(
            one => Parse(one) is (1 or 2, _, _) or (3, < 3, _) or (3, 3, < 9) or (4, 0, < 8) or (4, 1, 0));
        return strict is null || old is null
            ? null
            : $"with authentication, Patroni {old} may fail to log in to etcd {strict} again after etcd restarts";
    }

    /// <summary>The first two numbers of a version; null if it is none.</summary>
    public static Version? Minor(string? text) =>
        Version.TryParse(string.Join('.', (text ?? "").Split('.').Take(2)), out var version) ? version : null;

    /// <summary>The first version that no rule can evaluate; null if there is none.</summary>
    public static string? Unreadable(IEnumerable<string> versions) =>
        versions.FirstOrDefault(one => Parse(one) is null);

    private static (int, int, int)? Parse(string? text) =>
        Version.TryParse(text?.Split('-', '+')[0], out var number) ? (number.Major, number.Minor, number.Build) : null;
}
