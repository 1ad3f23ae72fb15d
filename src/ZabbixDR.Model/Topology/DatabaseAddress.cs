namespace ZabbixDR;

/// <summary>An address at which clients reach the database, directly or through a load balancer or a pooler.</summary>
/// <param name="Address">The IP address or the host name.</param>
/// <param name="Port">The TCP port.</param>
public sealed record DatabaseAddress(string Address, int Port)
{
    /// <inheritdoc/>
    public override string ToString() =>
        Address.Contains(':', StringComparison.Ordinal) ? $"[{Address}]:{Port}" : $"{Address}:{Port}";
}
