namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>The technical name of a host or template, or a pattern for several.</summary>
/// <param name="Text">What the user typed.</param>
/// <param name="Pattern">Tells whether a name matches; null if the text has no wildcards.</param>
public sealed record HostName(string Text, Func<string, bool>? Pattern = null)
{
    /// <summary>The text before the first wildcard.</summary>
    internal string Prefix => Text.Split('*', '?', '[', '`')[0];

    /// <summary>Whether it stands for a name.</summary>
    internal bool Matches(string? name) => name is not null && (Pattern?.Invoke(name) ?? name == Text);
}
