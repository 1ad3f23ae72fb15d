namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>
/// Patroni's names for roles and states, as 3.0 to 5.0 write them (patroni/postgresql/misc.py, utils.cluster_as_json).
/// </summary>
internal static class PatroniWords
{
    private static readonly Dictionary<string, PatroniState> States =
        Enum.GetValues<PatroniState>().ToDictionary(state => state.ToString(), StringComparer.OrdinalIgnoreCase);

    /// <summary>A role of /cluster or of /patroni.</summary>
    public static PatroniRole Role(string? word) => word switch
    {
        "leader" => PatroniRole.Leader,
        "master" or "primary" or "promoted" => PatroniRole.Primary,
        "standby_leader" => PatroniRole.StandbyLeader,
        "sync_standby" => PatroniRole.SyncStandby,
        "quorum_standby" => PatroniRole.QuorumStandby,
        "replica" => PatroniRole.Replica,
        "demoted" => PatroniRole.Demoted,
        "uninitialized" => PatroniRole.Uninitialized,
        _ => PatroniRole.Unknown,
    };

    /// <summary>A role of /cluster. Since 5.0, the lock holder is <c>promoted</c> until its promotion ends.</summary>
    public static PatroniRole ListedRole(string? word) => word == "promoted" ? PatroniRole.Leader : Role(word);

    /// <summary>True for a primary's role in /patroni: <c>master</c> before Patroni 4, <c>primary</c> since.</summary>
    public static bool IsPrimary(string? role) => role is "master" or "primary";

    /// <summary>A state. The enum's names are Patroni's names without the spaces.</summary>
    public static PatroniState State(string? word) =>
        States.GetValueOrDefault(word?.Replace(" ", "", StringComparison.Ordinal) ?? "");

    /// <summary>
    /// A number as Python's int() converts it from JSON, which Patroni does with its own settings (patroni/config.py,
    /// _safe_copy_dynamic_configuration): 5, 5.0, 1e1, "5" and true are numbers, and fractions are cut off. Null where
    /// it is not a number.
    /// </summary>
    public static long? Number(string? word) => word?.Trim() switch
    {
        "true" or "True" => 1,
        "false" or "False" => 0,
        var text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && Math.Abs(number) < long.MaxValue
            ? (long)number
            : null,
    };

    /// <summary>A Boolean as parse_bool of patroni/utils.py reads it.</summary>
    public static bool IsTrue(string? word) => word?.ToLowerInvariant() is "true" or "on" or "yes" or "1";

    /// <summary>The setting synchronous_mode: a Boolean, or since Patroni 4 <c>quorum</c>.</summary>
    public static PatroniSynchronousMode SynchronousMode(string? word)
    {
        if (string.Equals(word, "quorum", StringComparison.OrdinalIgnoreCase))
        {
            return PatroniSynchronousMode.Quorum;
        }

        return IsTrue(word) ? PatroniSynchronousMode.On : PatroniSynchronousMode.Off;
    }
}
