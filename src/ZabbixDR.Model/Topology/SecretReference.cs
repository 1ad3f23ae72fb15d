namespace ZabbixDR;

/// <summary>
/// The location of a secret, never the secret itself: <c>env:NAME</c>, <c>file:PATH</c> or <c>vault:NAME</c>.
/// </summary>
/// <param name="Source">The kind of location.</param>
/// <param name="Name">The name of the variable, the absolute path, or the name in the vault.</param>
public sealed record SecretReference(SecretSource Source, string Name)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Source.ToString().ToLowerInvariant()}:{Name}";
}
