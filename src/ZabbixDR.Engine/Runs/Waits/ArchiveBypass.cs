namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// Gets servers past a dead repository while a step waits for them. If something is late and a repository cannot be
/// read, it detaches the mount, if there is one, and ends the calls of pgBackRest. A call of archive-get that hangs is
/// ended even if every repository answers. restore_command cannot be changed instead: patroni.yml may have it, and a
/// call that waits does not see the change.
/// </summary>
/// <param name="Servers">The nodes to watch. Those without PostgreSQL are left out.</param>
internal sealed record ArchiveBypass(IEnumerable<string> Servers)
{
    /// <summary>What it may do, for the commands of a step.</summary>
    public const string Command =
        "(if PostgreSQL waits for a dead repository) umount -f -l its mount; end the calls of pgBackRest";

    /// <summary>The patience where later steps need the repository, or the service is not down meanwhile.</summary>
    public static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(30);

    /// <summary>What the user must know if a server goes on without its archive.</summary>
    public string? Consequence { get; init; }

    /// <summary>The time after which a repository counts as dead. A slow node gets more.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Whether a late step is reason enough to ask: systemd's reload looks at each mount of fstab.</summary>
    public bool ReloadsSystemd { get; init; }

    /// <summary>Whether the step waits for WAL to arrive, so that archive-push is ended only at a dead mount.</summary>
    public bool NeedsPush { get; init; }
}
