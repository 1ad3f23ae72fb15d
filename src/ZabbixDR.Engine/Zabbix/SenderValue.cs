namespace ZabbixDR.Engine.Zabbix;

/// <summary>A value for a trapper item.</summary>
/// <param name="Key">The key of the item.</param>
/// <param name="Value">
/// The value. With null, the server stores nothing, but counts it as refused if it lacks the item
/// (Zabbix, process_history_data_value).
/// </param>
/// <param name="IsUnknown">Whether the item becomes "not supported", with the value as the reason.</param>
internal sealed record SenderValue(string Key, string? Value, bool IsUnknown = false);
