namespace ZabbixDR;

/// <summary>A member on which a changed setting requires a restart of PostgreSQL.</summary>
/// <param name="Member">The member.</param>
/// <param name="Reasons">
/// For each parameter, the current value and the pending value: <c>100 → 110</c>. Patroni 4 and later report it.
/// </param>
public sealed record PatroniPendingRestart(string Member, IReadOnlyDictionary<string, string> Reasons)
{
    /// <summary>The parameters that are pending a restart, each with its change.</summary>
    public IReadOnlyDictionary<string, string> Reasons { get; init => field = value.Listed(); } = Reasons.Listed();

    /// <inheritdoc/>
    public override string ToString() => Reasons.Count == 0
        ? Member
        : $"{Member} ({string.Join(", ", Reasons.Select(reason => $"{reason.Key} {reason.Value}"))})";
}
