namespace ZabbixDR;

/// <summary>
/// A fact about recovered data: what it changes, or which actions will run in it.
/// </summary>
/// <param name="Id">The subject, such as hosts.back or alerts. The manual lists all.</param>
/// <param name="Text">The fact, in one line.</param>
/// <param name="Names">The first 1,000 of the hosts, tables or other things that it is about.</param>
public sealed record PgRecoveryFinding(string Id, string Text, IReadOnlyList<string> Names)
{
    /// <summary>The first 1,000 of the hosts, tables or other things that it is about.</summary>
    public IReadOnlyList<string> Names { get => field.Listed(); init; } = Names;

    /// <summary>The text.</summary>
    public override string ToString() => Text;
}
