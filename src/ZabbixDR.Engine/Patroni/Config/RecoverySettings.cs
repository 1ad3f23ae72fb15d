using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// Where Patroni takes a standby's recovery settings from. One such setting among the parameters replaces the whole of
/// recovery_conf (patroni/postgresql/config.py, _adjust_recovery_parameters). patroni.yml overrides parameters one by
/// one, and each other section as a whole (patroni/config.py).
/// </summary>
/// <param name="shared">The dynamic configuration.</param>
/// <param name="own">The configuration of the node; null for the dynamic configuration alone.</param>
internal sealed class RecoverySettings(JsonObject shared, PatroniOnNode? own)
{
    public const string Parameters = "parameters";
    public const string OfReplicas = "parameters_replica";
    public const string RecoveryConf = "recovery_conf";

    // patroni/postgresql/available_parameters/0_postgres.yml, recovery_parameters.
    private static readonly string[] s_names =
    [
        "archive_cleanup_command", "pause_at_recovery_target", "primary_conninfo", "primary_slot_name",
        "promote_trigger_file", "recovery_end_command", "recovery_min_apply_delay", "recovery_target",
        "recovery_target_action", "recovery_target_inclusive", "recovery_target_lsn", "recovery_target_name",
        "recovery_target_time", "recovery_target_timeline", "recovery_target_xid", "restore_command", "standby_mode",
        "trigger_file",
    ];

    /// <summary>The settings that make Patroni ignore recovery_conf.</summary>
    public IReadOnlyList<PatroniSetting> InParameters =>
        [.. s_names.Select(name => In(OfReplicas, name) ?? In(Parameters, name)).OfType<PatroniSetting>()];

    /// <summary>The settings that a standby gets.</summary>
    public IReadOnlyList<PatroniSetting> InEffect => InParameters is [_, ..] parameters
        ? parameters
        : [.. s_names.Select(name => In(RecoveryConf, name)).OfType<PatroniSetting>()];

    public PatroniSetting? RestoreCommand => InEffect.FirstOrDefault(setting => setting.Name == "restore_command");

    /// <summary>The settings of recovery_conf that are in effect here, and ignored after a change.</summary>
    public IEnumerable<PatroniSetting> IgnoredBy(RecoverySettings changed) => InEffect
        .Where(setting => setting.Section == RecoveryConf && changed.InParameters is [_, ..] parameters
            && parameters.All(other => other.Name != setting.Name));

    private PatroniSetting? In(string section, string name)
    {
        if (own?.Text("postgresql", section, name) is { } local)
        {
            return new(section, name, local, IsLocal: true);
        }

        var isReplaced = section != Parameters && own?.Has("postgresql", section) == true;
        return !isReplaced && ((shared["postgresql"] as JsonObject)?[section] as JsonObject)?[name] is { } value
            ? new(section, name, value.ToString(), IsLocal: false)
            : null;
    }
}
