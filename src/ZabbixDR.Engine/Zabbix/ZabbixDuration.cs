namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Zabbix's format of a duration: a number with an optional suffix s, m, h, d or w (Zabbix manual, "Unit symbols").
/// </summary>
internal static class ZabbixDuration
{
    /// <summary>Reads a duration; null if the text is not one.</summary>
    public static TimeSpan? Parse(string text)
    {
        var unit = text.Length == 0 ? 0 : text[^1] switch
        {
            's' or >= '0' and <= '9' => 1,
            'm' => 60,
            'h' => 3600,
            'd' => 86400,
            'w' => 604800,
            _ => 0,
        };
        var digits = text.TrimEnd('s', 'm', 'h', 'd', 'w');
        return unit > 0 && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? TimeSpan.FromSeconds((double)number * unit)
            : null;
    }
}
