namespace ZabbixDR.Engine;

/// <summary>The change of one setting. Secrets are masked.</summary>
/// <param name="Key">The path of the setting, with dots.</param>
/// <param name="Before">The old value; null if it was not set.</param>
/// <param name="After">The new value; null if the setting is removed.</param>
internal sealed record PgSettingChange(string Key, string? Before, string? After)
{
    public override string ToString() => (Before, After) switch
    {
        (null, _) => $"+ {Key}: {After}",
        (_, null) => $"- {Key}: {Before}",
        _ => $"~ {Key}: {Before} -> {After}",
    };
}
