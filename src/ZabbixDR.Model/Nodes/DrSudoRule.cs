namespace ZabbixDR;

/// <summary>The privileges of a login user, as files for the nodes. New-DrSudoRule does not install them.</summary>
[TypeData(nameof(Profile), nameof(User), nameof(Path), nameof(Nodes))]
public sealed record DrSudoRule
{
    /// <summary>The profile.</summary>
    public required DrRightsProfile Profile { get; init; }

    /// <summary>The login user.</summary>
    public required string User { get; init; }

    /// <summary>
    /// Where to copy <see cref="Content"/> on each of <see cref="Nodes"/>; owner root:root, mode 0440.
    /// </summary>
    public required string Path { get; init; }

    /// <summary>The nodes that need the file.</summary>
    public required IReadOnlyList<string> Nodes { get => field.Listed(); init; }

    /// <summary>The content of the sudoers(5) file. Check it with <c>visudo -cf</c>.</summary>
    public required string Content { get; init; }

    /// <summary>
    /// Where to copy <see cref="Program"/> on each of <see cref="Nodes"/>; owner root:root, mode 0755. Null if the
    /// profile needs none.
    /// </summary>
    public string? ProgramPath { get; init; }

    /// <summary>
    /// The program that the sudo rules of the Observe profile allow: a shell script that runs fixed queries and accepts
    /// nothing else. Null if the profile needs none.
    /// </summary>
    public string? Program { get; init; }

    /// <summary>
    /// SQL for the primary: run it once with psql as superuser. It creates the role that reads the state of PostgreSQL
    /// and Zabbix's tables. Null if the profile needs none.
    /// </summary>
    public string? Sql { get; init; }
}
