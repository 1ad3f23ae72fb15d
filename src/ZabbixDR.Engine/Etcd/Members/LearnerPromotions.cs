namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>
/// etcd 3.5.1 to 3.5.19 does not write the promotion of a learner to the store that 3.6 reads (CHANGELOG-3.5, 3.5.20
/// and 3.5.24). The upgrade to 3.6 may then fail.
/// </summary>
internal static class LearnerPromotions
{
    /// <summary>What to do before the upgrade.</summary>
    public const string Remedy =
        "Before an upgrade to etcd 3.6, run 3.5.26 or later on all members: it corrects the stored members.";

    private static readonly Version s_first = new(3, 5, 1);
    private static readonly Version s_last = new(3, 5, 19);

    /// <summary>Whether a version does not store promotions.</summary>
    public static bool AreForgottenBy(string? version) =>
        Version.TryParse(version?.Split('-', '+')[0], out var number) && number >= s_first && number <= s_last;

    /// <summary>What is wrong with the members' versions; null if they store promotions.</summary>
    public static string? Finding(IEnumerable<string?> versions) =>
        versions.FirstOrDefault(AreForgottenBy) is { } version
            ? $"etcd {version} does not store the promotion of a learner permanently"
            : null;

    /// <summary>A note for the user after a promotion; null if the members' versions store it.</summary>
    public static string? Note(IEnumerable<string?> versions) =>
        Finding(versions) is { } finding ? $"{finding}. {Remedy}" : null;
}
