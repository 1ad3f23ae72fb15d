namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>
/// Long work to start on a node. It runs with <c>LC_ALL=C</c> and <c>TZ=UTC</c>, as every command does.
/// </summary>
public sealed record UnitRequest
{
    /// <summary>Creates the request.</summary>
    /// <param name="name">The unit's name. The node must not have a unit with that name.</param>
    /// <param name="program">The program: an absolute path, or a name on the node's PATH.</param>
    /// <param name="arguments">
    /// The arguments. Every user of the node can read them, so they must not contain a secret.
    /// </param>
    public UnitRequest(UnitName name, string program, params string[] arguments)
    {
        Name = name;
        Program = program;
        Arguments = arguments;
    }

    /// <summary>The unit's name.</summary>
    public UnitName Name { get; }

    public string Program { get; }

    public IReadOnlyList<string> Arguments { get; }

    /// <summary>The user that runs the program.</summary>
    public string User { get; init; } = "root";

    /// <summary>The time limit, after which systemd ends the unit like a cancelled one; null for no limit.</summary>
    public TimeSpan? TimeLimit { get; init; }

    /// <summary>
    /// The time between TERM and KILL when the unit is ended. Default: 10 s. Choose it by what the program does after
    /// TERM: a clean shutdown of PostgreSQL needs minutes.
    /// </summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether ending the unit kills its processes at once. Default: no. Use it if <see cref="Afterwards"/> removes
    /// their files: systemd does not wait for all of them, and one that still writes would leave some.
    /// </summary>
    public bool IsKilled { get; init; }

    /// <summary>
    /// Whether the unit gives way to others at the processor and the disk. It still gets a share: on a busy node, the
    /// lowest priority would make it wait for hours. Default: no.
    /// </summary>
    public bool IsBackground { get; init; }

    /// <summary>The space that the unit must leave free; null for no limit.</summary>
    public FreeSpace? Leaves { get; init; }

    /// <summary>
    /// The only directories that the unit may write to; empty for all. They must exist. It can also write to
    /// /dev/shm.
    /// </summary>
    public IReadOnlyList<string> WritesOnlyTo { get; init; } = [];

    /// <summary>
    /// A shell command line that systemd runs as root after the end of the work, whatever its result, and before the
    /// result is written. Default: nothing. <see cref="StopGrace"/> limits it too.
    /// </summary>
    public string Afterwards { get; init; } = "";
}
