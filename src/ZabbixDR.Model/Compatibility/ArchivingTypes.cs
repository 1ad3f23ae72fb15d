namespace ZabbixDR;

/// <summary>The change of one setting. Secrets are masked.</summary>
/// <param name="Key">The path of the setting, with dots.</param>
/// <param name="Before">The old value; null if it was not set.</param>
/// <param name="After">The new value; null if the setting is removed.</param>
public sealed record PgSettingChange(string Key, string? Before, string? After)
{
    /// <inheritdoc/>
    public override string ToString() => (Before, After) switch
    {
        (null, _) => $"+ {Key}: {After}",
        (_, null) => $"- {Key}: {Before}",
        _ => $"~ {Key}: {Before} -> {After}",
    };
}

/// <summary>The result of Enable-PgWalArchiving on one node.</summary>
public sealed record PgWalArchivingNode
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>Patroni's configuration file there; null if it has none.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>Always empty: the command does not edit that file.</summary>
    public IReadOnlyList<PgSettingChange> Changes { get => field.Listed(); } = [];

    /// <summary>Always null: the command does not edit that file, so it keeps no copy.</summary>
    public string? KeptAs { get; }

    /// <summary>True if PostgreSQL was restarted there.</summary>
    public bool Restarted { get; init; }

    /// <summary>True if a restart is still pending there.</summary>
    public bool PendingRestart { get; init; }

    /// <summary>The archiving settings of ALTER SYSTEM there. They agree with Patroni's, and override them.</summary>
    public IReadOnlyDictionary<string, string> AlterSystem { get; init => field = value.Listed(); } =
        new ValueDictionary<string>();

    /// <inheritdoc/>
    public override string ToString() => Node;
}
